namespace Coordination.Ctl.Tests;

/// <summary>Runs coordctl as users do, and the real etcdctl.</summary>
internal static class CtlProgram
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(60);

    /// <summary>Gets the flags that replace defaults of a few seconds, which a busy machine can exceed.</summary>
    public static IReadOnlyList<string> Patience { get; } = ["--dial-timeout=20s", "--command-timeout=20s"];

    /// <summary>
    /// Gets the path of the program: the one that COORDCTL_EXECUTABLE names, or the one in the output folder of Coordination.Ctl, because
    /// only that has the native libraries.
    /// </summary>
    public static string Path { get; } =
        BuiltProgram.FindNamed("COORDCTL_EXECUTABLE") ?? BuiltProgram.Find("Coordination.Ctl", "coordctl");

    public static Task<string> EtcdctlPath() =>
        DebianPackage.Require("etcd-client", command: "etcdctl", TestContext.Current.CancellationToken);

    /// <summary>Runs coordctl, which must succeed, and returns its output.</summary>
    public static async Task<string> Run(string endpoint, params string[] arguments)
    {
        var run = await ProgramRun.Expect(
            Path, [$"--endpoints={endpoint}", .. Patience, .. arguments], CommandMax, TestContext.Current.CancellationToken);
        return run.Output;
    }

    /// <summary>Repeats a command of coordctl until it succeeds and its output contains a text.</summary>
    public static async Task RunUntil(string text, string endpoint, params string[] arguments)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var run = await Try(Path, endpoint, arguments);
            if (run.ExitCode == 0 && run.Output.Contains(text, StringComparison.Ordinal))
            {
                return;
            }

            Assert.True(TimeProvider.System.GetElapsedTime(began) < CommandMax, $"No output has '{text}':\n{run.Output}{run.Errors}");
        }
    }

    /// <summary>Runs one of the programs, which may fail.</summary>
    public static Task<ProgramRun> Try(string program, string endpoint, IEnumerable<string> arguments, string input = "") => ProgramRun.Of(
        program, [$"--endpoints={endpoint}", .. Patience, .. arguments], CommandMax, TestContext.Current.CancellationToken, input: input);
}
