using System.Diagnostics;
using System.Net;
using Coordination.Processes;

namespace Coordination.Benchmarks.Load.Servers;

/// <summary>
/// The processes of one cluster with their ports and data folders. Owns both: disposal always ends the processes by their ids and removes
/// the data, also after an error.
/// </summary>
internal sealed class LaunchedCluster : IServerSession
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(120);

    /// <summary>The default quota of 2 GiB would end long runs on fast machines.</summary>
    private static readonly string[] Quota = ["--quota-backend-bytes", "8589934592"];

    private readonly string _name;
    private readonly string _program;
    private readonly string _initialCluster;
    private readonly string _directory;
    private readonly List<ServerNode> _nodes = [];

    public LaunchedCluster(
        string name, string program, int nodes, string dataDirectory, ServerSecurity? security = null, params string[] flags)
    {
        security ??= ServerSecurity.None;
        Access = new ClientAccess(security);
        _name = name;
        _program = program;
        _directory = Path.Combine(dataDirectory, $"{name}-{Guid.NewGuid():N}");
        Directory.CreateDirectory(_directory);

        var ports = FindFreePorts(2 * nodes);
        _initialCluster = string.Join(
            ',', Enumerable.Range(0, nodes).Select(i => $"n{i}={security.Scheme}://127.0.0.1:{ports[nodes + i]}"));
        for (var i = 0; i < nodes; i++)
        {
            var clientUrl = $"{security.Scheme}://127.0.0.1:{ports[i]}";
            var peerUrl = $"{security.Scheme}://127.0.0.1:{ports[nodes + i]}";
            _nodes.Add(new ServerNode(program, Path.Combine(_directory, $"n{i}.log"),
            [
                "--name", $"n{i}",
                "--data-dir", Path.Combine(_directory, $"n{i}"),
                "--listen-client-urls", clientUrl,
                "--advertise-client-urls", clientUrl,
                "--listen-peer-urls", peerUrl,
                "--initial-advertise-peer-urls", peerUrl,
                "--initial-cluster", _initialCluster,
                "--initial-cluster-token", Path.GetFileName(_directory),
                "--initial-cluster-state", "new",
                .. Quota,
                .. security.Flags,
                .. flags,
            ]));
        }

        Endpoints = [.. ports.Take(nodes).Select(port => new IPEndPoint(IPAddress.Loopback, port))];
    }

    public IReadOnlyList<IPEndPoint> Endpoints { get; }

    public ClientAccess Access { get; }

    public IReadOnlyList<int> Pids => [.. _nodes.Select(node => node.Pid)];

    /// <summary>Gets the size of all files in the data folders.</summary>
    public long DiskBytes => new DirectoryInfo(_directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);

    /// <summary>Gets the duration of the last start, until each process had served a linearizable read.</summary>
    public TimeSpan StartDuration { get; private set; }

    /// <summary>Starts a cluster without TLS, with its data in the system's temporary folder.</summary>
    public static LaunchedCluster Launch(string name, string program, int nodes, CancellationToken cancellation, params string[] flags)
    {
        var cluster = new LaunchedCluster(name, program, nodes, Path.GetTempPath(), security: null, flags);
        try
        {
            cluster.Start(cancellation);
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Prepares another member without TLS. Returns its addresses for clients and members, and what starts it once the cluster knows it.
    /// </summary>
    public (IPEndPoint Endpoint, string PeerUrl, Action Start) PrepareMember()
    {
        var ports = FindFreePorts(2);
        var name = $"n{_nodes.Count}";
        var clientUrl = $"http://127.0.0.1:{ports[0]}";
        var peerUrl = $"http://127.0.0.1:{ports[1]}";
        var node = new ServerNode(_program, Path.Combine(_directory, $"{name}.log"),
        [
            "--name", name,
            "--data-dir", Path.Combine(_directory, name),
            "--listen-client-urls", clientUrl,
            "--advertise-client-urls", clientUrl,
            "--listen-peer-urls", peerUrl,
            "--initial-advertise-peer-urls", peerUrl,
            "--initial-cluster", $"{_initialCluster},{name}={peerUrl}",
            "--initial-cluster-state", "existing",
            .. Quota,
        ]);
        _nodes.Add(node);
        return (new IPEndPoint(IPAddress.Loopback, ports[0]), peerUrl, node.Start);
    }

    /// <summary>Starts all processes and waits until each of them has served a linearizable read.</summary>
    public void Start(CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        _nodes.ForEach(node => node.Start());
        AwaitReads(cancellation);
        StartDuration = Stopwatch.GetElapsedTime(started);
    }

    /// <summary>Shuts down all processes and keeps the data.</summary>
    public void Stop()
    {
        _nodes.ForEach(node => node.RequestStop());
        _nodes.ForEach(node => node.AwaitStop());
    }

    /// <summary>Kills one process.</summary>
    public void Kill(int node) => _nodes[node].Kill();

    /// <summary>Sends a signal to one process.</summary>
    public void Signal(int node, int signal) => _nodes[node].Signal(signal);

    /// <summary>Restarts one process with its data, and waits until all processes have served a linearizable read.</summary>
    public void StartAgain(int node, CancellationToken cancellation)
    {
        _nodes[node].Start();
        AwaitReads(cancellation);
    }

    /// <summary>Waits until each process has served a linearizable read.</summary>
    public void AwaitReads(CancellationToken cancellation) =>
        FirstRead.Await(Endpoints, Access, AnswerLimit, FindFailure, cancellation);

    public void Settle(CancellationToken cancellation)
    {
        Stop();
        Access.SignOut();
        Start(cancellation);
    }

    public string? FindFailure() => _nodes.Find(node => node.HasEnded) is { } ended
        ? $"{_name} has ended by itself; its last words:{Environment.NewLine}{ended.ReadLastWords()}"
        : null;

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    private static int[] FindFreePorts(int count) => [.. Enumerable.Range(0, count).Select(static _ => ReservedPorts.Next())];
}
