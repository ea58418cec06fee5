namespace Coordination.Examples.Tests;

/// <summary>Follows docs/tutorial.md, and checks that its C# code and that of the README are compiled.</summary>
public sealed class TutorialTests
{
    private const string Tutorial = "docs/tutorial.md";

    /// <summary>The end of the script: new processes continue with the data of the stopped ones.</summary>
    private const string Restart = """
        wait $server || true
        coordinator >> coordinator.log 2>&1 &
        Tickets --Instance:Id=c --urls=http://127.0.0.1:5003 > c.log &
        expect 'coordctl get tickets/manager --print-value-only' c
        expect 'curl -sf -X POST http://127.0.0.1:5003/sell' 'Ticket 21 from c'
        """;

    private static readonly string[] CompiledSamples =
        ["examples/Tickets/Program.cs", "examples/Ledger/Program.cs", "tests/Coordination.Proxy.Tests/Documentation/DocumentationTests.cs"];

    [Fact]
    public async Task The_commands_of_the_tutorial_have_the_output_that_it_shows()
    {
        var run = await PageScript.Run(Tutorial, after: Restart);

        var lines = run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            Enumerable.Range(1, 20).Select(static number => $"Ticket {number}").Order(StringComparer.Ordinal),
            lines.Take(20).Select(static line => line.Split(" from ")[0]).Order(StringComparer.Ordinal));
        Assert.Equal(Enumerable.Repeat("Hello from b", 20), lines.Skip(20));
    }

    [Theory]
    [InlineData(Tutorial)]
    [InlineData("README.md")]
    public void Every_sample_is_part_of_a_compiled_file(string page)
    {
        var compiled = Unindent(string.Concat(CompiledSamples.Select(RepositoryFile.Read)));
        var samples = PageScript.BlocksOf(page).Where(static block => block.Groups["language"].Value == "csharp").ToList();

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.Contains(Unindent(sample.Groups["text"].Value), compiled, StringComparison.Ordinal));
    }

    private static string Unindent(string code) => string.Join('\n', code.Split('\n').Select(static line => line.TrimStart()));
}
