using System.Security.Cryptography.X509Certificates;

namespace Coordination.Proxy;

/// <summary>The files for automatic certificates, which <see cref="TlsReloader"/> reloads. Thread-safe.</summary>
internal sealed class AcmeFiles(ProxySettings settings)
{
    /// <summary>The purpose with which the key of the account is encrypted.</summary>
    public const string AccountPurpose = "acme account";

    private readonly ReloadedFiles<SecretKeys> _secrets = new(
        "secret keys", [settings.SecretKeyFile], () => SecretKeys.Read(settings.SecretKeyFile!));

    private readonly ReloadedFiles<X509Certificate2Collection>? _authorities = settings.AcmeAuthorityFile is { } file
        ? new("authorities for the ACME server", [file], () => PemFiles.ReadAuthorities(file))
        : null;

    public SecretKeys Secrets => _secrets.Current;

    /// <summary>Gets the trusted authorities for the ACME server; null for those of the system.</summary>
    public X509Certificate2Collection? Authorities => _authorities?.Current;

    public IEnumerable<IReloadable> Files => new IReloadable?[] { _secrets, _authorities }.OfType<IReloadable>();

    /// <summary>Returns the purpose with which the private keys of a host are encrypted.</summary>
    public static string KeyPurpose(string host) => $"certificate {host}";

    /// <summary>Returns the purpose with which the answers to the challenges of a host are encrypted.</summary>
    public static string AnswerPurpose(string host) => $"challenge {host}";
}
