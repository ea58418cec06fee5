using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;
using Coordination.Raft.Roles;
using Coordination.Replication.Network;
using Coordination.Replication.Space;
using Coordination.Storage.Files;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// The outgoing and incoming snapshots of a replica. Copies and transfers run outside the loop. Everything that uses the core or the state
/// machine runs on the loop, through <see cref="Call"/>.
/// </summary>
internal sealed class ReplicaSnapshots(
    RaftNode node, Applier applier, ReplicaStorage storage, ReplicaMaintenance maintenance, IReplicaNetwork? network,
    PartitionReplicaOptions options, ILogger logger)
{
    private readonly Dictionary<ReplicaId, string> _copies = [];
    private readonly Dictionary<ReplicaId, (Term Term, CancellationTokenSource Ending)> _transfers = [];
    private readonly SnapshotRoom _room = new(node, applier, storage, maintenance, options, logger);
    private (LogIndex Index, string Directory)? _arrived;
    private (LogIndex Index, long Sequence)? _staged;

    /// <summary>Runs an action in the loop's next pass.</summary>
    public required Action<Action> Call { get; init; }

    /// <inheritdoc cref="SnapshotRoom.Shortage"/>
    public DiskShortage? Shortage => _room.Shortage;

    public Backlogs Backlogs => maintenance.Backlogs;

    /// <summary>Returns a new directory for an incoming snapshot. Thread-safe.</summary>
    public string NewDirectory()
    {
        _room.OnAccepted();
        return storage.NewDirectory();
    }

    /// <inheritdoc cref="SnapshotRoom.OnRefused"/>
    public void Refused(InstallSnapshot offer, long totalBytes, long missingBytes)
    {
        // The core is ahead of the store while another snapshot is installed.
        if (_staged is null && _arrived is null)
        {
            _room.OnRefused(offer, totalBytes, missingBytes);
        }
    }

    /// <summary>Starts to create a snapshot for each of these replicas, unless a backlog has the entries that it lacks.</summary>
    public void Make(IReadOnlyList<ReplicaId> peers)
    {
        for (var i = 0; i < peers.Count; i++)
        {
            if (!Backlogs.TryStart(node, peers[i]))
            {
                _ = MakeAsync(peers[i]).OrFailAsync(maintenance.Fail);
            }
        }
    }

    /// <summary>Creates a snapshot for a follower.</summary>
    private async Task MakeAsync(ReplicaId peer)
    {
        var directory = storage.NewDirectory();
        var (isWitness, term) = (node.Membership.IsWitness(peer), node.Term);
        maintenance.Retention.Retain(peer, new LogIndex(applier.State.AppliedIndex));
        try
        {
            var index = await maintenance.CopyInBackgroundAsync(
                () => isWitness ? storage.CopyMetadata(directory) : storage.Copy(directory)).ConfigureAwait(false);
            Call(() => Offer(peer, new LogIndex(index), directory));
        }
        catch (Exception failure) when (failure is IOException or InvalidOperationException)
        {
            ReplicaLog.SnapshotNotMade(logger, failure, storage.Partition.Value, peer.Value);
            storage.Discard(directory);
            if (failure is DiskFullException && options.Disk is { } disk)
            {
                await disk.DelayRetryAsync().ConfigureAwait(false);
            }

            Call(() =>
            {
                // A later term can have its own snapshot in progress.
                if (node.Term == term)
                {
                    node.SnapshotFailed(peer);
                }
            });
        }
    }

    /// <summary>Sends the snapshot that the core has released for a follower.</summary>
    public async Task DeliverAsync(InstallSnapshot message)
    {
        if (!_copies.Remove(message.To, out var directory))
        {
            // The copy was deleted in an earlier pass. The core requests a new one.
            node.SnapshotFailed(message.To);
            return;
        }

        // Two transfers to one member would end each other there.
        EndTransfer(message.To);
        var ending = new CancellationTokenSource();
        _transfers[message.To] = (message.Term, ending);
        var isDelivered = await network!.SendSnapshotAsync(storage.Partition, message, directory, ending.Token).ConfigureAwait(false);
        storage.Discard(directory);
        Call(() =>
        {
            // The core would take the result of an ended transfer for that of the next one.
            if (ending.IsCancellationRequested)
            {
                return;
            }

            _transfers.Remove(message.To);
            if (isDelivered)
            {
                node.SnapshotDelivered(message.To, message.Snapshot.Index);
            }
            else
            {
                node.SnapshotFailed(message.To);
            }
        });
    }

    /// <summary>Called when a snapshot has arrived completely in a directory of <see cref="NewDirectory"/>.</summary>
    public void Arrived(InstallSnapshot message, string directory)
    {
        if (_staged is not null || _arrived is not null)
        {
            // Only one snapshot is installed at a time. The leader will retry.
            storage.Discard(directory);
            return;
        }

        _arrived = (message.Snapshot.Index, directory);
        node.Step(message);
    }

    /// <summary>Moves the snapshot to its final directory before the log starts with it.</summary>
    public void Stage(PersistRequest request)
    {
        if (request.Snapshot is not { } snapshot)
        {
            return;
        }

        Invariant.Check(_arrived?.Index == snapshot.Index, $"The core installs the snapshot at {snapshot.Index}, which was not received.");
        storage.Stage(_arrived!.Value.Directory, snapshot.Index);
        _staged = (snapshot.Index, request.Sequence);
        _arrived = null;
    }

    /// <summary>Ends transfers and deletes snapshots that are not needed.</summary>
    public void AfterPass()
    {
        foreach (var (peer, transfer) in _transfers)
        {
            if (node.Role != ReplicaRole.Leader || node.Term != transfer.Term || !node.Membership.IsMember(peer))
            {
                EndTransfer(peer);
            }
        }

        if (_arrived is { } arrived)
        {
            _arrived = null;
            storage.Discard(arrived.Directory);
        }

        foreach (var directory in _copies.Values)
        {
            storage.Discard(directory);
        }

        _copies.Clear();
    }

    /// <summary>Called when a request to the log is durable. Installs the state of the snapshot with which the log now starts.</summary>
    /// <returns>The snapshot's index, if one was installed.</returns>
    public LogIndex? Persisted(long sequence)
    {
        if (_staged is not { } staged || staged.Sequence > sequence)
        {
            return null;
        }

        _staged = null;
        _room.OnInstalling();
        storage.Install(staged.Index);
        options.Disk?.OnFreed();
        applier.Replace(storage.OpenState(options.MemoryShare?.Invoke() ?? options.CachedValueBytes));
        ReplicaLog.SnapshotInstalled(logger, storage.Partition.Value, staged.Index.Value, applier.View.Revision);
        return staged.Index;
    }

    /// <summary>
    /// Describes a copy. Null if its members are unknown, because the log was cut beyond the copy's index or the copy is older than the
    /// entry that added this replica.
    /// </summary>
    internal static SnapshotMetadata? Describe(RaftNode node, LogIndex index)
    {
        if (index < node.GetStatus().SnapshotIndex)
        {
            return null;
        }

        var snapshot = node.DescribeSnapshot(index);
        return snapshot.Membership.Members.Count > 0 ? snapshot : null;
    }

    private void EndTransfer(ReplicaId peer)
    {
        if (_transfers.Remove(peer, out var transfer))
        {
            _ = transfer.Ending.CancelAsync();
        }
    }

    private void Offer(ReplicaId peer, LogIndex index, string directory)
    {
        if (node.Role != ReplicaRole.Leader || Describe(node, index) is not { } snapshot)
        {
            storage.Discard(directory);
            node.SnapshotFailed(peer);
            return;
        }

        maintenance.Retention.Retain(peer, index);
        _copies[peer] = directory;
        node.SendSnapshot(peer, snapshot);
    }
}
