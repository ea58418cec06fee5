using System.Text;

namespace Coordination.Ctl.CommandLine;

/// <summary>Reads and writes arguments with the quotes and backslashes of shells.</summary>
internal static class ShellWords
{
    /// <summary>Returns a text in a form that a shell reads as one argument, without a change.</summary>
    public static string Quote(string text) =>
        text.Length > 0 && text.All(static character => char.IsAsciiLetterOrDigit(character) || "-_.,:/=@+".Contains(character))
            ? text
            : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static IReadOnlyList<string> Split(string line)
    {
        List<string> words = [];
        var word = new StringBuilder();
        var hasWord = false;
        var quote = '\0';
        for (var index = 0; index < line.Length; index++)
        {
            var character = line[index];
            if (character == '\\' && quote != '\'' && index + 1 < line.Length)
            {
                word.Append(line[++index]);
                hasWord = true;
            }
            else if (quote != '\0' ? character == quote : character is '"' or '\'')
            {
                quote = quote == '\0' ? character : '\0';
                hasWord = true;
            }
            else if (quote == '\0' && char.IsWhiteSpace(character))
            {
                AddWord();
            }
            else
            {
                word.Append(character);
                hasWord = true;
            }
        }

        AddWord();
        return words;

        void AddWord()
        {
            if (hasWord)
            {
                words.Add(word.ToString());
                word.Clear();
                hasWord = false;
            }
        }
    }
}
