using System.Text.RegularExpressions;

namespace Coordination.Examples.Tests;

/// <summary>Runs examples as the build left them.</summary>
internal static partial class ExampleProgram
{
    private static readonly TimeSpan RunMax = TimeSpan.FromMinutes(6);

    /// <summary>Runs an example to its end.</summary>
    public static Task<ProgramRun> Run(string name, params string[] arguments) =>
        ProgramRun.Of(Find(name), arguments, RunMax, TestContext.Current.CancellationToken);

    /// <summary>Runs an example with variables, as <c>NAME=VALUE</c>.</summary>
    public static Task<ProgramRun> RunWith(string variable, string name, params string[] arguments) =>
        ProgramRun.Of("env", [variable, Find(name), .. arguments], RunMax, TestContext.Current.CancellationToken);

    /// <summary>Runs an example before and after a restart of its server. It has to print exactly this, with N for what varies.</summary>
    public static async Task ExpectTwice(string name, ServerKind kind, string output) => Assert.All(
        await RunThroughRestart(name, kind), printed => Assert.Equal(output, Varying().Replace(printed, "$1 N")));

    /// <summary>Runs an example, kills and restarts its server, and runs it again on the data that it has left.</summary>
    public static async Task<string[]> RunThroughRestart(string name, ServerKind kind)
    {
        await using var server = await ServerCluster.Start(kind, size: 1, TestContext.Current.CancellationToken);
        var first = await RunWell(name, server.Url);
        await server.KillAndRestartAll(TestContext.Current.CancellationToken);
        return [first, await RunWell(name, server.Url)];
    }

    /// <summary>Runs an example, which has to end well; what it printed.</summary>
    public static Task<string> RunWell(string name, params string[] arguments) => RunWell(name, RunMax, arguments);

    /// <summary>Runs an example that must succeed within a limit, and returns its output.</summary>
    public static async Task<string> RunWell(string name, TimeSpan limit, string[] arguments)
    {
        var run = await ProgramRun.Of(Find(name), arguments, limit, TestContext.Current.CancellationToken);
        Assert.True(run is { ExitCode: 0, Errors: "" }, $"{name} ended with {run.ExitCode}.\n{run.Output}\n{run.Errors}");
        return run.Output.TrimEnd();
    }

    /// <summary>The program of the same build as these tests, which lie at artifacts/bin/PROJECT/CONFIGURATION as it does.</summary>
    public static string Find(string name)
    {
        var configuration = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return Path.Combine(configuration.Parent!.Parent!.FullName, name, configuration.Name, name);
    }

    [GeneratedRegex(@"\b(token) \d+")]
    private static partial Regex Varying();
}
