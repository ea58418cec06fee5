namespace Coordination.Programs;

/// <summary>Finds the flag or command that a user most likely meant.</summary>
internal static class Spelling
{
    private const int MistakesMax = 2;
    private const int LettersPerMistake = 3;

    /// <summary>Returns the name with the fewest differences, or else the only one that begins with the word; null for none.</summary>
    public static string? FindClosest(string word, IEnumerable<string> names)
    {
        var written = word.ToLowerInvariant();
        var allowed = Math.Min(MistakesMax, written.Length / LettersPerMistake);
        string[] all = [.. names];
        if (all.MinBy(name => CountMistakes(written, name)) is { } closest && CountMistakes(written, closest) <= allowed)
        {
            return closest;
        }

        return allowed > 0 && Array.FindAll(all, name => name.StartsWith(written, StringComparison.Ordinal)) is [var only] ? only : null;
    }

    /// <summary>Counts the letters that were added, left out, replaced or swapped (optimal string alignment distance).</summary>
    private static int CountMistakes(string written, string name)
    {
        int[] earlier = [];
        int[] previous = [.. Enumerable.Range(0, name.Length + 1)];
        for (var i = 1; i <= written.Length; i++)
        {
            var row = new int[name.Length + 1];
            row[0] = i;
            for (var j = 1; j <= name.Length; j++)
            {
                row[j] = Math.Min(previous[j - 1] + (written[i - 1] == name[j - 1] ? 0 : 1), Math.Min(previous[j], row[j - 1]) + 1);
                if (i > 1 && j > 1 && written[i - 1] == name[j - 2] && written[i - 2] == name[j - 1])
                {
                    row[j] = Math.Min(row[j], earlier[j - 2] + 1);
                }
            }

            (earlier, previous) = (previous, row);
        }

        return previous[^1];
    }
}
