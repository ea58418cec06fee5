using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Coordination.Certificates;

namespace Coordination.Tokens;

/// <summary>
/// Everything that a member or a proxy needs to join, as one word. It contains the CA, so the secret is only sent to a verified server.
/// </summary>
/// <param name="Id">The public name of the token.</param>
/// <param name="Secret">The secret. The cluster stores its hash.</param>
/// <param name="ClientUrls">The members at the token's creation.</param>
/// <param name="Root">The CA, as in a connection setting.</param>
/// <param name="IsForProxies">Whether it admits proxies instead of members. The cluster checks its own copy of this value.</param>
internal sealed record JoinToken(string Id, byte[] Secret, IReadOnlyList<string> ClientUrls, string Root, bool IsForProxies = false)
{
    private const string MemberPrefix = "coordjoin1";
    private const string ProxyPrefix = "coordproxy1";
    private const int IdDigits = 8;
    private const int SecretBytes = 24;

    public static JoinToken Create(IEnumerable<string> clientUrls, byte[] root, bool isForProxies) => new(
        RandomNumberGenerator.GetHexString(IdDigits, lowercase: true), RandomNumberGenerator.GetBytes(SecretBytes),
        [.. clientUrls.Where(IsHttps)], Base64Url.EncodeToString(root), isForProxies);

    /// <summary>Returns the command that prints a token.</summary>
    public static string GetCommand(bool isForProxies) => isForProxies ? "coordctl token create --proxy" : "coordctl token create";

    /// <summary>Reads the value of <c>--join</c>. Errors never contain the value, which can be a secret.</summary>
    /// <exception cref="InvalidDataException">It is neither a token of this kind nor a file with one.</exception>
    public static JoinToken Read(string value, bool isForProxies)
    {
        string text;
        try
        {
            text = (File.Exists(value) ? KeyTextReader.ReadFile(value) : value).Trim();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new InvalidDataException($"The file of --join cannot be read: {failure.Message}", failure);
        }

        var token = Parse(text);
        if (token?.IsForProxies == isForProxies)
        {
            return token;
        }

        var problem = token is not null ? $"The token of --join is for {(token.IsForProxies ? "proxies" : "members")}."
            : text.Contains("://", StringComparison.Ordinal) ? "--join needs a join token, not a client's connection setting."
            : text.Split('.')[0] is MemberPrefix or ProxyPrefix ? "The token of --join is incomplete or damaged."
            : "--join is neither a join token nor an existing file with one.";
        throw new InvalidDataException($"{problem} Give the output of '{GetCommand(isForProxies)}', or a file with it.");
    }

    /// <summary>Returns the word, with the secret.</summary>
    public string Format() => string.Join(
        '.', IsForProxies ? ProxyPrefix : MemberPrefix, Id, Base64Url.EncodeToString(Secret),
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(string.Join(',', ClientUrls))), Root);

    /// <summary>Returns the token in a text; null if it has none.</summary>
    public static JoinToken? Parse(string text)
    {
        // A terminal or an editor may have wrapped the line.
        text = string.Concat(text.Where(static letter => !char.IsWhiteSpace(letter)));
        if (text.Split('.') is not [(MemberPrefix or ProxyPrefix) and var prefix, var id, var secret, var members, var root]
            || !Base64Url.IsValid(secret) || !Base64Url.IsValid(members) || !IsCertificate(root))
        {
            return null;
        }

        var urls = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(members)).Split(',');
        return urls.All(IsHttps) ? new JoinToken(id, Base64Url.DecodeFromChars(secret), urls, root, prefix == ProxyPrefix) : null;
    }

    public static bool IsHttps(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme == Uri.UriSchemeHttps;

    private static bool IsCertificate(string text) =>
        Base64Url.IsValid(text) && PemFiles.FindError(() => X509CertificateLoader.LoadCertificate(Base64Url.DecodeFromChars(text))) is null;
}
