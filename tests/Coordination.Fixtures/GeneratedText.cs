namespace Coordination.Fixtures;

/// <summary>Keeps the generated parts of the manual equal to the code. Comments in the page mark where a part begins and ends.</summary>
public static class GeneratedText
{
    /// <summary>The message for a part that is outdated.</summary>
    public const string Advice = "The manual differs from the code. Run this test with UPDATE_GOLDEN=1, and review the difference.";

    /// <summary>Returns whether a part of a page has a text. With the variable UPDATE_GOLDEN=1, writes the text there first.</summary>
    /// <param name="path">The absolute path of the page.</param>
    /// <param name="part">The name in the comment that begins the part.</param>
    /// <param name="text">The generated Markdown.</param>
    public static bool IsCurrent(string path, string part, string text)
    {
        var page = File.ReadAllText(path);
        var mark = $"<!-- generated: {part} -->";
        var before = page.Split(mark)[0];
        var end = page.IndexOf("<!-- end -->", before.Length, StringComparison.Ordinal);
        if (end < 0)
        {
            throw new InvalidDataException($"{path} has no part between '{mark}' and '<!-- end -->'.");
        }

        var current = $"{before}{mark}\n\n{text}\n\n{page[end..]}";
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(path, current);
        }

        return File.ReadAllText(path) == current;
    }

    /// <summary>Returns a table whose cells are Markdown.</summary>
    public static string Table(string[] titles, IEnumerable<string[]> rows) => string.Join(
        '\n', [Row(titles), $"|{string.Concat(titles.Select(static _ => "---|"))}", .. rows.Select(Row)]);

    /// <summary>Returns a table of flags, with their help texts.</summary>
    public static string Flags(string valueTitle, IEnumerable<(string Name, string Value, string Help)> flags) => Table(
        ["Flag", valueTitle, "Meaning"],
        flags.Select(static flag => new[] { $"`--{flag.Name}`", flag.Value.Length > 0 ? $"`{flag.Value}`" : "", Escape(flag.Help) }));

    /// <summary>Returns plain text as Markdown.</summary>
    public static string Escape(string text) => text
        .Replace("<", "&lt;", StringComparison.Ordinal)
        .Replace("*", @"\*", StringComparison.Ordinal);

    private static string Row(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(static cell => cell.Replace("|", @"\|", StringComparison.Ordinal)))} |";
}
