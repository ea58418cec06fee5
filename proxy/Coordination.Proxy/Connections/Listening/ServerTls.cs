using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Coordination.Proxy;

/// <summary>
/// TLS settings of the proxy's own ports: its certificates, and the trusted authorities for client certificates. Changed files apply to new
/// handshakes; existing connections continue. Any thread.
/// </summary>
internal sealed class ServerTls
{
    private readonly ReloadedFiles<OwnCertificate>[] _certificates;
    private readonly ReloadedFiles<X509Certificate2Collection>? _clientAuthorities;

    /// <param name="certificates">The PEM files. A key is null if the file of its certificate contains it.</param>
    /// <param name="authorities">The file with the trusted authorities for client certificates; null to require none.</param>
    public ServerTls(IEnumerable<(string Certificate, string? Key)> certificates, string? authorities)
    {
        _certificates =
        [
            .. certificates.Select(static files => new ReloadedFiles<OwnCertificate>(
                $"certificate {files.Certificate}", [files.Certificate, files.Key],
                () => PemFiles.ReadCertificate(files.Certificate, files.Key))),
        ];
        if (authorities is not null)
        {
            _clientAuthorities = new ReloadedFiles<X509Certificate2Collection>(
                "authorities for clients", [authorities], () => PemFiles.ReadAuthorities(authorities));
        }
    }

    /// <summary>Gets the parts that come from files.</summary>
    public IEnumerable<IReloadable> Files => [.. _certificates, .. new IReloadable?[] { _clientAuthorities }.OfType<IReloadable>()];

    /// <summary>Gets the certificates in use.</summary>
    public IEnumerable<(string Subject, OwnCertificate Certificate, string? Problem)> Certificates =>
        _certificates.Select(files => (files.Subject, files.Current, files.Problem));

    /// <summary>Enables TLS on a port.</summary>
    public void UseOn(ListenOptions listen)
    {
        if (listen.ApplicationServices.GetService<IAutomaticCertificates>() is not { } automatic)
        {
            listen.UseHttps(new TlsHandshakeCallbackOptions
            {
                OnConnection = context => ValueTask.FromResult(OptionsFor(Choose(context.ClientHelloInfo.ServerName))),
            });
            return;
        }

        listen.Use(next => connection => AcmeHandshake.MarkAsync(connection, next));
        listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = context => ChooseOptionsAsync(context, automatic) });
        listen.Use(next => connection => AcmeHandshake.CloseAsync(connection, next));
    }

    /// <summary>
    /// Returns the certificate for the server name that a client requested: a matching file, else an automatic certificate, else the first
    /// file. Of the matching ones, those that are valid now come first.
    /// </summary>
    /// <exception cref="AuthenticationException">There is no certificate. Kestrel then closes the connection.</exception>
    public OwnCertificate Choose(string? name, IAutomaticCertificates? automatic = null)
    {
        var all = _certificates.Select(files => files.Current);
        var host = ToAscii(name);
        var candidates = host.Length == 0
            ? []
            : all.Where(certificate => certificate.HasName(host)).Concat(all.Where(certificate => certificate.HasWildcardFor(host)))
                .Append(automatic?.Find(host)).OfType<OwnCertificate>();

        // The times of a certificate are local.
        var now = DateTime.Now;
        var matching = candidates.FirstOrDefault(one => one.Leaf.NotBefore <= now && now < one.Leaf.NotAfter)
            ?? candidates.FirstOrDefault();
        return matching ?? all.FirstOrDefault() ?? throw new AuthenticationException("The requested server name has no certificate.");
    }

    /// <summary>Returns a server name as certificates have it; empty if it is missing or invalid.</summary>
    private static string ToAscii(string? name)
    {
        try
        {
            return name is null || Ascii.IsValid(name) ? name ?? string.Empty : new IdnMapping().GetAscii(name);
        }
        catch (ArgumentException)
        {
            return string.Empty;
        }
    }

    private async ValueTask<SslServerAuthenticationOptions> ChooseOptionsAsync(
        TlsHandshakeCallbackContext context, IAutomaticCertificates automatic)
    {
        var name = context.ClientHelloInfo.ServerName;
        return AcmeHandshake.IsMarked(context.Connection)
            ? AcmeHandshake.OptionsFor(await automatic.FindChallengeAsync(ToAscii(name), context.CancellationToken)
                ?? throw new AuthenticationException("The requested server name has no pending challenge."))
            : OptionsFor(Choose(name, automatic));
    }

    private SslServerAuthenticationOptions OptionsFor(OwnCertificate own)
    {
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = own.Context };
        if (_clientAuthorities is not null)
        {
            options.ClientCertificateRequired = true;

            // A resumed session has no intermediate certificates of the client, so it could not be checked again.
            options.AllowTlsResume = false;
            options.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;
            options.RemoteCertificateValidationCallback = (_, certificate, chain, _) => certificate is X509Certificate2 shown
                && CertificateTrust.IsTrusted(shown, chain, _clientAuthorities.Current, CertificateTrust.ClientAuthentication);
        }

        return options;
    }
}
