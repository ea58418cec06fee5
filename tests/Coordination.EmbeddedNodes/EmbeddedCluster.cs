using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication;
using Coordination.Server;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace Coordination.EmbeddedNodes;

/// <summary>Some nodes of one cluster inside the test's process, on free ports of the loopback interface or on unix sockets.</summary>
internal sealed class EmbeddedCluster : IAsyncDisposable
{
    /// <summary>Longer than the stalls of a busy machine. Requests time out after 25 seconds, and leases last at least 15.</summary>
    private static readonly TimeSpan SteadyElectionTimeout = TimeSpan.FromSeconds(10);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("embedded-cluster-");
    private readonly Dictionary<string, IReadOnlyList<Uri>> _members = [];
    private readonly Dictionary<string, CoordinatorNode> _nodes = [];
    private readonly Dictionary<string, GrpcChannel> _channels = [];

    private readonly TimeSpan? _replaceReplicasAfter;
    private readonly TlsOptions _peerTls = new();
    private NodeClock? _clock;
    private Timer? _realTime;

    /// <summary>Gets or sets the time after which members that start from now on replace unreachable members.</summary>
    public TimeSpan? ReplaceMembersAfter { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether members get a long election timeout, so that leaders change only for a reason.
    /// </summary>
    public bool IsSteady { get; set; }

    /// <summary>Gets or sets other options of members that start from now on.</summary>
    public Func<NodeOptions, NodeOptions> Configure { get; set; } = static options => options;

    /// <summary>Gets or sets the loggers of members that start from now on; null to log nothing.</summary>
    public ILoggerFactory? Loggers { get; set; }

    /// <summary>Gets or sets what cancels starts.</summary>
    public CancellationToken StartCancellation { get; set; } = TestContext.Current.CancellationToken;

    private EmbeddedCluster(int members, TimeSpan? replaceReplicasAfter, TlsOptions? peerTls = null)
    {
        _replaceReplicasAfter = replaceReplicasAfter;
        _peerTls = peerTls ?? _peerTls;
        var scheme = peerTls is null ? "http" : "https";
        for (var i = 1; i <= members; i++)
        {
            _members[$"n{i}"] = [new Uri($"{scheme}://127.0.0.1:{ReservedPorts.Next()}")];
        }
    }

    private EmbeddedCluster()
    {
        foreach (var name in (string[])["n1", "n2", "n3"])
        {
            _members[name] = [new Uri($"unix://{_folder.FullName}/{name}.sock")];
        }
    }

    public IEnumerable<string> Names => _members.Keys;

    public IEnumerable<CoordinatorNode> Nodes => _nodes.Values;

    public CoordinatorNode this[string name] => _nodes[name];

    public static EmbeddedCluster NotStarted(int members = 3) => new(members, null);

    /// <summary>Starts three members that reach each other by unix sockets.</summary>
    public static async Task<EmbeddedCluster> StartOnSocketsAsync()
    {
        var cluster = new EmbeddedCluster();
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return cluster;
    }

    /// <summary>Starts three members that reach each other by TLS.</summary>
    public static async Task<EmbeddedCluster> StartSecuredAsync(TlsOptions peerTls)
    {
        var cluster = new EmbeddedCluster(members: 3, replaceReplicasAfter: null, peerTls);
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return cluster;
    }

    public static async Task<EmbeddedCluster> StartAsync(int members = 3, TimeSpan? replaceReplicasAfter = null)
    {
        var cluster = new EmbeddedCluster(members, replaceReplicasAfter);
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return cluster;
    }

    /// <summary>Starts three members that run silos, as the server program does.</summary>
    public static async Task<EmbeddedCluster> StartWithSilosAsync()
    {
        var cluster = new EmbeddedCluster(members: 3, replaceReplicasAfter: null) { Configure = WithSilo };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return cluster;

        static NodeOptions WithSilo(NodeOptions options) => options with { RunsSilo = true };
    }

    /// <summary>Starts members whose time the test can hurry.</summary>
    public static async Task<EmbeddedCluster> StartAsync(NodeClock clock, int members = 3, TimeSpan? replaceReplicasAfter = null)
    {
        var cluster = new EmbeddedCluster(members, replaceReplicasAfter);
        cluster.Use(clock);
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return cluster;
    }

    /// <summary>Starts a cluster that <see cref="IsSteady"/>.</summary>
    public static async Task<EmbeddedCluster> StartSteadyAsync(int members = 3, Func<NodeOptions, NodeOptions>? configure = null)
    {
        var cluster = new EmbeddedCluster(members, replaceReplicasAfter: null) { IsSteady = true };
        cluster.Configure = configure ?? cluster.Configure;
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return cluster;
    }

    /// <summary>Gives a clock to the members that start from now on. It follows real time too, so they connect and stop.</summary>
    public void Use(NodeClock clock) => (_clock, _realTime) = (clock, clock.FollowRealTime());

    public Uri PeerUrl(string name) => _members[name][0];

    public GrpcChannel Channel(string name) => _channels[name];

    /// <summary>Adds a member to the running cluster with a request to an existing member, and starts it.</summary>
    public async Task<ulong> JoinAsync(string name, string asked, bool isLearner = false)
    {
        _members.Remove(name);
        var id = await AddAsync(name, asked, isLearner);
        await StartAddedAsync(name);
        return id;
    }

    /// <summary>Adds a member without starting it. A name that was used before keeps its peer URL.</summary>
    public async Task<ulong> AddAsync(string name, string asked, bool isLearner = false)
    {
        _members.TryAdd(name, [new Uri($"http://127.0.0.1:{ReservedPorts.Next()}")]);
        var cluster = new Protocol.Etcd.Cluster.ClusterClient(Channel(asked));
        var request = new MemberAddRequest { PeerURLs = { PeerUrl(name).OriginalString }, IsLearner = isLearner };
        return (await cluster.MemberAddAsync(request, cancellationToken: TestContext.Current.CancellationToken)).Member.ID;
    }

    public Task StartAddedAsync(string name) => StartAsync(name, InitialClusterState.Existing);

    /// <summary>Removes a member from the running cluster with a request to another member.</summary>
    public async Task RemoveAsync(string name, string asked) => await new Protocol.Etcd.Cluster.ClusterClient(Channel(asked))
        .MemberRemoveAsync(
            new MemberRemoveRequest { ID = _nodes[name].MemberId }, cancellationToken: TestContext.Current.CancellationToken);

    /// <summary>Forgets a member that was removed from the cluster, so that new members do not ask it.</summary>
    public async Task ForgetAsync(string name)
    {
        await StopAsync(name);
        _members.Remove(name);
    }

    public Task StartAsync(string name) => StartAsync(name, InitialClusterState.New);

    /// <summary>Starts a member as the only one, after all others were lost.</summary>
    public Task StartAloneAsync(string name) => StartAsync(name, InitialClusterState.New, isAlone: true);

    private async Task StartAsync(string name, InitialClusterState state, bool isAlone = false)
    {
        var opened = new TaskCompletionSource<PartitionReplica>(TaskCreationOptions.RunContinuationsAsynchronously);
        var starting = CoordinatorNode.StartEmbeddedAsync(
            options => Configure(options with
            {
                Name = name,
                DataDirectory = GetDataDirectory(name),
                InitialCluster = _members,
                InitialClusterState = state,
                ForceNewCluster = isAlone,
                StrictMemberChecks = false,
                InitialAdvertisePeerUrls = _members[name],
                ListenPeerUrls = _members[name],
                PeerTls = _peerTls,
                ReplaceReplicasAfter = _replaceReplicasAfter,
                ReplaceMembersAfter = ReplaceMembersAfter,
                UnsafeNoFsync = true,
                TimeProvider = _clock ?? options.TimeProvider,
                ElectionTimeout = IsSteady ? SteadyElectionTimeout : options.ElectionTimeout,
                ReplicaOpened = opened.SetResult,
            }),
            Loggers,
            StartCancellation);
        if (IsSteady && name == Names.First() && await Task.WhenAny(opened.Task, starting) == opened.Task)
        {
            // The first election would wait for the long timeout.
            var replica = await opened.Task;
            await Eventually.Holds(() =>
            {
                replica.Campaign();
                return starting.IsCompleted;
            });
        }

        var node = await starting;
        lock (_nodes)
        {
            _nodes[name] = node;
            _channels[name] = GrpcChannel.ForAddress(node.ClientUrl);
        }
    }

    /// <summary>Creates a partition with replicas on all members, and waits until they answer.</summary>
    public async Task<Partition> CreatePartitionAsync()
    {
        var first = _nodes.Keys.First();
        var partition = await new PartitionClient(Channel(first)).CreateAsync("app/");
        return await UntilAllAnswerAsync(first, partition.Id);
    }

    /// <summary>Waits until all replicas of a partition answer a member that is asked, and gives what they say.</summary>
    public async Task<Partition> UntilAllAnswerAsync(string asked, uint id = 0)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(TimeSpan.FromSeconds(120));
        await Task.WhenAll(_nodes.Values.Select(node => node.Foundation.Silo.WaitUntilActiveAsync(patience.Token)));
        var partitions = new Partitions.PartitionsClient(Channel(asked));
        Partition? partition = null;
        await Eventually.Holds(
            async () =>
            {
                var list = await partitions.ListPartitionsAsync(
                    new ListPartitionsRequest(), cancellationToken: patience.Token);
                partition = list.Partitions.Single(listed => listed.Id == id);
                var isAgreed = partition.Replicas.Select(static replica => replica.LeaderId).Distinct().ToArray() is [not 0];
                return isAgreed && partition.Replicas.All(static replica => replica.Unreachable.Length == 0);
            });
        return partition!;
    }

    /// <summary>
    /// Waits until the running replicas of a partition follow one of them that has the data, and has confirmed a read. Call it after a stop
    /// or a removal, instead of repeating requests that fail.
    /// </summary>
    public Task UntilLeaderAsync(uint partition = 0) => Eventually.FindsNoProblem(async () =>
    {
        var stores = _nodes.Values.Where(static node => !node.Failed.IsCompleted).Select(static node => node.Foundation.Store).ToList();
        var known = stores.Select(store => store.Find(partition)?.GetStatus().Leader).OfType<ulong>().ToList();
        var leader = known.Distinct().ToList() is [var id] ? stores.Find(store => store.MemberId == id && !store.IsWitness) : null;
        return leader?.Find(partition) is { IsLeader: true } replica && (await replica.ReadAsync()).IsConfirmed
            ? null
            : $"the replicas of partition {partition} follow [{string.Join(", ", known.Select(static member => $"{member:x}"))}]";
    });

    /// <summary>Waits for a member's replica of a partition. A partition serves as soon as a majority of its replicas exists.</summary>
    public async Task<PartitionReplica> ReplicaAsync(string name, uint partition)
    {
        PartitionReplica? replica = null;
        await Eventually.Holds(() => (replica = _nodes[name].Foundation.Store.Find(partition)) is not null);
        return replica!;
    }

    public async Task StopAsync(string name)
    {
        _channels[name].Dispose();
        await _nodes[name].DisposeAsync();
        _channels.Remove(name);
        _nodes.Remove(name);
    }

    public string GetDataDirectory(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>The data of a member that is stopped are gone.</summary>
    public void LoseData(string name) => Directory.Delete(GetDataDirectory(name), recursive: true);

    public async ValueTask DisposeAsync()
    {
        foreach (var channel in _channels.Values)
        {
            channel.Dispose();
        }

        await Task.WhenAll(_nodes.Values.Select(static node => node.StopAsync(handsOver: false).AsTask()));
        await (_realTime?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Delete(recursive: true);
    }
}
