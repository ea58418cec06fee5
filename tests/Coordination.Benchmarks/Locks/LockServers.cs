using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Benchmarks.Proxies;
using Coordination.Processes;

namespace Coordination.Benchmarks.Locks;

/// <summary>The running servers of one store of locks.</summary>
internal sealed class LockServers : IAsyncDisposable
{
    public const string Coordinator = "coordinator";
    public const string Etcd = "etcd";
    public const string Redlock = "redlock";
    public const string Postgres = "postgres";

    private const int Members = 3;
    private const string PostgresVersions = "/usr/lib/postgresql";

    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("locks-");
    private readonly List<ServerProcess> _processes = [];
    private LaunchedCluster? _cluster;

    /// <summary>Gets the address for <see cref="LockCallers"/>.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Gets a value that indicates whether the store has etcd's API.</summary>
    public bool HasPuts => _cluster is not null;

    public async Task StartAsync(string store, string coordinator, CancellationToken cancellation)
    {
        if (store is Coordinator or Etcd)
        {
            _cluster = LaunchedCluster.Launch(store, store == Etcd ? EtcdProgram.Locate(Etcd) : coordinator, Members, cancellation);
            Address = string.Join(',', _cluster.Endpoints);
            return;
        }

        Address = store == Redlock ? await StartRedisAsync(cancellation) : await StartPostgresAsync(cancellation);
    }

    public double ReadCpuSeconds() =>
        ProcessUsage.ReadCpuSeconds(_cluster?.Pids ?? _processes.SelectMany(static server => ProcessTree.Of(server.FindId()!.Value)));

    public async ValueTask DisposeAsync()
    {
        _cluster?.Dispose();
        foreach (var process in _processes)
        {
            await process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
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

    private async Task<string> StartPostgresAsync(CancellationToken cancellation)
    {
        await DebianPackage.Require("postgresql", static () => Task.FromResult(FindPostgres() is not null), cancellation);
        var programs = FindPostgres()!;

        // PostgreSQL refuses to run as root.
        string[] runner = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"] : [];
        if (Environment.IsPrivilegedProcess)
        {
            await ProgramRun.Expect("chown", ["nobody", _folder.FullName], StartMax, cancellation);
        }

        var data = Path.Combine(_folder.FullName, "data");
        await ProgramRun.Expect(
            "env", ["-C", _folder.FullName, .. runner, $"{programs}/initdb", "-D", data, "-U", "locks", "-A", "trust", "--no-sync"],
            StartMax, cancellation);
        var port = ReservedPorts.Next();
        await StartAsync(
            new ServerCommand($"{programs}/postgres") { Runner = runner }, _folder,
            ["-D", data, "-h", "127.0.0.1", "-p", $"{port}", "-k", "", "-N", "200"], cancellation);
        return $"Host=127.0.0.1;Port={port};Username=locks;Database=postgres";
    }

    private static string? FindPostgres() => Directory.Exists(PostgresVersions)
        ? Directory.GetDirectories(PostgresVersions).Select(static version => $"{version}/bin")
            .FirstOrDefault(static programs => File.Exists($"{programs}/postgres"))
        : null;

    private async Task StartAsync(ServerCommand command, DirectoryInfo folder, string[] flags, CancellationToken cancellation)
    {
        var server = ServerProcess.Start(command, folder, flags);
        _processes.Add(server);

        // Redis and PostgreSQL log the same words.
        while (!server.Output.Contains("ready to accept connections", StringComparison.OrdinalIgnoreCase))
        {
            if (server.Ended.IsCancellationRequested)
            {
                throw new LoadException($"{command.Executable} has ended: {server.Output}");
            }

            await Interval.PassAsync(TimeSpan.FromMilliseconds(50), cancellation);
        }
    }
}
