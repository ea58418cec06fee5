using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Orleans.Connections.Security;

namespace OrleansCluster;

/// <summary>Mutual TLS for the store's ports and for Orleans' ports. All processes of the example share one certificate.</summary>
/// <param name="Folder">The folder with <c>ca.pem</c>, <c>bank.pem</c> and <c>bank.key</c>.</param>
internal sealed record Certificates(string Folder)
{
    /// <summary>Gets the settings for the store. The certificate must contain the host of each silo's address.</summary>
    public Coordination.Server.TlsOptions Store { get; } = new()
    {
        CertificateFile = Path.Combine(Folder, "bank.pem"),
        KeyFile = Path.Combine(Folder, "bank.key"),
        AuthorityFile = Path.Combine(Folder, "ca.pem"),
    };

    /// <summary>Makes a silo or an Orleans client accept only certificates of the CA. Silos must have the name <c>bank</c>.</summary>
    public void SecureOrleans(TlsOptions tls)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(Store.AuthorityFile!);
        tls.LocalCertificate = X509Certificate2.CreateFromPemFile(Store.CertificateFile!, Store.KeyFile);
        tls.RemoteCertificateMode = tls.ClientCertificateMode = RemoteCertificateMode.RequireCertificate;
        tls.OnAuthenticateAsServer = (_, handshake) =>
            ((SslServerAuthenticationOptions)handshake.SslServerAuthenticationOptions).CertificateChainPolicy = trust.Clone();
        tls.OnAuthenticateAsClient = (_, handshake) =>
        {
            handshake.TargetHost = "bank";
            ((SslClientAuthenticationOptions)handshake.SslClientAuthenticationOptions).CertificateChainPolicy = trust.Clone();
        };
    }
}
