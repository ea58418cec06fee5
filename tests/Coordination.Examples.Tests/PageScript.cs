using System.Text.RegularExpressions;

namespace Coordination.Examples.Tests;

/// <summary>Runs the commands of a page as one script, and compares their output with what the page shows.</summary>
internal static partial class PageScript
{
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

    /// <summary>Returns the code blocks of a page, with the groups "language" and "text".</summary>
    public static MatchCollection BlocksOf(string page) => Block().Matches(RepositoryFile.Read(page));

    /// <summary>Runs a page in its own network, so that it can use its ports. <c>$1</c> is an empty folder.</summary>
    /// <param name="page">The path of the page.</param>
    /// <param name="before">Commands that run before those of the page.</param>
    /// <param name="after">Commands that run after them.</param>
    public static async Task<ProgramRun> Run(string page, string before = "", string after = "")
    {
        var cancelled = TestContext.Current.CancellationToken;
        await DebianPackage.Require("curl", "curl", cancelled);
        await DebianPackage.Require("python3", "python3", cancelled);
        await DebianPackage.Require("iproute2", "ip", cancelled);
        var folder = Directory.CreateTempSubdirectory("page-");
        try
        {
            UseProgram(folder, "coordinator", "COORDINATOR_EXECUTABLE");
            UseProgram(folder, "coordctl", "COORDCTL_EXECUTABLE");
            UseProgram(folder, "coordination-proxy", "PROXY_EXECUTABLE");
            var script = string.Join('\n', [Preparation, before, .. BlocksOf(page).SelectMany(ToCommands), after]);
            return await ProgramRun.Expect(
                "unshare", ["--map-root-user", "--net", "--mount", "bash", "-c", script, "page", folder.FullName],
                TimeSpan.FromMinutes(6), cancelled, RepositoryFile.Find("."));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static IEnumerable<string> ToCommands(Match block) => block.Groups["language"].Value switch
    {
        "sh" => [block.Groups["text"].Value],
        "console" => CommandWithOutput().Matches(block.Groups["text"].Value)
            .Select(static shown => $"expect {Quote(shown.Groups["command"].Value)} {Quote(shown.Groups["output"].Value.TrimEnd())}"),
        _ => [],
    };

    private static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>If the variable names a program, such as a native one, the script finds it before the one of this build.</summary>
    private static void UseProgram(DirectoryInfo folder, string name, string variable)
    {
        if (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } program)
        {
            File.CreateSymbolicLink(Path.Combine(folder.FullName, name), Path.GetFullPath(program));
        }
    }

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<text>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^\$ (?<command>.*)\n(?<output>(?:[^$].*\n)*)", RegexOptions.Multiline)]
    private static partial Regex CommandWithOutput();
}
