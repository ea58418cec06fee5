namespace Coordination.Examples.Tests;

/// <summary>Follows docs/getting-started/tutorial.md, and checks that its C# code is compiled.</summary>
public sealed class TutorialTests
{
    private const string Tutorial = "docs/getting-started/tutorial.md";

    /// <summary>The end of the script: new processes continue with the data of the stopped ones.</summary>
    /// <remarks>The member now advertises a network address, so an instance that listens on all addresses registers that one.</remarks>
    private const string Restart = """
        wait $server || true
        ip address add 192.0.2.1/32 dev lo
        coordinator --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://192.0.2.1:2379 >> coordinator.log 2>&1 &
        Tickets --Instance:Id=c --urls='http://*:5003' > c.log &
        expect 'coordctl services tickets | grep ^c | cut -f 2' 192.0.2.1:5003
        expect 'coordctl get tickets/manager --print-value-only' c
        expect 'curl -sf -X POST http://127.0.0.1:5003/sell' 'Ticket 21 from c'
        """;

    private static readonly string[] CompiledSamples = ["examples/Tickets/Program.cs", "examples/Ledger/Program.cs"];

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

    [Fact]
    public void Every_sample_is_part_of_a_compiled_file()
    {
        var compiled = Unindent(string.Concat(CompiledSamples.Select(RepositoryFile.Read)));
        var samples = PageScript.BlocksOf(Tutorial).Where(static block => block.Groups["language"].Value == "csharp").ToList();

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.Contains(Unindent(sample.Groups["text"].Value), compiled, StringComparison.Ordinal));
    }

    private static string Unindent(string code) => string.Join('\n', code.Split('\n').Select(static line => line.TrimStart()));
}
