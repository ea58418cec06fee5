namespace Coordination.Processes.Languages;

/// <summary>The copies of <c>sdk/node</c> and <c>sdk/python</c> beside the tests.</summary>
public static class ClientPackages
{
    /// <summary>Debian's Python, which has Debian's modules.</summary>
    public const string Python = "/usr/bin/python3";

    private static readonly Lazy<Task> Prepared = new(InstallAndCompileAsync);

    public static string Folder { get; } = Path.Combine(AppContext.BaseDirectory, "Languages");

    /// <summary>Installs the interpreters and compiles the Node client, once. A type error fails it.</summary>
    public static Task PrepareAsync() => Prepared.Value;

    /// <summary>Runs a program in the folder of a client, and fails with its output unless it succeeds.</summary>
    public static Task<ProgramRun> RunAsync(string client, string program, params string[] arguments) =>
        ProgramRun.Expect(program, arguments, TimeSpan.FromMinutes(3), CancellationToken.None, Path.Combine(Folder, client));

    private static async Task InstallAndCompileAsync()
    {
        await DebianPackage.Require("python3", command: "python3", CancellationToken.None);
        await DebianPackage.Require("nodejs", command: "node", CancellationToken.None);
        await NodeModules.Install(Path.Combine(Folder, "node"), CancellationToken.None);
        await RunAsync("node", "npm", "run", "prepare");
    }
}
