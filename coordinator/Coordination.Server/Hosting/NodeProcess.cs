using Coordination.Partitioning.Members;
using Coordination.Server.Configuration;

namespace Coordination.Server.Hosting;

/// <summary>Runs a node as a process, with its output, signals and exit code.</summary>
internal static class NodeProcess
{
    private const int Stopped = 0;
    private const int Failed = 1;

    /// <summary>The time to stop, without that for the transfer of leadership. Pending requests can take five seconds of it.</summary>
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(20);

    /// <summary>Gets a value that indicates whether this process is the server program, not an application with a node.</summary>
    public static bool IsProgram { get; private set; }

    /// <summary>Runs until the process ends, and returns its exit code.</summary>
    public static Task<int> RunAsync(IReadOnlyList<string> arguments) =>
        CommandLine.Read(arguments, EnvironmentVariables.Read(), File.ReadAllText).FollowAsync(static run => RunNodeAsync(run));

    /// <summary>Runs a node until the process ends, and returns its exit code.</summary>
    /// <param name="run">The configuration.</param>
    /// <param name="startClients">Starts other parts of the process when the node serves. They are disposed before the node.</param>
    public static async Task<int> RunNodeAsync(
        CommandLineResult<NodeOptions>.Run run, Func<CoordinatorNode, CancellationToken, Task<IAsyncDisposable>>? startClients = null)
    {
        IsProgram = true;
        MemoryExhaustion.EndsProcess();
        var environment = SystemdEnvironment.Take();
        using var systemd = new SystemdNotifier(environment.NotifySocket);
        var stopLimit = StopMax + (2 * run.Options.ElectionTimeout);
        using var signals = new ProcessSignals(reloads: systemd.IsOn);
        StopLimit.StartOnSignals(stopLimit);
        BundledAssemblies.LoadAll();
        try
        {
            await using var node = await StartNodeAsync(run, systemd, signals.Stopping);
            await using var clients = startClients is null ? null : await startClients(node, signals.Stopping);
            using var watchdog = environment.WatchdogTimeout is { } timeout
                ? new SystemdWatchdog(systemd, timeout, node.CheckAliveAsync, TimeProvider.System)
                : null;
            ReportReady(node, systemd);
            signals.Reload = () => Reload(node, systemd);
            try
            {
                var failure = await node.Failed.WaitAsync(signals.Stopping);
                StopLimit.Start(stopLimit);
                if (failure is MemberRemovedException)
                {
                    return await ReportRemovalAsync(systemd);
                }

                systemd.Stopping($"the node cannot go on: {failure.Message}");
                await Console.Error.WriteLineAsync($"The node cannot go on: {failure.Message.TrimEnd('.')}.");
                return Failed;
            }
            catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
            {
                signals.Reload = null;
                systemd.Stopping("stopping");
                return Stopped;
            }
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            return Stopped;
        }
        catch (MemberRemovedException)
        {
            return await ReportRemovalAsync(systemd);
        }
        catch (NodeStartException refusal)
        {
            systemd.Status(refusal.Message);
            await Console.Error.WriteLineAsync(refusal.Message);
            return Failed;
        }
        catch (IOException failure)
        {
            // All acknowledged writes are in the log. Only the state could not be flushed, so the next start applies the log again.
            await Console.Error.WriteLineAsync($"The node stopped, but not cleanly: {failure.Message.TrimEnd('.')}.");
            return Failed;
        }
    }

    /// <summary>As in etcd, this is no failure, so that service managers do not start the member again.</summary>
    private static async Task<int> ReportRemovalAsync(SystemdNotifier systemd)
    {
        const string Message = "The member has been permanently removed from the cluster. Move its data directory away.";
        systemd.Stopping(Message);
        await Console.Error.WriteLineAsync(Message);
        return Stopped;
    }

    private static async Task<CoordinatorNode> StartNodeAsync(
        CommandLineResult<NodeOptions>.Run run, SystemdNotifier systemd, CancellationToken stopping)
    {
        MemoryLimit.Set(run.Options.MemoryLimitBytes);
        using var progress = new SystemdStart(systemd, TimeProvider.System);
        using var uninterrupted = new StartAllocations();
        return await CoordinatorNode.StartAsync(run.Options, run.Notices, progress, stopping);
    }

    private static void ReportReady(CoordinatorNode node, SystemdNotifier systemd) =>
        systemd.Ready($"serving clients on {string.Join(", ", node.ClientUrls.Select(static url => url.OriginalString))}");

    private static void Reload(CoordinatorNode node, SystemdNotifier systemd)
    {
        systemd.Reloading();
        node.ReopenLogs();
        ReportReady(node, systemd);
    }
}
