using System.Collections.Concurrent;
using Coordination.Raft;
using Coordination.Raft.Messages;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Snapshots;

namespace Coordination.Replication.Network;

/// <summary>The incoming and outgoing messages of a replica. Any thread can add messages; the replica's loop does the rest.</summary>
internal sealed class ReplicaMessages(
    RaftNode node, ReplicaStorage storage, ReplicaSnapshots snapshots, IReplicaNetwork? network, PartitionReplicaOptions options)
{
    /// <summary>The number of messages that can wait for a loop that a stalled disk has blocked.</summary>
    private const int StalledMessagesMax = 4096;

    private readonly ConcurrentQueue<Message> _new = new();
    private ulong _droppedIndex;
    private ulong _missedIndex;

    /// <summary>Gets the callback that stops the replica with a failure.</summary>
    public required Action<Exception> Fail { get; init; }

    public ReplicaFilter Filter { get; } = new(options.IsWitness, options.Scheduler);

    public CongestedLinks Links { get; } = new(node, storage.Partition, network, options);

    /// <summary>Gets the index of an entry that was dropped for lack of disk space; 0 once it was stored.</summary>
    public ulong DroppedIndex => Volatile.Read(ref _droppedIndex);

    /// <summary>Gets the index of a dropped entry that the other members have committed without this one; 0 for none.</summary>
    public ulong MissedIndex => Volatile.Read(ref _missedIndex);

    public bool HasInput => !_new.IsEmpty;

    /// <summary>Adds a message, or returns false if it is dropped. Thread-safe. The caller must wake the loop.</summary>
    public bool TryAdd(Message message, LeaderView published)
    {
        if (!Filter.Admit(message, published) || (Filter.IsStalled && _new.Count >= StalledMessagesMax))
        {
            return false;
        }

        if (HeapTrimmer.Current is { } trimmer && message is AppendRequest append)
        {
            foreach (var entry in append.Entries.Span)
            {
                trimmer.OnAllocating(entry.Data.Length);
            }
        }

        _new.Enqueue(message);
        return true;
    }

    /// <summary>Passes the new messages to the core, except for entries that the log cannot take now. The leader repeats those.</summary>
    public void Take()
    {
        while (_new.TryDequeue(out var message))
        {
            // A replica without its state stores no entries, but must answer them.
            if (node.NeedsSnapshot || (HasSpaceFor(message) && !(message is AppendRequest && storage.Committer.IsFull)))
            {
                node.Step(message);
                Links.OnReceived(message);
                snapshots.Backlogs.OnReceived(message);
            }
        }

        if (!snapshots.Backlogs.IsEmpty)
        {
            snapshots.Backlogs.Advance(node, append => Send([append]));
        }
    }

    public void Send(IReadOnlyList<Message> messages)
    {
        Invariant.Check(messages.Count == 0 || network is not null, "A replica without a network has a message for another one.");
        for (var i = 0; i < messages.Count; i++)
        {
            if (messages[i] is InstallSnapshot install)
            {
                _ = snapshots.DeliverAsync(install).OrFailAsync(Fail);
            }
            else if (Filter.CanSend(messages[i]))
            {
                if (messages[i] is AppendAccepted && !node.Membership.IsVoter(node.Id))
                {
                    options.Disks?.ReportAsLearner(messages[i].To);
                }

                network!.Send(storage.Partition, messages[i]);
            }
        }
    }

    private bool HasSpaceFor(Message message)
    {
        var fits = options.Disk?.CanStore(message, node.IsApplyPaused) != false;
        if (message is AppendRequest { Entries.Span: [var first, ..] } append && (!fits || first.Index.Value <= _droppedIndex))
        {
            // Smaller entries behind a dropped one fit, but the core rejects them. A new leader can replace the dropped one.
            Volatile.Write(ref _droppedIndex, fits ? 0 : first.Index.Value);
            Volatile.Write(ref _missedIndex, append.Commit >= first.Index ? _droppedIndex : 0);
        }

        return fits;
    }

    /// <summary>Drops the messages of a stopped replica.</summary>
    public void Clear() => _new.Clear();
}
