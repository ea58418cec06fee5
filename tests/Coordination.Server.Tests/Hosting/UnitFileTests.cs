using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>The unit file that comes with the product, run as systemd runs it.</summary>
public sealed class UnitFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("unit-file-").FullName;

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_service_reports_that_it_is_ready_that_it_reloads_and_that_it_stops()
    {
        IReadOnlyList<KeyValuePair<string, string>> unit = ReadUnit();
        Assert.Equal("notify", Value(unit, "Type"));
        Assert.Equal("/usr/lib/coordinator/coordinator", Value(unit, "ExecStart"));
        Assert.Equal("/bin/kill -HUP $MAINPID", Value(unit, "ExecReload"));
        Assert.Equal("CAP_NET_BIND_SERVICE", Value(unit, "AmbientCapabilities"));
        var log = Path.Combine(_folder, "log");
        using var socket = new NotifySocket($"@unit-file-{Guid.NewGuid():N}");
        var environment = unit.Where(static entry => entry.Key == "Environment")
            .Select(entry => entry.Value.Replace("%S", _folder, StringComparison.Ordinal).Split('=', 2))
            .ToDictionary(static parts => parts[0], static parts => parts[1]);
        environment["NOTIFY_SOCKET"] = socket.Path;
        environment["WATCHDOG_USEC"] = "60000000";
        environment["ETCD_LISTEN_CLIENT_URLS"] = environment["ETCD_ADVERTISE_CLIENT_URLS"] = "http://127.0.0.1:0";
        environment["ETCD_LISTEN_PEER_URLS"] = "http://127.0.0.1:0";
        environment["ETCD_LOG_OUTPUTS"] = log;
        await using var program = NodeProgram.StartWith(environment);

        var ready = await socket.ReceiveUntilAsync("READY=1");
        Assert.StartsWith("STATUS=serving clients on http://127.0.0.1:", ready[1], StringComparison.Ordinal);
        Assert.Contains("ready to serve client requests", await File.ReadAllTextAsync(log, CancellationToken), StringComparison.Ordinal);
        Assert.True(Directory.Exists(Path.Combine(_folder, "coordinator", "data")));
        await socket.ReceiveUntilAsync("WATCHDOG=1");

        File.Move(log, $"{log}.1");
        program.HangUp();
        await socket.ReceiveUntilAsync("RELOADING=1");
        await socket.ReceiveUntilAsync("READY=1");
        Assert.Contains("reopened the log files", await File.ReadAllTextAsync(log, CancellationToken), StringComparison.Ordinal);

        program.Terminate();
        await socket.ReceiveUntilAsync("STOPPING=1");
        var code = await program.ExitAsync();
        Assert.True(code == 0, $"exit code {code}: {program.Errors}{await File.ReadAllTextAsync(log, CancellationToken)}");
    }

    /// <summary>A removed member answers the request first, and its exit code says that the service must not be restarted.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public async Task The_service_is_restarted_after_a_failure_but_not_after_the_removal_of_the_member()
    {
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 2)
        {
            FlagsOf = static _ => ["--strict-reconfig-check=false"],
        };
        cluster.Start(0);
        cluster.Start(1);
        await cluster.Serves(0, CancellationToken);
        using var channel = GrpcChannel.ForAddress(cluster.Urls[0]);
        var members = new Protocol.Etcd.Cluster.ClusterClient(channel);
        var self = (await members.MemberListAsync(new MemberListRequest(), cancellationToken: CancellationToken)).Header.MemberId;

        var response = await members.MemberRemoveAsync(
            new MemberRemoveRequest { ID = self }, cancellationToken: CancellationToken);

        Assert.Single(response.Members);
        Assert.Equal(0, await cluster[0].Exit(CancellationToken));
        Assert.Equal("on-failure", Value(ReadUnit(), "Restart"));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static CancellationToken CancellationToken => TestContext.Current.CancellationToken;

    private static string Value(IEnumerable<KeyValuePair<string, string>> unit, string key) => unit.Single(entry => entry.Key == key).Value;

    private static List<KeyValuePair<string, string>> ReadUnit() =>
    [
        .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "coordinator.service"))
            .Where(static line => line.Contains('=', StringComparison.Ordinal) && !line.StartsWith('#'))
            .Select(static line => line.Split('=', 2))
            .Select(static parts => KeyValuePair.Create(parts[0], parts[1])),
    ];
}
