using Coordination.Replication.Planning;
using Coordination.Replication.Snapshots;
using Coordination.Storage.Files;

namespace Coordination.Replication.Hosting;

/// <summary>A replica with its storage and loop.</summary>
/// <param name="Storage">The store, and the replica's part of the log.</param>
/// <param name="Loop">The loop that owns the replica.</param>
/// <param name="Replica">The interface for the rest of the node.</param>
internal sealed record HostedPartition(ReplicaStorage Storage, ReplicaLoop Loop, PartitionReplica Replica)
{
    /// <summary>Gets or sets a value that indicates whether the replica is being dropped. Later failures are ignored.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Gets or sets the memory of the state when <see cref="StateMemoryLimit"/> looked last.</summary>
    public long CheckedMemoryBytes { get; set; } = Replica.View.MemoryBytes;

    /// <summary>Gets or sets the tick of <see cref="Health.MemberHealth"/> until which requests go to other members.</summary>
    public long BypassEndTick { get; set; }

    /// <summary>Gets or sets a value that indicates whether the others have continued without it, for lack of disk space.</summary>
    public bool IsLeftBehind { get; set; }

    /// <summary>Gets the pace of its leadership transfers.</summary>
    public TransferPace Transfers { get; } = new();

    /// <summary>Gets or sets its consecutive rounds in which one side of a cut link lacked disk space.</summary>
    public long StrandedRounds { get; set; }

    /// <summary>Closes the store of a stopped replica, after making it durable if <paramref name="flush"/> is true.</summary>
    public void Close(bool flush)
    {
        using (Storage)
        {
            try
            {
                if (flush)
                {
                    Storage.Store.Flush();
                }
            }
            catch (DiskFullException) when (!Storage.Store.Failed.IsCompleted)
            {
                // The next start applies the log again.
            }
        }
    }
}
