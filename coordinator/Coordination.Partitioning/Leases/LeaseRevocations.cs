using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Replication;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Leases;

namespace Coordination.Partitioning.Leases;

/// <summary>
/// Ends revoked leases in every partition that may have keys of them. Partition 0 stores which revocations are left, so a new leader of it
/// continues them. Each lease is ended at least once in every partition, with retries until it succeeds. Each partition has its own
/// batches, so one without a quorum delays no other. Thread-safe.
/// </summary>
internal sealed partial class LeaseRevocations : IAsyncDisposable
{
    private const int BatchMax = 2_000;

    /// <summary>The revocations that a partition must answer before it gets the rest of a batch.</summary>
    private const int ProbesMax = 32;

    /// <summary>How soon a lease that expired is looked for; a client that revokes one does not wait for this.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly ILocalPartition _home;
    private readonly PartitionMaps _maps;
    private readonly PartitionStores _stores;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SemaphoreSlim _wanted = new(0);
    private readonly Dictionary<uint, Task> _batches = [];
    private readonly BackgroundTask _task;

    public LeaseRevocations(
        ILocalPartition home, PartitionMaps maps, PartitionStores stores, TimeProvider time, ILogger<LeaseRevocations> logger)
    {
        _home = home;
        _maps = maps;
        _stores = stores;
        _time = time;
        _logger = logger;
        _task = BackgroundTask.Start("ending leases in all partitions", RunAsync, time, logger);
    }

    /// <summary>Waits until a lease that was revoked has no keys left anywhere.</summary>
    /// <exception cref="RefusedException">That took too long. It will be done; the lease itself is revoked.</exception>
    public async Task AwaitAsync(long lease, TimeSpan patience)
    {
        var began = _time.GetTimestamp();
        while (_maps.Current.WasEverSplit && await IsPendingAsync(lease).ConfigureAwait(false))
        {
            if (_time.GetElapsedTime(began) > patience)
            {
                throw new RefusedException(Refusals.TimedOut);
            }

            _wanted.Release();

            // Thousands of calls can wait for a partition without a leader, so the pause grows.
            await Task.Delay(TimeSpan.FromMilliseconds(5) + (_time.GetElapsedTime(began) / 8), _time).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private Task<bool> IsPendingAsync(long lease) => _home.QueryAsync(state => state.IsRevocationPending(lease));

    private async Task RunAsync(CancellationToken stopping)
    {
        var map = _maps.Current;
        if (!map.WasEverSplit)
        {
            // While there are no other partitions, no lease has keys elsewhere, and the loop need not wake up.
            await _maps.WaitForChangeAsync(map, stopping).ConfigureAwait(false);
            return;
        }

        foreach (var (partition, batch) in _batches.Where(static each => each.Value.IsCompleted).ToList())
        {
            // Reports an unexpected failure.
            _batches.Remove(partition);
            await batch.WaitAsync(stopping).ConfigureAwait(false);
        }

        var changed = _home.Replica.Activity.NextChange;
        if (_home.Replica.IsLeader)
        {
            var partitions = await _home.QueryAsync(static state => state.RevokingPartitions).WaitAsync(stopping).ConfigureAwait(false);
            foreach (var partition in partitions.Where(partition => !_batches.ContainsKey(partition)))
            {
                // Calls that wait for other members when the node stops end later.
                _batches.Add(partition, EndAllAsync(partition));
            }
        }

        if (_batches.Count == 0)
        {
            // Only a write or a new leader can bring work.
            await changed.WaitAsync(stopping).ConfigureAwait(false);
        }

        // However many wait, one round is for all of them.
        await _wanted.WaitAsync(Interval, stopping).ConfigureAwait(false);
        while (await _wanted.WaitAsync(TimeSpan.Zero, stopping).ConfigureAwait(false))
        {
        }
    }

    /// <summary>Sends batches to a partition for as long as they make progress.</summary>
    private async Task EndAllAsync(uint partition)
    {
        try
        {
            while (_home.Replica.IsLeader && await EndBatchAsync(partition).ConfigureAwait(false) is { Count: > 0 } ended)
            {
                FinishedRevocation[] finished = [.. ended.Select(each => new FinishedRevocation(each.Lease, each.Incarnation, partition))];
                await _home.ExecuteAsync(new RevocationsFinishedCommand(finished)).ConfigureAwait(false);
            }
        }
        catch (RefusedException refusal)
        {
            LogPostponed(refusal.Message);
        }
    }

    /// <summary>Returns the revocations that are finished in the partition.</summary>
    private async Task<IReadOnlyList<PendingRevocation>> EndBatchAsync(uint partition)
    {
        var batch = await _home.QueryAsync(state => state.FindPendingRevocations(partition, BatchMax)).ConfigureAwait(false);
        var map = _maps.Current;
        if (map.Find(partition) is not { } entry)
        {
            // It was dropped, and any keys are in the surrounding partition. But while it is replaced because it was lost, its keys must
            // not find a later lease with the same id.
            return map.FindRepairOf(partition) is null ? batch : [];
        }

        var store = _stores.For(entry);
        var results = await Task.WhenAll(batch.Take(ProbesMax).Select(each => EndAsync(store, each))).ConfigureAwait(false);
        if (results.All(static result => result is not null))
        {
            var rest = await Task.WhenAll(batch.Skip(ProbesMax).Select(each => EndAsync(store, each))).ConfigureAwait(false);
            results = [.. results, .. rest];
        }

        PendingRevocation[] ended = [.. batch.Take(results.Length).Where((_, position) => results[position] == ApplyError.None)];
        return ended.Length == 0 || await IsMovingAsync(partition).ConfigureAwait(false) ? [] : ended;
    }

    /// <summary>Returns null if the partition has not answered.</summary>
    private async Task<ApplyError?> EndAsync(IPartitionStore store, PendingRevocation revocation)
    {
        try
        {
            var command = new LeaseEndCommand(revocation.Lease, revocation.Incarnation, revocation.Token);
            return (await store.ApplyAsync(command).ConfigureAwait(false)).Error;
        }
        catch (RefusedException refusal)
        {
            LogPostponed(refusal.Message);
            return null;
        }
    }

    /// <summary>
    /// Returns whether keys and their leases are moving from a partition to another one. The new partition asks partition 0 about each
    /// lease before it serves, and must not find a later lease with the same id, so the id stays reserved until then. Call this after the
    /// lease ended, with a newer map: it then shows every move that has not finished.
    /// </summary>
    private async Task<bool> IsMovingAsync(uint partition)
    {
        await _home.ReadAsync().ConfigureAwait(false);
        var map = _maps.Current;
        return partition != 0
            && map.All.Any(entry => entry.Stage == PartitionStage.Creating && map.ParentOf(entry.Prefix).Id == partition);
    }

    [LoggerMessage(3031, LogLevel.Debug, "leases that were revoked still have keys in other partitions: {Reason}")]
    private partial void LogPostponed(string reason);
}
