using System.Runtime.Versioning;
using System.Text;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// Restores arguments and variables of this process that are not UTF-8, such as a password in Latin-1. The runtime has replaced their
/// invalid bytes with U+FFFD, and a program must get them unchanged.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class OriginalBytes
{
    private const string Replacement = "\uFFFD";

    /// <summary>Returns each argument with a final zero.</summary>
    public static byte[][] OfArguments(IEnumerable<string> arguments) => Restore([.. arguments], "/proc/self/cmdline");

    /// <summary>Returns each variable as <c>NAME=VALUE</c> with a final zero.</summary>
    public static byte[][] OfVariables(IReadOnlyDictionary<string, string> variables) =>
        Restore([.. variables.Select(static variable => $"{variable.Key}={variable.Value}")], "/proc/self/environ");

    private static byte[][] Restore(string[] texts, string file)
    {
        // Several entries can have the same text. They are matched from the end, where the arguments of a program are.
        var originals = (texts.Any(IsDamaged) ? Read(file) : []).Select(static bytes => (Text: Encoding.UTF8.GetString(bytes), bytes))
            .Where(static entry => IsDamaged(entry.Text))
            .GroupBy(static entry => Normalize(entry.Text), static entry => entry.bytes)
            .ToDictionary(static group => group.Key, static group => new Stack<byte[]>(group));
        var restored = new byte[texts.Length][];
        for (var i = texts.Length - 1; i >= 0; i--)
        {
            var bytes = IsDamaged(texts[i]) && originals.GetValueOrDefault(Normalize(texts[i])) is { Count: > 0 } candidates
                ? candidates.Pop()
                : Encoding.UTF8.GetBytes(texts[i]);
            restored[i] = [.. bytes, 0];
        }

        return restored;
    }

    private static bool IsDamaged(string text) => text.Contains(Replacement, StringComparison.Ordinal);

    /// <summary>Decoders differ in the number of replacements for a sequence of invalid bytes.</summary>
    private static string Normalize(string text) =>
        string.Join(Replacement, text.Split(Replacement, StringSplitOptions.RemoveEmptyEntries));

    private static List<byte[]> Read(string file)
    {
        var content = File.Exists(file) ? File.ReadAllBytes(file) : [];
        List<byte[]> entries = [];
        foreach (var range in new ReadOnlySpan<byte>(content).Split((byte)0))
        {
            entries.Add(content[range]);
        }

        return entries;
    }
}
