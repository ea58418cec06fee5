namespace Coordination.ServiceDiscovery;

/// <summary>Finds a service by a case-insensitive name. .NET converts the host of a URL to lower case.</summary>
internal static class ServiceSpelling
{
    /// <summary>The search reads the names that begin with this many letters of the wanted one, in any case.</summary>
    private const int LettersCompared = 2;

    private static readonly RangeOptions FirstKey = new() { Limit = 1, Read = new ReadOptions { KeysOnly = true } };

    /// <summary>Returns the registered name; null if there is none, or if the read fails.</summary>
    public static async Task<string?> FindAsync(
        CoordinationNamespace store, string prefix, string name, CancellationToken cancellationToken)
    {
        try
        {
            IEnumerable<string> starts = [""];
            foreach (var letter in name.Take(LettersCompared))
            {
                starts = starts.SelectMany(start => (string[])[start + letter, start + char.ToUpperInvariant(letter)]).Distinct();
            }

            var found = await Task.WhenAll(starts.Select(start => FindAsync(store, prefix, start, name, cancellationToken)))
                .ConfigureAwait(false);
            return found.OfType<string>().Max(StringComparer.Ordinal);
        }
        catch (CoordinationException)
        {
            // The store is unavailable, or the user may read only some services.
            return null;
        }
    }

    /// <summary>Reads one key of each service below a prefix, and returns the last matching name.</summary>
    private static async Task<string?> FindAsync(
        CoordinationNamespace store, string prefix, string start, string name, CancellationToken cancellationToken)
    {
        string? match = null;
        var (next, end) = ((Key)(prefix + start), KeyRange.Prefix(prefix + start).End);
        while (next < end && await store.KeyValues.GetRangeAsync(KeyRange.Between(next, end), FirstKey, cancellationToken)
            .ConfigureAwait(false) is { KeyValues: [var first] })
        {
            var service = InstanceDocument.FindName(prefix, first.Key)?.Service;
            match = name.Equals(service, StringComparison.OrdinalIgnoreCase) ? service : match;
            var after = service is null ? default : KeyRange.Prefix($"{prefix}{service}/").End;
            next = after > first.Key ? after : first.Key.Next();
        }

        return match;
    }
}
