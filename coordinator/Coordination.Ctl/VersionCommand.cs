using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl;

/// <summary>The command <c>version</c>.</summary>
internal static class VersionCommand
{
    public static readonly Command Command = new("version", "Prints the version of coordctl", RunAsync);

    private static Task<int> RunAsync(Invocation invocation)
    {
        Console.WriteLine($"coordctl version: {ProductVersion.Release}\nAPI version: 3.4");
        return Task.FromResult(ExitCode.Success);
    }
}
