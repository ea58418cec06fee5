using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;

namespace Coordination.Ctl.Running;

/// <summary>The command <c>run</c>: runs a program as an instance of a service, as the leader of an election, or as both.</summary>
internal static class RunCommand
{
    public const string TokenVariable = "COORDINATION_FENCING_TOKEN";
    public const string KeyVariable = "COORDINATION_LEADER_KEY";

    /// <summary>The flags that need <c>--service</c>.</summary>
    public static readonly IReadOnlyList<Flag> InstanceFlags =
    [
        Flag.Number("port", "the port on which the program serves"),
        Flag.Text("ports", "further ports by name, such as grpc=5001,metrics=9090"),
        Flag.Text("address", "the host name or IP address for callers; by default, that of this machine in connections to the servers"),
        Flag.Text("check", "the health check: tcp, http:/PATH, https:/PATH, grpc, grpcs or none", "tcp"),
        Flag.Text("check-settings", "further settings of the check, such as interval=5s,failures=2,address=127.0.0.1"),
        Flag.Text("tags", "the tags of the instance, with commas in between"),
        Flag.Text("metadata", "further properties, such as proxy.path=/shop,team=sales"),
        Flag.Text("zone", "the zone of the instance"),
        Flag.Text("version", "the version of the program"),
        Flag.Number("weight", "the share of the traffic in relation to other instances", 100),
        Flag.Duration("drain-time", "how long the instance is marked as draining, for callers that use no proxy", "1s"),
        Flag.Duration("drain-timeout", "the longest further wait for the proxies' requests; with --leader, the default is 2s", "15s"),
    ];

    public static readonly Command Command = new("run", "Runs a program as an instance of a service, or while it leads", RunAsync)
    {
        IsAddition = true,
        Arguments = "[flags] -- <program> [arguments]",
        Description = $"""
            Registers the program when its check passes. On SIGTERM or SIGINT, waits until the proxies have no more requests for it,
            passes the signal on, and returns the program's exit code.

            With --leader, the program runs only while it leads, and has its fencing token in {TokenVariable}.
            It is stopped before another one can start, also if coordctl is killed or frozen.

            coordctl run --service orders --port 8080 -- python app.py
            coordctl run --leader reports -- ./send-reports
            """,
        Flags =
        [
            Flag.Text("service", "the name of the service"),
            Flag.Text("leader", "the election to lead, with or without elections/"),
            Flag.Number("priority", "of the waiting candidates, the one with the highest priority leads next"),
            Flag.Text("id", "the ID of the instance and the name of the candidate; unique by default"),
            .. InstanceFlags,
            Flag.Duration("stop-timeout", "the time after the signal until the program is killed", "10s"),
            Flag.Duration("ttl", "how long the registration and the leadership last after a crash of coordctl or its machine", "15s"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new CommandException(ExitCode.BadFeature, "run needs Linux");
        }

        var settings = new RunSettings(invocation.Parsed);
        using var signals = new ProgramSignals();
        var manager = SystemdEnvironment.Take();
        using var systemd = new SystemdNotifier(manager.NotifySocket);
        using var watchdog = manager.WatchdogTimeout is { } timeout
            ? new SystemdWatchdog(systemd, timeout, static () => default, TimeProvider.System)
            : null;
        using var log = new RunLog(systemd);
        invocation.Loggers = log;
        return await new Supervisor(invocation.Client, settings, signals, new ChildProcesses(), systemd, log).RunAsync();
    }
}
