namespace Coordination.WebConsole.Timelines;

/// <summary>The addresses of the pages for timelines.</summary>
internal static class TimelineLinks
{
    private static readonly string[] Prefixes = ["locks/", "elections/", "services/"];

    public static string Of(string name) => $"timelines?name={Uri.EscapeDataString(name)}";

    public static string OfPrefix(string prefix) => $"timelines?prefix={Uri.EscapeDataString(NamesOf(prefix))}";

    /// <summary>Returns whether the keys with a prefix are those of locks, elections or services.</summary>
    public static bool HasTimelines(string prefix) => Prefixes.Any(known => prefix.StartsWith(known, StringComparison.Ordinal));

    /// <summary>Returns the prefix of names for a prefix of keys. A name lacks the last slash of its keys.</summary>
    public static string NamesOf(string prefix) => Prefixes.Contains(prefix) ? prefix : prefix.TrimEnd('/');
}
