using Microsoft.Extensions.Configuration;

namespace Coordination.Client.Hosting;

/// <summary>
/// Finds names in configuration that are most likely misspelt settings. .NET's binder ignores them. Names that resemble no setting are
/// allowed: programs can keep their own settings in the same section.
/// </summary>
internal static class MisspeltSettings
{
    private const int MistakesMax = 2;

    private static readonly string[] Names =
        [.. typeof(CoordinationSettings).GetProperties().Select(property => property.Name), SettingsReader.RunHostedServices];

    private static readonly string[] TlsNames = [.. typeof(CoordinationTlsSettings).GetProperties().Select(property => property.Name)];

    /// <summary>Returns a sentence for each of them.</summary>
    public static IEnumerable<string> Find(IConfiguration configuration) =>
        Find(configuration, Names, string.Empty)
            .Concat(Find(configuration.GetSection(nameof(CoordinationSettings.Tls)), TlsNames, $"{nameof(CoordinationSettings.Tls)}:"));

    private static IEnumerable<string> Find(IConfiguration section, string[] names, string path) =>
        from child in section.GetChildren()
        where !names.Contains(child.Key, StringComparer.OrdinalIgnoreCase)
        let meant = names.FirstOrDefault(name => IsSimilar(child.Key, name))
        where meant is not null
        select $"{path}{child.Key} is no setting: write {path}{meant}.";

    private static bool IsSimilar(string written, string name) =>
        written.Length > MistakesMax + 1
        && (name.StartsWith(written, StringComparison.OrdinalIgnoreCase)
            || CountMistakes(written.ToUpperInvariant(), name.ToUpperInvariant()) <= MistakesMax);

    /// <summary>Returns the number of letters that were added, left out or replaced (Levenshtein's distance).</summary>
    private static int CountMistakes(string written, string name)
    {
        int[] row = [.. Enumerable.Range(0, name.Length + 1)];
        for (var i = 1; i <= written.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= name.Length; j++)
            {
                var replaced = diagonal + (written[i - 1] == name[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[^1];
    }
}
