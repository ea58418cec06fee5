using System.Diagnostics;
using System.Security.Cryptography;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Leases;
using Coordination.Replication.Observing;
using Coordination.Replication.Snapshots;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Coordination.Storage.Committing;
using Coordination.Storage.State;
using Coordination.Storage.Wal;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>Creates replicas from the log and the stores of a host.</summary>
internal sealed class ReplicaFactory(
    PartitionHostOptions host, IStoreDirectories stores, string states, GroupCommitter committer, IWatchEventEncoder encoder,
    ILogger logger, TimeProvider time)
{
    /// <summary>Gets the callback for failed replicas.</summary>
    public required Action<HostedPartition, Exception> Failed { get; init; }

    /// <summary>Gets the receiver of the replicas' reports.</summary>
    public required HostActivity Activity { get; init; }

    /// <summary>Opens or creates the store of a replica, and creates the replica without starting it.</summary>
    /// <exception cref="IOException">The store cannot be opened, or is damaged.</exception>
    public HostedPartition Open(PartitionId partition, RecoveredPartition recovered)
    {
        var began = Stopwatch.GetTimestamp();
        var storage = ReplicaStorage.Open(stores, states, partition, recovered.Snapshot.Index, committer);

        // Every partition except the first one receives its keys from an existing partition before it serves.
        storage.BegunAs = partition.Value == 0 ? PartitionPhase.Serving : PartitionPhase.Receiving;
        try
        {
            return Open(storage, recovered, began);
        }
        catch
        {
            storage.Dispose();
            throw;
        }
    }

    private HostedPartition Open(ReplicaStorage storage, RecoveredPartition recovered, long began)
    {
        var state = storage.OpenState(host.Replica.MemoryShare?.Invoke() ?? host.Replica.CachedValueBytes);
        var hosted = Open(storage, state, recovered);
        var last = recovered.Entries.Count > 0 ? recovered.Entries[^1].Index.Value : recovered.Snapshot.Index.Value;
        ReplicaLog.Opened(
            logger, storage.Partition.Value, state.View.Revision, state.View.KeyCount, state.AppliedIndex, last,
            (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        if (!storage.Store.HasKeys)
        {
            ReplicaLog.OpenedWithoutKeys(logger, storage.Partition.Value);
        }

        return hosted;
    }

    private HostedPartition Open(ReplicaStorage storage, PartitionState state, RecoveredPartition recovered)
    {
        var options = host.Replica;
        var node = new RaftNode(OptionsOf(storage.Partition, options), new RestoredState
        {
            HardState = recovered.HardState,
            Snapshot = recovered.Snapshot,
            Entries = recovered.Entries,
            Applied = new LogIndex(state.AppliedIndex),
            NeedsSnapshot = !storage.Store.HasKeys,
        });

        // The hub must not keep the first state, or its memory and its files would outlast a snapshot.
        Applier? applier = null;
        var firstView = state.View;
        StoreView ViewOf() => applier?.View ?? firstView!;
        var watches = new WatchHub(ViewOf, encoder, host.Watches, time, logger);
        var leases = new LeaseTimers(time, options.TickInterval * options.ElectionTimeoutTicks) { Listening = host.Listening };
        applier = new Applier(state, leases, watches, options, logger)
        {
            Partition = storage.Partition.Value,
            DataDirectory = host.DataDirectory,
            Observation = Observe(storage.Partition, node, state),
        };
        firstView = null;
        var loop = new ReplicaLoop(node, applier, storage, host.Network, options, logger);
        var replica = new PartitionReplica(loop, applier.MetadataChanges, host.Network, options, time, logger);
        var hosted = new HostedPartition(storage, loop, replica);
        loop.Activity = new ReplicaActivity(Activity, hosted);
        _ = ReportAsync(hosted, loop.Failed);
        _ = ReportAsync(hosted, watches.Failed);
        _ = ReportAsync(hosted, storage.Store);
        storage.Opened = store => _ = ReportAsync(hosted, store);
        return hosted;
    }

    private ReplicaObservation? Observe(PartitionId partition, RaftNode node, PartitionState state)
    {
        if (host.CreateObserver?.Invoke(partition.Value) is not { } observer)
        {
            return null;
        }

        var (status, isMember) = (node.GetStatus(), node.Membership.IsMember(node.Id));
        var observation = new ReplicaObservation(observer, node.Id, isMember ? (status.LastIndex, status.LastTerm) : null);
        if (isMember && state.AppliedIndex >= status.LastIndex.Value)
        {
            observation.Begin(state.View);
        }

        return observation;
    }

    private async Task ReportAsync(HostedPartition hosted, Task<Exception> failed) => Failed(hosted, await failed.ConfigureAwait(false));

    /// <summary>Reports a failure of a store, unless a snapshot has replaced it: its files are deleted then.</summary>
    private async Task ReportAsync(HostedPartition hosted, IDurableStateStore store)
    {
        var failure = await store.Failed.ConfigureAwait(false);
        if (ReferenceEquals(store, hosted.Storage.Store))
        {
            Failed(hosted, failure);
        }
    }

    private RaftOptions OptionsOf(PartitionId partition, PartitionReplicaOptions options)
    {
        Span<byte> random = stackalloc byte[2 * sizeof(ulong)];
        RandomNumberGenerator.Fill(random);
        return new RaftOptions
        {
            Id = new ReplicaId(host.MemberId),
            Incarnation = BitConverter.ToUInt64(random),
            Seed = BitConverter.ToUInt64(random[sizeof(ulong)..]),
            ElectionTimeoutTicks = options.ElectionTimeoutTicks,
            QuiesceAfterTicks = partition.Value == 0 ? 0 : options.QuiesceAfterTicks,
            MaxPendingReads = options.PendingReadsMax,
            MaxUncommittedBytes = options.UncommittedBytesMax,
        };
    }
}
