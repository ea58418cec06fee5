using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The files of the trusted authorities and of all certificates. Their paths stay the same when they are replaced.</summary>
internal sealed class Certificates : IDisposable
{
    private static readonly string[] Members = ["n1", "n2", "n3"];
    private static readonly string[] Clients = ["root", "registry", "application"];

    private readonly string _folder;
    private TestCertificateAuthority _authority = new();
    private int _generation;

    public Certificates(DirectoryInfo folder, bool isBuiltIn)
    {
        (_folder, IsBuiltIn) = (folder.FullName, isBuiltIn);
        Trust(_authority);
        Renew();
    }

    /// <summary>Gets a value that indicates whether the members use the built-in CA. Clients then have no certificates.</summary>
    public bool IsBuiltIn { get; }

    public string AuthorityFile => Path.Combine(_folder, "ca.pem");

    /// <summary>Gets the TLS options of the administrator.</summary>
    public SslClientAuthenticationOptions RootTls
    {
        get
        {
            var policy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            policy.CustomTrustStore.ImportFromPemFile(AuthorityFile);
            return IsBuiltIn ? new() { CertificateChainPolicy = policy } : TlsOf("root");
        }
    }

    /// <summary>Gives the clients a certificate of the built-in CA.</summary>
    public void Trust(string pem) => Replace(AuthorityFile, pem);

    public SslClientAuthenticationOptions TlsOf(string client) =>
        _authority.ClientOptions(new TestCertificate(CertificateFile(client), KeyFile(client), ""));

    public string CertificateFile(string name) => Path.Combine(_folder, $"{name}.pem");

    public string KeyFile(string name) => Path.Combine(_folder, $"{name}.key");

    /// <summary>Issues new certificates for all members and clients.</summary>
    public void Renew()
    {
        Array.ForEach(Members, name => IssueMember(name, TimeSpan.FromDays(365)));
        Array.ForEach(Clients, name => Install(name, _authority.IssueClient(name)));
    }

    public void IssueMember(string name, TimeSpan validity) =>
        Install(name, _authority.Issue(name, new() { Hosts = ["127.0.0.1"], NotAfter = DateTimeOffset.UtcNow + validity }));

    /// <summary>Follows the runbook for a new authority.</summary>
    /// <param name="finishStep">Returns when all programs have read the files.</param>
    public async Task ChangeAuthority(Func<Task> finishStep)
    {
        using var old = _authority;
        var next = new TestCertificateAuthority($"authority-{++_generation}");
        Trust(old, next);
        await finishStep();
        _authority = next;
        Renew();
        await finishStep();
        Trust(next);
    }

    public void Dispose() => _authority.Dispose();

    private void Trust(params TestCertificateAuthority[] authorities) =>
        Replace(AuthorityFile, string.Concat(authorities.Select(static authority => File.ReadAllText(authority.CertificateFile))));

    private void Install(string name, TestCertificate issued)
    {
        Replace(KeyFile(name), File.ReadAllText(issued.KeyFile));
        Replace(CertificateFile(name), File.ReadAllText(issued.CertificateFile));
    }

    private static void Replace(string file, string text)
    {
        File.WriteAllText($"{file}.new", text);
        File.Move($"{file}.new", file, overwrite: true);
    }
}
