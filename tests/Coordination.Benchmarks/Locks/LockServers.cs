using System.Diagnostics;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Benchmarks.Proxies;
using Coordination.Processes;

namespace Coordination.Benchmarks.Locks;

/// <summary>The running servers of one store of locks.</summary>
/// <param name="store">The name of the store.</param>
internal sealed class LockServers(string store) : IAsyncDisposable
{
    public const string Coordinator = "coordinator";

    /// <summary>The coordinator without timelines.</summary>
    public const string Unrecorded = "unrecorded";

    /// <summary>The coordinator with clients that reach only a follower, as behind a balancer.</summary>
    public const string Follower = "follower";

    /// <summary>The coordinator as a <see cref="SecureCluster"/>.</summary>
    public const string Secure = "secure";
    public const string Etcd = "etcd";
    public const string Redlock = "redlock";
    public const string ZooKeeper = "zookeeper";
    public const string Postgres = "postgres";
    public const int Members = 3;

    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("locks-");
    private readonly List<ServerProcess> _processes = [];
    private LaunchedCluster? _cluster;
    private List<string> _metrics = [];
    private string _address = "";

    /// <summary>Waits until a server has logged a text.</summary>
    public static async Task WaitForLineAsync(ServerProcess server, string text, CancellationToken cancellation)
    {
        var began = Stopwatch.GetTimestamp();
        while (!server.Output.Contains(text, StringComparison.OrdinalIgnoreCase))
        {
            if (server.Ended.IsCancellationRequested || Stopwatch.GetElapsedTime(began) > StartMax)
            {
                throw new LoadException($"a server has not logged '{text}': {server.Output}");
            }

            await Interval.PassAsync(TimeSpan.FromMilliseconds(50), cancellation);
        }
    }

    /// <summary>Returns the first server of a process in a run. Where clients do not move to the leader, each server gets a turn.</summary>
    public int Choose(int process, int run) => store switch
    {
        Coordinator or Unrecorded or Secure => process % Members,
        Etcd or ZooKeeper => (process + run) % Members,
        _ => 0,
    };

    public async Task StartAsync(string coordinator, CancellationToken cancellation)
    {
        if (store is Coordinator or Unrecorded or Follower or Etcd)
        {
            string[] flags = store == Unrecorded ? ["--timeline-bytes=0"] : [];
            _cluster = LaunchedCluster.Launch(store, store == Etcd ? EtcdProgram.Locate(Etcd) : coordinator, Members, cancellation, flags);
            _metrics = [.. _cluster.Endpoints.Select(static endpoint => $"{endpoint}")];
            _address = store == Follower ? await FindFollowerAsync(cancellation) : string.Join(',', _cluster.Endpoints);
            return;
        }

        _address = await (store switch
        {
            Secure => StartSecureAsync(coordinator, cancellation),
            Redlock => StartRedisAsync(cancellation),
            ZooKeeper => StartZooKeeperAsync(cancellation),
            _ => StartPostgresAsync(cancellation),
        });
    }

    /// <summary>Returns the command of a process for <see cref="LockCallers"/>.</summary>
    /// <param name="isOneOfMany">True to compile each method only once. Eight tiered compilers would occupy two cores for a minute.</param>
    public ProcessStartInfo DescribeCallers(bool isOneOfMany) => store == ZooKeeper
        ? ZooKeeperPrograms.DescribeCallers(_folder, _address, isOneOfMany)
        : new(Path.ChangeExtension(typeof(LockCallers).Assembly.Location, null), [LockCallers.Role, store, _address])
        {
            Environment = { ["DOTNET_TieredCompilation"] = isOneOfMany ? "0" : "1" },
        };

    public IEnumerable<int> ListPids() => _cluster?.Pids ?? _processes.SelectMany(
        static server => ProcessTree.Of(server.FindId() ?? throw new LoadException($"a server has ended: {server.Output}")));

    public async Task<LockCost> ReadCostAsync(CancellationToken cancellation)
    {
        var members = await Task.WhenAll(_metrics.Select(address => MemberMetrics.ReadAsync(address, cancellation)));
        return new LockCost(
            ProcessUsage.ReadCpuSeconds(ListPids()), Sum("coordination_allocated_bytes_total"), Sum("coordination_thread_pool_items_total"),
            Sum("etcd_server_proposals_committed_total") / Members);

        double Sum(string name) => members.Sum(metrics => metrics.GetValueOrDefault(name));
    }

    public async ValueTask DisposeAsync()
    {
        _cluster?.Dispose();
        foreach (var process in _processes)
        {
            await process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    /// <summary>Returns an address that no member advertises, so that clients do not discover the leader.</summary>
    private async Task<string> FindFollowerAsync(CancellationToken cancellation) =>
        $"localhost:{_cluster!.Endpoints[(int)(await MemberMetrics.ReadAsync(_metrics[0], cancellation))["etcd_server_is_leader"]].Port}";

    private Task<string> StartSecureAsync(string coordinator, CancellationToken cancellation)
    {
        var cluster = new SecureCluster(coordinator, _folder, _processes);
        _metrics = cluster.Metrics;
        return cluster.StartAsync(Members, ["history=1GiB"], cancellation);
    }

    private async Task<string> StartRedisAsync(CancellationToken cancellation)
    {
        var program = new ServerCommand(await DebianPackage.Require("redis-server", command: "redis-server", cancellation));
        int[] ports = [.. Enumerable.Range(0, Members).Select(static _ => ReservedPorts.Next())];
        foreach (var port in ports)
        {
            string[] flags = ["--port", $"{port}", "--bind", "127.0.0.1", "--save", "", "--appendonly", "yes", "--appendfsync", "always"];
            await StartAsync(program, _folder.CreateSubdirectory($"{port}"), flags, cancellation);
        }

        return string.Join(',', ports.Select(static port => $"127.0.0.1:{port}"));
    }

    /// <summary>The callers wait until the servers have elected a leader.</summary>
    private async Task<string> StartZooKeeperAsync(CancellationToken cancellation)
    {
        await ZooKeeperPrograms.PrepareAsync(_folder, cancellation);
        int[] ports = [.. Enumerable.Range(0, Members).Select(static _ => ReservedPorts.Next())];
        string[] peers = [.. ports.Select(static _ => $"127.0.0.1:{ReservedPorts.Next()}:{ReservedPorts.Next()}")];
        foreach (var (index, port) in ports.Index())
        {
            _processes.Add(ZooKeeperPrograms.StartServer(_folder.CreateSubdirectory($"{port}"), index + 1, port, peers));
        }

        return string.Join(',', ports.Select(static port => $"127.0.0.1:{port}"));
    }

    private async Task<string> StartPostgresAsync(CancellationToken cancellation)
    {
        await DebianPackage.Require("postgresql", static () => Task.FromResult(PostgresServer.FindPrograms() is not null), cancellation);
        var (command, flags, address) = await PostgresServer.PrepareAsync(_folder, cancellation);
        await StartAsync(command, _folder, flags, cancellation);
        return address;
    }

    private async Task StartAsync(ServerCommand command, DirectoryInfo folder, string[] flags, CancellationToken cancellation)
    {
        var server = ServerProcess.Start(command, folder, flags);
        _processes.Add(server);

        // Redis and PostgreSQL log the same words.
        await WaitForLineAsync(server, "ready to accept connections", cancellation);
    }
}
