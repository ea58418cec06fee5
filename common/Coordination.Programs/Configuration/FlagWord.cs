namespace Coordination.Programs;

/// <summary>A word of a command line, by Go's rules: one dash or two, and the value after an equals sign or as the next word.</summary>
/// <param name="Text">The word as it was typed.</param>
/// <param name="Name">The name of the flag, without dashes; null if the word is not a flag.</param>
/// <param name="Value">The value; null if the flag has none.</param>
internal sealed record FlagWord(string Text, string? Name, string? Value)
{
    /// <summary>Splits a command line.</summary>
    /// <param name="arguments">The words.</param>
    /// <param name="takesNext">Returns whether a flag without an equals sign takes the next word as its value.</param>
    public static IEnumerable<FlagWord> Split(IReadOnlyList<string> arguments, Func<string, string, bool> takesNext)
    {
        for (var i = 0; i < arguments.Count; i++)
        {
            var (text, name) = (arguments[i], FindName(arguments[i]));
            var value = name is null ? null
                : text.Split('=', 2) is [_, var attached] ? attached
                : i + 1 < arguments.Count && takesNext(name, arguments[i + 1]) ? arguments[++i]
                : null;
            yield return new FlagWord(text, name, value);
        }
    }

    /// <summary>Returns the name of a flag, without dashes and value; null if the word is not a flag.</summary>
    public static string? FindName(string word) =>
        word.Length < 2 || word[0] != '-' || word == "--" ? null : word[(word[1] == '-' ? 2 : 1)..].Split('=', 2)[0];
}
