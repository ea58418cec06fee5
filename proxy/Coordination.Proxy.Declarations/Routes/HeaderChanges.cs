namespace Coordination.Proxy;

/// <summary>Validated changes to headers: removed, then set, then appended. Immutable.</summary>
internal sealed record HeaderChanges(
    IReadOnlyDictionary<string, string> Set, IReadOnlyDictionary<string, string> Append, IReadOnlyList<string> Remove)
{
    public const int ChangesMax = 50;

    /// <summary>
    /// Headers about one connection (RFC 9110, section 7.6.1) and about the length of a message. Only the proxy sets them.
    /// </summary>
    private static readonly HashSet<string> Untouchable = new(StringComparer.OrdinalIgnoreCase)
    {
        "Connection", "Content-Length", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade",
    };

    private static readonly Dictionary<string, string> None = [];

    public static HeaderChanges Nothing { get; } = new(None, None, []);

    /// <summary>Returns the errors of an entry.</summary>
    /// <param name="entry">The entry; null for none.</param>
    /// <param name="what">Whose headers are changed, for messages.</param>
    public static IEnumerable<string> FindErrors(HeaderEntry? entry, string what)
    {
        if (entry is null)
        {
            yield break;
        }

        IReadOnlyCollection<KeyValuePair<string, string>> given = [.. entry.Set ?? None, .. entry.Append ?? None];
        string[] names = [.. given.Select(header => header.Key), .. entry.Remove ?? []];
        if (names.Length > ChangesMax)
        {
            yield return $"it changes more than {ChangesMax} headers of {what}.";
        }

        foreach (var name in names.Where(name => !DeclarationCheck.IsToken(name)))
        {
            yield return $"'{name}' is not a header name.";
        }

        foreach (var name in names.Where(Untouchable.Contains))
        {
            yield return $"the header '{name}' of {what} cannot be changed: only the proxy sets it.";
        }

        foreach (var (name, _) in given.Where(header => header.Value is null || header.Value.Any(char.IsControl)))
        {
            yield return $"the value for the header '{name}' of {what} is missing or has an invalid character.";
        }
    }

    public static HeaderChanges Of(HeaderEntry? entry) => entry is null
        ? Nothing
        : new HeaderChanges(entry.Set ?? None, entry.Append ?? None, entry.Remove ?? []);
}
