namespace Coordination.Formats;

/// <summary>Chooses what to read for a user who may read only parts of a prefix.</summary>
internal static class ReadablePrefixes
{
    /// <summary>Returns the user's prefixes below another, in their order. No key has two of them.</summary>
    public static List<string> Below(string prefix, IEnumerable<string> readable)
    {
        List<string> chosen = [];
        foreach (var own in readable.Where(own => own.StartsWith(prefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal))
        {
            if (chosen.Count == 0 || !own.StartsWith(chosen[^1], StringComparison.Ordinal))
            {
                chosen.Add(own);
            }
        }

        return chosen;
    }
}
