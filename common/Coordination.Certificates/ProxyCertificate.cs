using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Coordination.Certificates;

/// <summary>
/// The client certificate of a joined proxy (ADR 0049). It is self-signed. Members trust it while a user has the hash of its public key in
/// its name, <c>proxy.HOST.HASH</c>.
/// </summary>
internal static partial class ProxyCertificate
{
    /// <summary>The ALPN protocol that makes a member request the certificate. It is never selected.</summary>
    public static readonly SslApplicationProtocol Offer = new("coordination-proxy");

    private const int HostLengthMax = 63;
    private const int HashBytes = 16;

    /// <summary>Returns a new key with its certificate, in PEM format.</summary>
    public static string Create(string host)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var label = string.Concat(
            host.Take(HostLengthMax).DefaultIfEmpty().Select(static letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'));
        var request = new CertificateRequest($"CN={label}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(CertificateTrust.ClientAuthentication)], false));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(230));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Returns the name of the certificate's user, who may not exist; null if the subject is invalid.</summary>
    public static string? FindUser(X509Certificate2 certificate)
    {
        var hash = SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()).Take(HashBytes);
        var name = $"proxy.{certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false)}."
            + string.Concat(hash.Select(static part => part.ToString("x2", CultureInfo.InvariantCulture)));
        return IsUser(name) ? name : null;
    }

    public static bool IsUser(string name) => UserName().IsMatch(name);

    [GeneratedRegex(@"^proxy\.[A-Za-z0-9-]{1,63}\.[0-9a-f]{32}\z")]
    private static partial Regex UserName();
}
