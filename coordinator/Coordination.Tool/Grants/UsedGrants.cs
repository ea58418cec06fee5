using System.Text.RegularExpressions;

namespace Coordination.Tool.Grants;

/// <summary>Collects the grants that clients have needed, and writes the command that gives them. Thread-safe.</summary>
internal sealed partial class UsedGrants
{
    private const int GrantsMax = 100;

    private readonly Lock _lock = new();
    private readonly List<string> _grants = [];

    public void Add(string grant)
    {
        // A name such as order-17 has another number in production.
        grant = NameWithId().Match(grant) is { Success: true } numbered ? $"{numbered.Groups[1].Value}*" : grant;
        lock (_lock)
        {
            if (_grants.Count <= GrantsMax && !_grants.Exists(known => Includes(known, grant)))
            {
                _grants.RemoveAll(known => Includes(grant, known));
                _grants.Add(grant);
            }
        }
    }

    /// <summary>Returns the command; null before the first grant. The application is named after the newest service.</summary>
    public string? FindCommand()
    {
        string[] all;
        lock (_lock)
        {
            all = [.. _grants];
        }

        var name = all.Select(static grant => Registration().Match(grant)).LastOrDefault(static found => found.Success)?.Groups[1].Value;
        string[] defaults = name is null ? [] :
            [$"register {name}", $"lock {name}", $"campaign {name}", $"queue {name}", $"job {name}", $"config {name}", $"write {name}/*"];
        var words = all.Where(grant => !defaults.Any(given => Includes(given, grant))).Order(StringComparer.Ordinal)
            .SelectMany(static grant => grant.Split(' ', 2)).Select(Quote).Prepend(name ?? "NAME");
        var note = all.Length > GrantsMax ? " # incomplete: give the names a common prefix" : "";
        return all.Length == 0 ? null : $"coordctl app add {string.Join(' ', words)}{note}";
    }

    private static bool Includes(string wide, string narrow) =>
        wide == narrow || (wide.EndsWith('*') && narrow.StartsWith(wide[..^1], StringComparison.Ordinal))
        || (narrow.Split(' ', 2) is ["read", var keys] && Includes(wide, $"write {keys}"));

    /// <summary>Clients choose the names, and an administrator pastes them into a shell.</summary>
    private static string Quote(string word) =>
        PlainWord().IsMatch(word) ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"^((?:lock|campaign|queue|read|write) .+?[-_:.])(?:[0-9]+|[0-9a-fA-F]{8,})(?![A-Za-z0-9])")]
    private static partial Regex NameWithId();

    [GeneratedRegex(@"^register ([a-z0-9][a-z0-9_-]{0,62})\z")]
    private static partial Regex Registration();

    [GeneratedRegex(@"^[A-Za-z0-9._/-]+\z")]
    private static partial Regex PlainWord();
}
