namespace Coordination.Recipes;

/// <summary>The elections in the store that a name stands for. With or without <c>elections/</c>, it means the same one.</summary>
/// <param name="Full">The election of the clients, below <c>elections/</c>.</param>
/// <param name="Earlier">The election that releases up to 0.3.0 used for the name; null if it is the same.</param>
internal sealed record ElectionName(string Full, string? Earlier)
{
    /// <summary>Reads the name of <c>coordctl run --leader</c>. Earlier releases added no prefix to a name with a slash.</summary>
    public static ElectionName OfProgram(string name) =>
        Of(name, earlier: name.Contains('/', StringComparison.Ordinal) ? name : ShortNames.Elections + name);

    /// <summary>Reads the name of a leader service. Earlier releases always added the prefix.</summary>
    public static ElectionName OfService(string name) => Of(name, earlier: ShortNames.Elections + name);

    private static ElectionName Of(string name, string earlier)
    {
        var full = name.StartsWith(ShortNames.Elections, StringComparison.Ordinal) ? name : ShortNames.Elections + name;
        return new(full, earlier == full ? null : earlier);
    }
}
