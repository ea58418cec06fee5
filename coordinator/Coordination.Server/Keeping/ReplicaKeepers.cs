using System.Collections.Concurrent;
using Coordination.Partitioning.Maps;
using Coordination.Replication;
using Coordination.Server.Compaction;
using Coordination.Silo.Partitions;

namespace Coordination.Server.Keeping;

/// <summary>
/// Has the <see cref="ReplicaKeeper"/> of each replica of this member, and wakes those that an event concerns. The keepers outlive
/// activations and silos, so a replica never has two. Runs from its creation until it is disposed. Thread-safe.
/// </summary>
internal sealed class ReplicaKeepers : IAsyncDisposable
{
    /// <summary>The interval at which every keeper gets a turn. It limits the harm of a lost event, and calls missing grains.</summary>
    public static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<uint, ReplicaKeeper> _keepers = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private readonly KeeperServices _node;
    private readonly List<BackgroundTask> _tasks = [];
    private readonly PeriodicTimer? _compactionTimer;
    private PartitionMap? _map;
    private ulong _accessChanges;
    private bool _isDisposed;

    public ReplicaKeepers(KeeperServices node)
    {
        _node = node with { Stopping = _stopping.Token };
        node.Host.Activity.Changed = OnReplicaChanged;
        _tasks.Add(BackgroundTask.Start("following the partition map", FollowMapAsync, node.Time, node.Logger));
        _tasks.Add(BackgroundTask.Start("checking all replicas", SweepAsync, node.Time, node.Logger));
        if (node.Data?.Space is { } budget)
        {
            _tasks.Add(BackgroundTask.Start("making space", stopping => RelieveAsync(budget, stopping), node.Time, node.Logger));
            if (AutoCompactor.FindInterval(node.Options.AutoCompaction, node.Time) is { } interval)
            {
                var timer = _compactionTimer = new PeriodicTimer(interval, node.Time);
                _tasks.Add(BackgroundTask.Start("compacting", stopping => CompactAsync(timer, stopping), node.Time, node.Logger));
            }
        }
    }

    /// <summary>Finds the keeper of a partition; null if this member has nothing to do with the partition.</summary>
    public ReplicaKeeper? Find(uint partition) => _keepers.GetValueOrDefault(partition);

    /// <summary>Lets a grain run the keeper of its replica. Returns false if the node stops.</summary>
    public bool TryAttach(uint partition, IReplicaOwner owner) => TryUse(partition, turns => turns.TryAttach(owner));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
        }

        _node.Host.Activity.Changed = null;
        await _stopping.CancelAsync();
        await Task.WhenAll(_tasks.Select(static task => task.DisposeAsync().AsTask()));
        await Task.WhenAll(_keepers.Values.Select(static keeper => keeper.DisposeAsync().AsTask()));
        _compactionTimer?.Dispose();
        _stopping.Dispose();
    }

    private void OnReplicaChanged(uint partition)
    {
        try
        {
            Wake(partition);
        }
        catch (OutOfMemoryException)
        {
            // An exception would end the process. The next sweep wakes the keeper.
        }
    }

    private async Task FollowMapAsync(CancellationToken stopping)
    {
        // The map is read first, so that a later change of the users also ends the wait.
        var map = _node.Maps.Current;
        var accessChanges = _node.Host.Default.View.Access.Status.Changes;
        if (_map is not { } before || accessChanges != _accessChanges)
        {
            WakeAll(map);
        }
        else
        {
            // Any change of the metadata can concern the members.
            Wake(0);
            foreach (var partition in map.FindAffectedSince(before))
            {
                WakeIfConcerned(partition, map);
            }
        }

        (_map, _accessChanges) = (map, accessChanges);
        await _node.Maps.WaitForChangeAsync(map, stopping);
    }

    private async Task SweepAsync(CancellationToken stopping)
    {
        await Task.Delay(SweepInterval, _node.Time, stopping);
        WakeAll(_node.Maps.Current);
    }

    /// <summary>
    /// Lets the replicas that take most of the scarcer resource make space first, until enough is free. This needs a timer, because no
    /// event tells that another program has filled the disk.
    /// </summary>
    private async Task RelieveAsync(SpaceBudget budget, CancellationToken stopping)
    {
        await Task.Delay(budget.Interval, _node.Time, stopping);
        if (!budget.IsShort)
        {
            return;
        }

        var isOfDisk = budget.IsDiskScarcer;
        foreach (var keeper in _keepers.Values.OrderByDescending(keeper => keeper.FindUsedBytes(isOfDisk)).TakeWhile(_ => budget.IsShort))
        {
            await keeper.MakeSpaceAsync().WaitAsync(stopping);
        }
    }

    /// <summary>Uses a fixed rate, so that a slow compaction does not delay the later ones.</summary>
    private async Task CompactAsync(PeriodicTimer timer, CancellationToken stopping)
    {
        await timer.WaitForNextTickAsync(stopping);
        foreach (var keeper in _keepers.Values)
        {
            keeper.OnCompactionDue();
        }
    }

    private void WakeAll(PartitionMap map)
    {
        var hosted = _node.Host.Partitions.Select(static replica => replica.Partition);
        foreach (var partition in map.All.Select(static entry => entry.Id).Union(hosted).Union(_keepers.Keys))
        {
            WakeIfConcerned(partition, map);
        }
    }

    private void WakeIfConcerned(uint partition, PartitionMap map)
    {
        if (_keepers.ContainsKey(partition) || _node.Host.Find(partition) is not null || _node.Lifecycle.IsOutdated(partition, map)
            || (map.Find(partition) is { Stage: PartitionStage.Creating, Repair: { } lost } && lost.Member == _node.Host.MemberId))
        {
            Wake(partition);
        }
    }

    private void Wake(uint partition) => TryUse(partition, static turns => turns.TryWake());

    /// <summary>Calls the keeper of a partition, or a new keeper if the previous one has just ended.</summary>
    private bool TryUse(uint partition, Func<TurnSchedule, bool> tryCall)
    {
        while (FindOrAdd(partition) is { } keeper)
        {
            if (tryCall(keeper.Turns))
            {
                return true;
            }

            _keepers.TryRemove(KeyValuePair.Create(partition, keeper));
        }

        return false;
    }

    /// <returns>Null if the node stops.</returns>
    private ReplicaKeeper? FindOrAdd(uint partition)
    {
        lock (_gate)
        {
            return _isDisposed ? null : Find(partition) ?? (_keepers[partition] = Create(partition));
        }
    }

    private ReplicaKeeper Create(uint partition) =>
        new(partition, _node, ended => _keepers.TryRemove(KeyValuePair.Create(partition, ended)));
}
