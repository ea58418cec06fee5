using Coordination.Raft;
using Coordination.Raft.Messages;
using Coordination.Replication.Snapshots;
using Coordination.Storage.Files;
using Coordination.Storage.State;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Space;

/// <summary>
/// Makes room for an incoming snapshot, which otherwise needs the disk space and the memory for two states (ADR 0040). Only the replica's
/// loop uses it.
/// </summary>
internal sealed partial class SnapshotRoom(
    RaftNode node, Applier applier, ReplicaStorage storage, ReplicaMaintenance maintenance, PartitionReplicaOptions options, ILogger logger)
{
    /// <summary>The refused offers before the keys are discarded. Cutting the log, which can be enough, takes two.</summary>
    private const int RefusalsMin = 3;

    /// <summary>The refused offers between two errors in the log. The leader repeats an offer after about a second.</summary>
    private const int RefusalsPerError = 60;

    /// <summary>The time after the last offer at which the replica no longer counts as waiting for one.</summary>
    private static readonly TimeSpan OfferAgeMax = TimeSpan.FromSeconds(15);

    private volatile Refusal? _last;
    private Task _freeing = Task.CompletedTask;

    /// <summary>Gets the missing space; null if no snapshot waits for it. Thread-safe.</summary>
    public DiskShortage? Shortage => Recent?.Shortage;

    private TimeProvider Time => options.Disk!.Time;

    private Refusal? Recent => _last is { } last && Time.GetElapsedTime(last.Timestamp) < OfferAgeMax ? last : null;

    /// <summary>Called when a snapshot fits on the disk.</summary>
    public void OnAccepted() => _last = null;

    /// <summary>Called when a snapshot does not fit. Frees what the replica can do without, or reports that this is not enough.</summary>
    public void OnRefused(InstallSnapshot offer, long totalBytes, long missingBytes)
    {
        var count = (Recent?.Count ?? 0) + 1;
        _last = new Refusal(new DiskShortage(applier.Partition, IsForSnapshot: true, missingBytes), count, Time.GetTimestamp());

        // Another member may need the entries of a witness. It gives up only those that the snapshot would replace anyway.
        if (!options.IsWitness || node.WouldInstall(offer))
        {
            maintenance.ReleaseLog(node, applier);
        }

        if (count < RefusalsMin || !_freeing.IsCompleted)
        {
            return;
        }

        // Only a flush and a rewrite give the space back, so the disk must have room for them.
        var store = storage.Store;
        if (store.HasKeys && missingBytes <= store.SizeBytes && options.Disk!.CanRemoveHistory && node.TryDiscardState(offer))
        {
            LogDiscarding(logger, applier.Partition, (totalBytes >> 20) + 1);
            applier.Unload(storage.OpenUnloadedState());
            store.DiscardKeys();
        }
        else if ((count - RefusalsMin) % RefusalsPerError == 0)
        {
            LogNoRoom(logger, applier.Partition, (totalBytes >> 20) + 1, (missingBytes >> 20) + 1);
        }

        if (!store.HasKeys)
        {
            _freeing = maintenance.RunInBackgroundAsync(() => Free(store)).OrFailAsync(maintenance.Fail);
        }
    }

    /// <summary>Called when the log starts with a snapshot, before its state is loaded. The current store is not valid any more.</summary>
    public void OnInstalling()
    {
        // Otherwise the store keeps its space until the garbage collector finds that its last reader is gone.
        var store = storage.Store;
        var freesDisk = options.Disk is { } disk && (disk.IsScarce || disk.UsableBytes < store.SizeBytes);
        if (freesDisk || options.HasMemoryForTwoStates?.Invoke() == false)
        {
            applier.Unload(storage.OpenUnloadedState());
        }

        if (freesDisk && store.HasKeys)
        {
            store.DiscardKeys();
            Free(store);
        }
    }

    private void Free(IDurableStateStore store)
    {
        try
        {
            store.Defragment();
            options.Disk!.OnFreed();
        }
        catch (IOException failure) when (
            (failure is DiskFullException && !store.Failed.IsCompleted) || !ReferenceEquals(store, storage.Store))
        {
            // The next refused offer tries again, unless a snapshot has replaced the store and its files.
        }
    }

    [LoggerMessage(
        2027, LogLevel.Warning,
        "the disk has no space for a snapshot of {TotalMiB} MiB beside the outdated keys of partition {PartitionId}; deleting these, which"
        + " the other members have. This member forwards requests for them until it has the snapshot")]
    private static partial void LogDiscarding(ILogger logger, uint partitionId, long totalMiB);

    [LoggerMessage(
        2028, LogLevel.Error,
        "partition {PartitionId} cannot catch up: the disk lacks {MissingMiB} MiB for the leader's snapshot of {TotalMiB} MiB. Make the"
        + " disk larger, or delete other files on it; or make the snapshot smaller with coordctl partitions compact and coordctl defrag")]
    private static partial void LogNoRoom(ILogger logger, uint partitionId, long totalMiB, long missingMiB);

    private sealed record Refusal(DiskShortage Shortage, int Count, long Timestamp);
}
