using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Creates the replicas that the map assigns to this member, and deletes all others. It acts only on a linearizable read of the map: with
/// an outdated copy it could delete a replica that is needed, or create one again empty. Every member has a replica of partition 0 as long
/// as it runs. Thread-safe.
/// </summary>
/// <remarks>
/// A replica is deleted only when its group continues without this member, and after the map has recorded the last term in which it may
/// have voted. The partition is not assigned to this member again before the map says that the replica is deleted: the leader would count
/// entries as stored here that are gone.
/// </remarks>
internal sealed partial class ReplicaLifecycle(
    PartitionHost host, PartitionMapEditor editor, TimeProvider time, ILogger<ReplicaLifecycle> logger) : IAsyncDisposable
{
    private static readonly TimeSpan CampaignPause = TimeSpan.FromMilliseconds(20);

    /// <summary>After so many attempts the group is left to its election timeouts: a majority is not there.</summary>
    private const int CampaignsMax = 20;

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private readonly HashSet<uint> _requested = [];
    private Task _latest = Task.CompletedTask;
    private bool _isWaiting;

    /// <summary>Returns whether the replica of a partition is not as a map says.</summary>
    public bool IsOutdated(uint partition, PartitionMap map) => map.Find(partition) is { } entry
        ? IsMissing(entry) || IsToLeave(entry)
        : host.Find(partition) is not null && IsDropped(partition, map);

    /// <summary>
    /// Creates or deletes the replica of a partition, if the map says so. Calls that arrive while others are carried out are carried out
    /// together. Every step can be repeated.
    /// </summary>
    /// <exception cref="RefusedException">The map could not be read or changed. Call again.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="OperationCanceledException">The node stops.</exception>
    public Task FollowMapAsync(uint partition)
    {
        lock (_gate)
        {
            _requested.Add(partition);

            // A task that is complete has failed before it took the requests.
            if (!_isWaiting || _latest.IsCompleted)
            {
                _isWaiting = true;
                _latest = RunAfterAsync(_latest);
            }

            return _latest;
        }
    }

    /// <summary>Waits for the step in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _latest.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private async Task RunAfterAsync(Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        uint[] partitions;
        lock (_gate)
        {
            partitions = [.. _requested];
            _requested.Clear();
            _isWaiting = false;
        }

        _stopping.Token.ThrowIfCancellationRequested();
        await FollowMapAsync(partitions).ConfigureAwait(false);
    }

    private async Task FollowMapAsync(uint[] partitions)
    {
        // In this order: the map is newer than every replica looked at, so that one which it does not have was dropped.
        uint[] hosted = [.. partitions.Where(partition => host.Find(partition) is not null)];
        var map = await editor.ReadAsync().WaitAsync(_stopping.Token).ConfigureAwait(false);
        var entries = partitions.Select(map.Find).OfType<PartitionEntry>().ToList();
        var missing = entries.Where(IsMissing).ToList();
        await CreateAsync([.. missing.Where(static entry => !entry.HasChanged)]).ConfigureAwait(false);
        foreach (var entry in missing.Where(static entry => entry.HasChanged))
        {
            _stopping.Token.ThrowIfCancellationRequested();
            await host.JoinAsync(entry.Id, entry.Former?.GetValueOrDefault(host.MemberId) ?? 0).ConfigureAwait(false);
            LogBegun(entry.Id);
        }

        foreach (var partition in hosted.Where(partition => IsDropped(partition, map)))
        {
            _stopping.Token.ThrowIfCancellationRequested();
            await host.DropAsync(partition).ConfigureAwait(false);
            LogDropped(partition);
        }

        foreach (var entry in entries.Where(IsToLeave))
        {
            _stopping.Token.ThrowIfCancellationRequested();
            await LeaveAsync(entry).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns whether the replica of a partition is to be deleted. The last replica of a lost partition stays until <see
    /// cref="PartitionRepair"/> has its keys.
    /// </summary>
    private bool IsDropped(uint partition, PartitionMap map) =>
        map.Find(partition) is null && map.FindRepairOf(partition)?.Repair?.Member != host.MemberId;

    private bool IsMissing(PartitionEntry entry) =>
        entry.Stage != PartitionStage.Retired && entry.Voters.Contains(host.MemberId) && host.Find(entry.Id) is null;

    private bool IsToLeave(PartitionEntry entry) =>
        entry.Id != 0 && !entry.IsHeldBy(host.MemberId) && (entry.HasLeft(host.MemberId) || host.Find(entry.Id) is not null);

    /// <summary>Creates replicas of new partitions.</summary>
    private async Task CreateAsync(IReadOnlyList<PartitionEntry> entries)
    {
        if (entries.Count == 0)
        {
            return;
        }

        var created = await host.CreateAsync([.. entries.Select(static entry =>
            new NewReplica(entry.Id, [.. entry.Voters.Order()], entry.Witness is { } witness ? [witness] : []))]).ConfigureAwait(false);
        foreach (var entry in entries)
        {
            LogBegun(entry.Id);
        }

        await CampaignAsync([.. created.Where((_, i) => entries[i].Replicas[0] == host.MemberId)]).ConfigureAwait(false);
    }

    /// <summary>
    /// Starts elections in new partitions without waiting for an election timeout. The preferred leader becomes a candidate immediately,
    /// and again while the other members create their replicas.
    /// </summary>
    private async Task CampaignAsync(List<PartitionReplica> replicas)
    {
        for (var i = 0; i < CampaignsMax && replicas.Count > 0; i++)
        {
            replicas.ForEach(static replica => replica.Campaign());
            await Task.Delay(CampaignPause, time, _stopping.Token).ConfigureAwait(false);
            replicas.RemoveAll(static replica => replica.GetStatus().Leader != 0);
        }
    }

    /// <summary>Deletes the replica of a partition whose group continues without it. Every step can be repeated.</summary>
    private async Task LeaveAsync(PartitionEntry entry)
    {
        var self = host.MemberId;
        if (!entry.HasLeft(self) && !await editor.ReplaceAsync(
            entry.Id, current => current.IsHeldBy(self) ? null : current.WithLeft(self)).ConfigureAwait(false))
        {
            // It is to stay after all, or the whole partition goes: the next call sees.
            return;
        }

        if (await host.RetireAsync(entry.Id).ConfigureAwait(false) is { } term)
        {
            await editor.ReplaceAsync(entry.Id, current => current.WithFormer(self, term)).ConfigureAwait(false);
            await host.DropAsync(entry.Id).ConfigureAwait(false);
            LogLeft(entry.Id);
        }

        await editor.ReplaceAsync(entry.Id, current => current.HasLeft(self) ? current.WithDeleted(self) : null).ConfigureAwait(false);
    }

    [LoggerMessage(3036, LogLevel.Information, "partition {Partition}: this member has a replica from now on")]
    private partial void LogBegun(uint partition);

    [LoggerMessage(3037, LogLevel.Information, "partition {Partition}: it was dropped, and so is the replica of this member")]
    private partial void LogDropped(uint partition);

    [LoggerMessage(3042, LogLevel.Information, "partition {Partition}: other members have it from now on, and the replica here is deleted")]
    private partial void LogLeft(uint partition);
}
