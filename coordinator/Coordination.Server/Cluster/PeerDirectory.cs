using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Members;
using Coordination.Server.Elastic;
using Coordination.Transport;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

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
    private readonly TimeProvider _time;
    private readonly TaskCompletionSource<Exception> _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BackgroundTask _task;
    private long? _departing;

    /// <param name="network">The links to the members.</param>
    /// <param name="home">The replica of partition 0.</param>
    /// <param name="members">The members.</param>
    /// <param name="locations">Addresses that take precedence over the recorded ones; null if only an operator changes addresses.</param>
    /// <param name="time">The clock of pauses.</param>
    /// <param name="logger">Receives failures.</param>
    public PeerDirectory(
        PeerNetwork network, PartitionReplica home, ClusterMembers members, MemberLocations? locations, TimeProvider time,
        ILogger<PeerDirectory> logger)
    {
        _network = network;
        _home = home;
        _members = members;
        _locations = locations;
        _time = time;
        network.IsRemoved = member => HasLeft(member.Value);
        network.RemovedFromCluster = OnRemoved;
        _task = BackgroundTask.Start("following the members of the cluster", RunAsync, time, logger);
    }

    /// <summary>Gets a task that completes when this member was removed from the cluster.</summary>
    public Task<Exception> Removed => _removed.Task;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var version = _home.View.Metadata.Version;
        var members = _members.All;
        if (MemberRows.IsRemoved(_home.View.Metadata, _members.SelfId))
        {
            await DepartAsync();
        }

        foreach (var member in members.Where(member => member.Id != _members.SelfId && member.PeerUrls.Count > 0))
        {
            var urls = _locations?.Find(member.Id) is { } located && !member.PeerUrls.Contains(located) ? [located] : member.PeerUrls;
            await _network.SetAsync(new MemberId(member.Id), [.. urls.Select(static url => new Uri(url))]);
        }

        ulong[] left =
        [
            .. _network.GetStatus().Select(static peer => peer.Peer.Value).Where(peer => members.All(member => member.Id != peer)),
        ];
        var group = _home.GetMembers();
        foreach (var member in left.Where(group.HasLeft))
        {
            await _network.RemoveAsync(new MemberId(member));
        }

        if (left.Length > 0 || _departing is not null)
        {
            await Task.Delay(Interval, _time, stopping);
            return;
        }

        await (_locations is null ? _home.Metadata.WaitForChangeAsync(version, stopping) : WaitBrieflyAsync(version, stopping));
    }

    private async Task WaitBrieflyAsync(long version, CancellationToken stopping)
    {
        using var limit = new CancellationTokenSource(LocationInterval, _time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stopping, limit.Token);
        try
        {
            await _home.Metadata.WaitForChangeAsync(version, waiting.Token);
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            // A location can have changed or expired.
        }
    }

    /// <summary>
    /// Stops this member after the group has lost it. Until then it votes, acknowledges entries and hands over its leadership: in a group
    /// of two, the other member could not do anything without it. Members that have removed it reject its connections, which calls
    /// <see cref="OnRemoved"/>, too.
    /// </summary>
    private async Task DepartAsync()
    {
        _departing ??= _time.GetTimestamp();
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
        _removed.TrySetResult(new MemberRemovedException());
    }
}
