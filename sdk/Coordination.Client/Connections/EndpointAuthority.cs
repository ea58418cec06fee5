using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coordination.Certificates;

namespace Coordination.Client;

/// <summary>
/// The CA in a connection setting: an address can end with <c>#ca=</c> and a certificate in base64url. It applies to all addresses.
/// </summary>
internal static class EndpointAuthority
{
    public const string Mark = "#ca=";

    public const string Damaged = $"The certificate after '{Mark}' in the endpoints is damaged. Copy the whole connection setting again.";

    /// <summary>Returns the text after the first <see cref="Mark"/> in addresses with commas in between; null without one.</summary>
    public static string? FindText(string endpoints) => endpoints.IndexOf(Mark, StringComparison.Ordinal) is >= 0 and var start
        ? endpoints[(start + Mark.Length)..].Split(',')[0].Trim()
        : null;

    /// <summary>Returns the text for a certificate in DER format.</summary>
    public static string Encode(ReadOnlySpan<byte> certificate) =>
        Convert.ToBase64String(certificate).TrimEnd('=').Replace('+', '-').Replace('/', '_');

    /// <summary>Returns the certificate in a text; null if the text is damaged.</summary>
    public static X509Certificate2? Decode(string text)
    {
        try
        {
            var padded = text.Replace('-', '+').Replace('_', '/').PadRight((text.Length + 3) / 4 * 4, '=');
            return X509Certificate2.CreateFromPem($"-----BEGIN CERTIFICATE-----\n{padded}\n-----END CERTIFICATE-----");
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Returns options that trust only the certificate in a text. With a damaged text, they trust no server.</summary>
    public static SslClientAuthenticationOptions CreateTls(string text) =>
        ClientHandshake.CreateOptions(Decode(text) is { } authority ? new X509Certificate2Collection(authority) : [], own: null);
}
