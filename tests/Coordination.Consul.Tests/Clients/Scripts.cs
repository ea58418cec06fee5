namespace Coordination.Consul.Tests.Clients;

/// <summary>Runs the scripts in this folder. Only Debian's own Python finds Debian's packages.</summary>
internal static class Scripts
{
    private const string Python = "/usr/bin/python3";

    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Clients");

    public static async Task RunPythonAsync(Agent agent, string step)
    {
        await RequirePythonClientAsync();
        await RunAsync(Python, "session.py", agent, step);
    }

    public static async Task RunPatroniAsync(Agent agent)
    {
        await RequirePatroniAsync();
        await RunAsync(Python, "patroni_store.py", agent);
    }

    public static async Task RunNodeAsync(Agent agent, string step)
    {
        var node = await DebianPackage.Require("nodejs", command: "node", Cancelled);

        // npm writes this file last.
        if (!File.Exists(Path.Combine(Folder, "node_modules", ".package-lock.json")))
        {
            var npm = await DebianPackage.Require("npm", command: "npm", Cancelled);
            await ProgramRun.Expect(npm, ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], Patience, Cancelled, Folder);
        }

        await RunAsync(node, "session.js", agent, step);
    }

    /// <summary>Returns the path of Patroni, which can use Consul.</summary>
    public static async Task<string> RequirePatroniAsync()
    {
        await RequirePythonClientAsync();
        return await DebianPackage.Require("patroni", command: "patroni", Cancelled);
    }

    private static Task RequirePythonClientAsync() => DebianPackage.Require("python3-consul2", () => HasModuleAsync("consul"), Cancelled);

    private static async Task<bool> HasModuleAsync(string module) =>
        File.Exists(Python) && (await ProgramRun.Of(Python, ["-c", $"import {module}"], Patience, Cancelled)).ExitCode == 0;

    private static async Task RunAsync(string program, string script, Agent agent, params string[] arguments)
    {
        await using var recorder = await CallRecorder.StartAsync(agent, script);
        var run = await ProgramRun.Expect(program, [script, $"{recorder.Agent.Port}", .. arguments], Patience, Cancelled, Folder);
        Assert.EndsWith("done\n", run.Output, StringComparison.Ordinal);
    }
}
