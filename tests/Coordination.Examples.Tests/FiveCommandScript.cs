namespace Coordination.Examples.Tests;

/// <summary>Runs docs/operations/five-commands.md between other commands, which can use the files in the folder Scripts.</summary>
internal static class FiveCommandScript
{
    public const string Page = "docs/operations/five-commands.md";

    /// <summary>Runs the script, whose output must end with "served".</summary>
    public static async Task Run(string before, string after, params string[] files)
    {
        var start = $"""
            build={new DirectoryInfo(AppContext.BaseDirectory).Name} scripts=$PWD/tests/Coordination.Examples.Tests/Scripts
            for file in machines {string.Join(' ', files)}; do . "$scripts/$file.sh"; done
            {before}
            """;

        var run = await PageScript.Run(Page, start, after);

        TestContext.Current.TestOutputHelper?.WriteLine(run.Output);
        Assert.EndsWith("served\n", run.Output, StringComparison.Ordinal);
    }
}
