using Coordination.Processes;

namespace Coordination.Benchmarks.Locks;

/// <summary>The members of docs/operations/five-commands.md, with TLS and users, and one application.</summary>
/// <param name="coordinator">The server. <c>coordctl</c> is in the same folder.</param>
/// <param name="folder">The folder for the data.</param>
/// <param name="processes">Receives the members, which the caller ends.</param>
internal sealed class SecureCluster(string coordinator, DirectoryInfo folder, List<ServerProcess> processes)
{
    public const string Application = "bench";

    private string Contexts => Path.Combine(folder.FullName, "contexts.json");

    /// <summary>Gets the addresses of the members' metrics, without TLS.</summary>
    public List<string> Metrics { get; } = [];

    /// <summary>Starts the members, and returns the application's connection setting.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="budgets">The budgets that the load would exceed by default.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    public async Task<string> StartAsync(int members, string[] budgets, CancellationToken cancellation)
    {
        await StartMemberAsync("--init", cancellation);
        while (processes.Count < members)
        {
            await StartMemberAsync($"--join={folder.FullName}/m0/data/pki/join-token", cancellation);
        }

        // The second member gets its vote together with the third.
        await Task.WhenAll(processes.Skip(1).Select(member => LockServers.WaitForLineAsync(member, "member has joined", cancellation)));
        var setting = await RunAsync(["app", "add", Application], cancellation);
        await RunAsync(["app", "budget", Application, .. budgets], cancellation);
        return setting.Output.Trim();
    }

    private Task<ProgramRun> RunAsync(string[] arguments, CancellationToken cancellation) => ProgramRun.Expect(
        "env", [$"COORDCTL_CONTEXTS={Contexts}", Path.Combine(Path.GetDirectoryName(coordinator)!, "coordctl"), .. arguments],
        TimeSpan.FromMinutes(1), cancellation);

    private async Task StartMemberAsync(string role, CancellationToken cancellation)
    {
        var own = folder.CreateSubdirectory($"m{processes.Count}");
        var (client, peer) = ($"https://127.0.0.1:{ReservedPorts.Next()}", $"https://127.0.0.1:{ReservedPorts.Next()}");
        Metrics.Add($"127.0.0.1:{ReservedPorts.Next()}");
        var member = ServerProcess.Start(new ServerCommand(coordinator) { Variables = { ["COORDCTL_CONTEXTS"] = Contexts } }, own,
        [
            role, $"--name={own.Name}", $"--data-dir={own.FullName}/data", $"--listen-client-urls={client}",
            $"--advertise-client-urls={client}", $"--listen-peer-urls={peer}", $"--initial-advertise-peer-urls={peer}",
            $"--listen-metrics-urls=http://{Metrics[^1]}",
        ]);
        processes.Add(member);
        await LockServers.WaitForLineAsync(member, "ready to serve", cancellation);
    }
}
