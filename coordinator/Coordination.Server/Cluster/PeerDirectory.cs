using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Members;
using Coordination.Server.Elastic;
using Coordination.Server.Incarnations;
using Coordination.Transport;

namespace Coordination.Server.Cluster;

/// <summary>
/// Connects this member to all others, and follows their changes: new members, changed URLs, removed members. Also notices when this member
/// itself was removed. Runs from its creation until it is disposed.
/// </summary>
internal sealed class PeerDirectory : IAsyncDisposable
{
    /// <summary>The interval of checks while the group still has a removed member.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan LocationInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The time after which a removed member stops although no other member has confirmed that the group does not need it.
    /// </summary>
    private static readonly TimeSpan DepartureMax = TimeSpan.FromSeconds(10);

    private readonly PeerNetwork _network;
    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly MemberLocations? _locations;
    private readonly NewerAddresses _newer;
    private readonly TimeProvider _time;
    private readonly SecondClusterMark _mark;
    private readonly BackgroundTask _task;
    private long? _departing;

    /// <param name="network">The links to the members.</param>
    /// <param name="home">The replica of partition 0.</param>
    /// <param name="members">The members.</param>
    /// <param name="locations">Addresses that take precedence over the recorded ones; null if only an operator changes addresses.</param>
    /// <param name="time">The clock of pauses.</param>
    /// <param name="mark">Stops this member when it was removed.</param>
    /// <param name="logger">Receives failures.</param>
    public PeerDirectory(
        PeerNetwork network, PartitionReplica home, ClusterMembers members, MemberLocations? locations, TimeProvider time,
        SecondClusterMark mark, ILogger<PeerDirectory> logger)
    {
        _network = network;
        _home = home;
        _members = members;
        _locations = locations;
        _newer = new NewerAddresses(home, members);
        _time = time;
        _mark = mark;
        network.AddressReceived = _newer.Receive;
        network.IsRemoved = member => HasLeft(member.Value);
        network.RemovedFromCluster = OnRemoved;
        _task = BackgroundTask.Start("following the members of the cluster", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var received = _newer.Changed.Next;
        var version = _home.View.Metadata.Version;
        if (MemberRows.IsRemoved(_home.View.Metadata, _members.SelfId))
        {
            await DepartAsync();
        }

        var peers = _newer.KeepAfter(version);
        foreach (var member in _members.All.Where(member => member.Id != _members.SelfId))
        {
            peers.TryAdd(member.Id, member.PeerUrls);
        }

        foreach (var (member, known) in peers.Where(static peer => peer.Value.Count > 0))
        {
            var urls = _locations?.Find(member) is { } located && !known.Contains(located) ? [located] : known;
            await _network.SetAsync(new MemberId(member), [.. urls.Select(static url => new Uri(url))]);
        }

        ulong[] left = [.. _network.GetStatus().Select(static peer => peer.Peer.Value).Except(peers.Keys)];
        var group = _home.GetMembers();
        foreach (var member in left.Where(group.HasLeft))
        {
            await _network.RemoveAsync(new MemberId(member));
        }

        await (left.Length > 0 || _departing is not null ? Task.Delay(Interval, _time, stopping) : WaitAsync(version, received, stopping));
    }

    /// <summary>Waits for newer metadata or a newer address. Locations change and expire without an event, so they are polled.</summary>
    private async Task WaitAsync(long version, Task received, CancellationToken stopping)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var first = await Task.WhenAny(
            _home.Metadata.WaitForChangeAsync(version, waiting.Token), received,
            Task.Delay(_locations is null ? Timeout.InfiniteTimeSpan : LocationInterval, _time, waiting.Token));
        await waiting.CancelAsync();
        await first;
    }

    /// <summary>
    /// Stops this member after the group has lost it. Until then it votes, acknowledges entries and hands over its leadership: in a group
    /// of two, the other member could not do anything without it. Members that have removed it reject its connections, which calls
    /// <see cref="OnRemoved"/>, too.
    /// </summary>
    private async Task DepartAsync()
    {
        _departing ??= _time.GetTimestamp();
        _members.Departure.TrySetResult();
        await _home.LeaveElectionsAsync();
        if (HasLeft(_members.SelfId) || _time.GetElapsedTime(_departing.Value) > DepartureMax)
        {
            OnRemoved();
        }
    }

    /// <summary>Returns whether a member was removed, and the group does not need it any more.</summary>
    private bool HasLeft(ulong member) =>
        MemberRows.IsRemoved(_home.View.Metadata, member) && _home.GetMembers().HasLeft(member);

    private void OnRemoved()
    {
        _members.HasLeft = true;
        if (MemberRows.IsRemoved(_home.View.Metadata, _members.SelfId))
        {
            _mark.SetLeft();
        }
        else
        {
            _mark.SetRemoved();
        }
    }
}
