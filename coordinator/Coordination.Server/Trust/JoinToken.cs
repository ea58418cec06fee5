using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Coordination.Client;

namespace Coordination.Server.Trust;

/// <summary>
/// Everything that a machine needs to become a member, as one word. It contains the CA, so the secret is only sent to a verified server.
/// </summary>
/// <param name="Id">The public name of the token.</param>
/// <param name="Secret">The secret. The cluster stores its hash.</param>
/// <param name="ClientUrls">The members at the token's creation.</param>
/// <param name="Root">The CA, as in a connection setting.</param>
internal sealed record JoinToken(string Id, byte[] Secret, IReadOnlyList<string> ClientUrls, string Root)
{
    private const string Prefix = "coordjoin1";
    private const int IdDigits = 8;
    private const int SecretBytes = 24;

    public static JoinToken Create(IEnumerable<string> clientUrls, Authority authority) => new(
        RandomNumberGenerator.GetHexString(IdDigits, lowercase: true), RandomNumberGenerator.GetBytes(SecretBytes),
        [.. clientUrls.Where(static url => url.StartsWith("https:", StringComparison.OrdinalIgnoreCase))],
        EndpointAuthority.Encode(authority.Root));

    /// <summary>Reads the value of <c>--join</c>. Errors never contain the value, which can be a secret.</summary>
    /// <exception cref="NodeStartException">It is neither a token nor a file with one.</exception>
    public static JoinToken Read(string value)
    {
        const string Advice = "Give the output of 'coordctl token create', or a file with it.";
        string text;
        try
        {
            text = File.Exists(value) ? KeyTextReader.ReadFile(value) : value;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"The file of --join cannot be read: {failure.Message}", failure);
        }

        text = text.Trim();
        return Parse(text) ?? throw new NodeStartException(
            text.Contains("://", StringComparison.Ordinal) ? $"--join needs a join token, not a client's connection setting. {Advice}"
            : text.StartsWith(Prefix, StringComparison.Ordinal) ? $"The token of --join is incomplete or damaged. {Advice}"
            : $"--join is neither a join token nor an existing file with one. {Advice}");
    }

    /// <summary>Returns the word, with the secret.</summary>
    public string Format() => string.Join(
        '.', Prefix, Id, Base64Url.EncodeToString(Secret), Base64Url.EncodeToString(Encoding.UTF8.GetBytes(string.Join(',', ClientUrls))),
        Root);

    /// <summary>Returns the token in a text; null if it has none.</summary>
    public static JoinToken? Parse(string text)
    {
        // A terminal or an editor may have wrapped the line.
        text = string.Concat(text.Where(static letter => !char.IsWhiteSpace(letter)));
        if (text.Split('.') is not [Prefix, var id, var secret, var members, var root]
            || !Base64Url.IsValid(secret) || !Base64Url.IsValid(members) || EndpointAuthority.Decode(root) is null)
        {
            return null;
        }

        var urls = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(members)).Split(',');
        return urls.All(static url => Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme == Uri.UriSchemeHttps)
            ? new JoinToken(id, Base64Url.DecodeFromChars(secret), urls, root)
            : null;
    }
}
