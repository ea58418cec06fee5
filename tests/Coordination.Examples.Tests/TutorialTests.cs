using System.Text.RegularExpressions;

namespace Coordination.Examples.Tests;

/// <summary>Follows docs/tutorial.md, and checks that its C# code and that of the README are compiled.</summary>
public sealed partial class TutorialTests : IDisposable
{
    private const string Tutorial = "docs/tutorial.md";

    /// <summary>
    /// The start of the script. The build of the tests replaces that of the page. Like a reader, "expect" repeats a command until it
    /// has the output that the page shows.
    /// </summary>
    private const string Preparation = """
        set -e
        trap 'status=$?; set +e; kill -9 $(jobs -p); tail -n 20 ./*.log >&2; exit $status' EXIT
        ip link set lo up
        export TMPDIR=$1 PATH=$1:$PATH
        dotnet() { [ -d "${*: -1}" ]; }
        expect() {
            local end=$((SECONDS + 90)) output
            until output=$(eval "$1" 2>&1) && [ "$output" = "$2" ]; do
                if [ $SECONDS -gt $end ]; then printf '%s printed:\n%s\n' "$1" "$output" >&2; exit 1; fi
                sleep 0.2
            done
        }
        """;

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

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("tutorial-");

    [Fact]
    public async Task The_commands_of_the_tutorial_have_the_output_that_it_shows()
    {
        var cancelled = TestContext.Current.CancellationToken;
        await DebianPackage.Require("curl", "curl", cancelled);
        await DebianPackage.Require("python3", "python3", cancelled);
        await DebianPackage.Require("iproute2", "ip", cancelled);
        UseProgram("coordinator", "COORDINATOR_EXECUTABLE");
        UseProgram("coordctl", "COORDCTL_EXECUTABLE");
        UseProgram("coordination-proxy", "PROXY_EXECUTABLE");
        var script = string.Join('\n', [Preparation, .. Block().Matches(RepositoryFile.Read(Tutorial)).SelectMany(ToCommands), Restart]);

        // In its own network, the script can use the ports of the page.
        var run = await ProgramRun.Expect(
            "unshare", ["--map-root-user", "--net", "bash", "-c", script, "tutorial", _folder.FullName],
            TimeSpan.FromMinutes(6), cancelled, RepositoryFile.Find("."));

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
        var samples = Block().Matches(RepositoryFile.Read(page)).Where(static block => block.Groups["language"].Value == "csharp").ToList();

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.Contains(Unindent(sample.Groups["text"].Value), compiled, StringComparison.Ordinal));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static IEnumerable<string> ToCommands(Match block) => block.Groups["language"].Value switch
    {
        "sh" => [block.Groups["text"].Value],
        "console" => CommandWithOutput().Matches(block.Groups["text"].Value)
            .Select(static shown => $"expect {Quote(shown.Groups["command"].Value)} {Quote(shown.Groups["output"].Value.TrimEnd())}"),
        _ => [],
    };

    private static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Unindent(string code) => string.Join('\n', code.Split('\n').Select(static line => line.TrimStart()));

    /// <summary>If the variable names a program, such as a native one, the script finds it before the one of this build.</summary>
    private void UseProgram(string name, string variable)
    {
        if (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } program)
        {
            File.CreateSymbolicLink(Path.Combine(_folder.FullName, name), Path.GetFullPath(program));
        }
    }

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<text>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^\$ (?<command>.*)\n(?<output>(?:[^$].*\n)*)", RegexOptions.Multiline)]
    private static partial Regex CommandWithOutput();
}
