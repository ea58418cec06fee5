using System.Net.Security;
using System.Text;
using Coordination.Tokens;

namespace Coordination.Proxy;

/// <summary>The content of <c>--identity-file</c>. <c>docs/disk-format.md</c> describes its text. Immutable.</summary>
/// <param name="TokenId">The id of the last token that was used.</param>
/// <param name="Members">The client URLs of the members, from <see cref="ListOf"/>.</param>
/// <param name="Root">The CA, as in a connection setting.</param>
/// <param name="Pem">The proxy's certificate and its key.</param>
internal sealed record JoinedIdentity(string TokenId, string Members, string Root, string Pem)
{
    private const string Title = "coordination proxy identity, format 1";

    public IReadOnlyList<Uri> Urls => [.. Members.Split(',').Select(static url => new Uri(url))];

    public string User => ProxyCertificate.FindUser(ParseCertificate().Leaf) ?? string.Empty;

    public static string ListOf(IEnumerable<string> urls) => string.Join(',', urls.Where(JoinToken.IsHttps).Order(StringComparer.Ordinal));

    /// <summary>Reads the file; returns null if it does not exist.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static JoinedIdentity? Find(string file) => !File.Exists(file) ? null : Parse(KeyTextReader.ReadFile(file))
        ?? throw new InvalidDataException($"{file} is damaged, or has the format of a later release. Delete it, and join again.");

    /// <summary>Returns the identity in a text; null if the text is damaged.</summary>
    public static JoinedIdentity? Parse(string text) =>
        text.ReplaceLineEndings("\n").Split('\n', 5, StringSplitOptions.TrimEntries) is [Title, var id, var members, var root, var pem]
        && members.Split(',').All(JoinToken.IsHttps) && EndpointAuthority.Decode(root) is not null
        && new JoinedIdentity(id, members, root, $"{pem}\n") is var identity && PemFiles.FindError(identity.ParseCertificate) is null
            ? identity
            : null;

    public string Format() => string.Join('\n', Title, TokenId, Members, Root, Pem);

    /// <summary>Replaces the file atomically.</summary>
    public void Write(string file) => File.Move(WriteTemporary(file), file, overwrite: true);

    /// <summary>Throws if <see cref="Write"/> would fail. Otherwise, each failed start would leave a user in the cluster.</summary>
    public void CheckWritable(string file) =>
        File.Delete(Directory.Exists(file) ? throw new IOException("It is a directory.") : WriteTemporary(file));

    /// <summary>Returns the options for mutual TLS with the members.</summary>
    public SslClientAuthenticationOptions CreateTls()
    {
        var tls = EndpointAuthority.CreateTls(Root);
        tls.ClientCertificateContext = ParseCertificate().Context;
        tls.ApplicationProtocols = [ProxyCertificate.Offer];
        tls.AllowTlsResume = false;
        return tls;
    }

    /// <summary>Leaves the key out.</summary>
    public override string ToString() => User;

    private OwnCertificate ParseCertificate() => PemFiles.ParseCertificate(Pem, Pem, "the identity", "the identity");

    private string WriteTemporary(string file)
    {
        // Two processes use the file during a takeover.
        using var stream = PrivateFile.Create($"{file}.{Environment.ProcessId}.tmp");
        try
        {
            stream.Write(Encoding.UTF8.GetBytes(Format()));
            stream.Flush(flushToDisk: true);
            return stream.Name;
        }
        catch (IOException)
        {
            stream.Close();
            File.Delete(stream.Name);
            throw;
        }
    }
}
