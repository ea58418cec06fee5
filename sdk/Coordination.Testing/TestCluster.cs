using Coordination.Server;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace Coordination.Testing;

/// <summary>
/// A coordinator for tests: one member or a cluster, inside the test's process, on the loopback interface and with temporary data. Leases,
/// locks, leaders and members can be lost on purpose. Thread-safe.
/// </summary>
/// <example><code>
/// await using var cluster = await TestCluster.StartAsync();
/// await using LockHandle handle = await new DistributedMutex(cluster.Client.Root, "locks/report").AcquireAsync();
/// await cluster.ExpireHolderAsync("locks/report");
/// </code></example>
public sealed class TestCluster : IAsyncDisposable
{
    private const int MembersMax = 7;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("coordination-test-");
    private readonly CoordinatorNode?[] _nodes;
    private readonly List<Uri> _peerUrls;
    private readonly ILoggerFactory? _loggers;
    private readonly LeaseTime _leaseTime;

    private TestCluster(int members, ILoggerFactory? loggers)
    {
        _nodes = new CoordinatorNode?[members];
        _loggers = loggers;
        var urls = FreePorts.Find(2 * members);
        Endpoints = urls[..members];
        _peerUrls = urls[members..];
        Client = new CoordinationClient(Endpoints.Select(static endpoint => endpoint.ToString()));
        _leaseTime = new LeaseTime(Client);
    }

    /// <summary>Gets the client URLs of the members. They stay the same when members restart.</summary>
    public IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>Gets the client URLs of the members, separated by commas, for the configuration of the application under test.</summary>
    public string ConnectionString => string.Join(',', Endpoints);

    /// <summary>Gets a client of the cluster.</summary>
    public CoordinationClient Client { get; }

    private bool HasMajority => _nodes.Count(static node => node is not null) > _nodes.Length / 2;

    /// <summary>Starts a cluster. When the task completes, all members serve clients.</summary>
    /// <param name="members">The number of members. Three are enough for tests of failures.</param>
    /// <param name="loggers">The factory of the members' loggers; null to log nothing.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="members"/> is not between 1 and 7.</exception>
    public static async Task<TestCluster> StartAsync(
        int members = 1, ILoggerFactory? loggers = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(members, MembersMax);
        var cluster = new TestCluster(members, loggers);
        try
        {
            await Task.WhenAll(Enumerable.Range(0, members).Select(member => cluster.StartMemberAsync(member, cancellationToken)))
                .ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Ends the lease of a key, as if its process had crashed and the time to live had passed. All keys with that lease are deleted. A
    /// lock holder, leader or job notices that through a watch. Other sessions notice it at their next renewal, after a third of the time
    /// to live, or at <see cref="AdvanceLeasesAsync"/>.
    /// </summary>
    /// <param name="key">The key, such as <c>services/orders/ID</c> of a registered instance.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="InvalidOperationException">The key does not exist, or has no lease.</exception>
    public async Task ExpireKeyAsync(Key key, CancellationToken cancellationToken = default)
    {
        var found = await Client.KeyValues.GetAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false);
        await ExpireAsync(found.KeyValue, key, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Takes a lock from its holder, or the leadership of an election from its leader, by ending its lease, as
    /// <see cref="ExpireKeyAsync"/> does. The next process in the queue acquires it.
    /// </summary>
    /// <param name="name">The name of the lock or election, such as <c>locks/report</c> or <c>elections/cleanup</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="InvalidOperationException">No process holds it.</exception>
    public async Task ExpireHolderAsync(Key name, CancellationToken cancellationToken = default)
    {
        var holders = await Client.KeyValues.GetRangeAsync(
            KeyRange.Prefix(name.Append("/")), new RangeOptions { SortBy = SortBy.CreateRevision, Limit = 1 }, cancellationToken)
            .ConfigureAwait(false);
        await ExpireAsync(holders.KeyValues.Count > 0 ? holders.KeyValues[0] : null, name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Lets time pass for leases, without waiting. Sessions in this process stay renewed, and those whose lease has ended are lost. All
    /// other leases lose the time, and expire if it is all that they had; this includes sessions of other processes. While the majority of
    /// the members is stopped, sessions are not renewed and can be lost, and no lease expires.
    /// </summary>
    /// <remarks>Clocks and timers do not change, so timeouts, delays of messages and schedules of jobs take their real time.</remarks>
    /// <param name="time">The time that passes.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is not above zero.</exception>
    public async Task AdvanceLeasesAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(time, TimeSpan.Zero);
        while (HasMajority)
        {
            if (_nodes[await FindLeaderAsync(cancellationToken).ConfigureAwait(false)] is { } leader
                && await _leaseTime.TrySkipAsync(leader, time, cancellationToken).ConfigureAwait(false))
            {
                return;
            }
        }

        _leaseTime.SkipOutage(time);
    }

    /// <summary>Returns the member that leads the cluster, as its index in <see cref="Endpoints"/>. Waits until one does.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<int> FindLeaderAsync(CancellationToken cancellationToken = default)
    {
        // A linearizable read succeeds only after the cluster has elected a leader.
        while (true)
        {
            await Client.KeyValues.GetAsync("leader", cancellationToken: cancellationToken).ConfigureAwait(false);
            for (var member = 0; member < _nodes.Length; member++)
            {
                if (_nodes[member] is { } node && await IsLeaderAsync(node, cancellationToken).ConfigureAwait(false))
                {
                    return member;
                }
            }
        }
    }

    /// <summary>
    /// Stops a member. Its data stays for <see cref="StartMemberAsync"/>. Without a majority, the cluster does not answer requests, and the
    /// client throws an <see cref="UnavailableException"/> after its timeout.
    /// </summary>
    /// <param name="member">The index of the member in <see cref="Endpoints"/>.</param>
    public async Task StopMemberAsync(int member)
    {
        if (Interlocked.Exchange(ref _nodes[member], null) is { } node)
        {
            await node.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Starts a member that was stopped.</summary>
    /// <param name="member">The index of the member in <see cref="Endpoints"/>.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeStartException">The member is running.</exception>
    public async Task StartMemberAsync(int member, CancellationToken cancellationToken = default)
    {
        _nodes[member] = await CoordinatorNode.StartEmbeddedAsync(options => Configure(options, member), _loggers, cancellationToken)
            .ConfigureAwait(false);
        _leaseTime.EndOutage();
    }

    /// <summary>Stops all members and deletes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        _leaseTime.Dispose();
        await Client.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(Enumerable.Range(0, _nodes.Length).Select(StopMemberAsync)).ConfigureAwait(false);
        if (_folder.Exists)
        {
            _folder.Delete(recursive: true);
        }
    }

    private static string NameOf(int member) => $"member-{member}";

    private static async Task<bool> IsLeaderAsync(CoordinatorNode node, CancellationToken cancellationToken)
    {
        using var channel = GrpcChannel.ForAddress(node.ClientUrl);
        var status = await new Etcd.Maintenance.MaintenanceClient(channel)
            .StatusAsync(new Etcd.StatusRequest(), cancellationToken: cancellationToken).ConfigureAwait(false);
        return status.Leader == node.MemberId;
    }

    private async Task ExpireAsync(KeyValue? owner, Key name, CancellationToken cancellationToken)
    {
        if (owner is null || owner.Lease == LeaseId.None)
        {
            throw new InvalidOperationException($"No process holds {name}: there is no key with a lease.");
        }

        await Client.Leases.RevokeAsync(owner.Lease, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The data is not synced to the disk: a test does not outlive its machine.</summary>
    private NodeOptions Configure(NodeOptions options, int member) => options with
    {
        Name = NameOf(member),
        DataDirectory = Path.Combine(_folder.FullName, NameOf(member)),
        ListenClientUrls = [Endpoints[member]],
        AdvertiseClientUrls = [Endpoints[member]],
        ListenPeerUrls = [_peerUrls[member]],
        InitialAdvertisePeerUrls = [_peerUrls[member]],
        InitialCluster = Enumerable.Range(0, _peerUrls.Count)
            .ToDictionary(NameOf, IReadOnlyList<Uri> (index) => [_peerUrls[index]]),
        UnsafeNoFsync = true,
    };
}
