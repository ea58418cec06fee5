using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// Moves entries to disk when they leave a leader's memory, although the receiver of a snapshot still needs them. So a member catches up
/// if its link is faster than the writes. Any failure only costs the member another snapshot. Only the replica's loop uses it.
/// </summary>
/// <param name="partition">The partition, for the log.</param>
/// <param name="createFile">Creates a temporary file.</param>
/// <param name="run">Runs blocking work, and causes a pass after it.</param>
/// <param name="options">The replica's options.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class Backlogs(
    uint partition, Func<Stream> createFile, Func<Action, Task> run, PartitionReplicaOptions options, ILogger logger)
{
    /// <summary>The limit for a member that is slower than the writes, and so never catches up.</summary>
    private const long BytesMax = 4L << 30;

    private readonly Dictionary<ReplicaId, Backlog> _backlogs = [];
    private long _tick;

    public bool IsEmpty => _backlogs.Count == 0;

    public void OnTick() => _tick++;

    /// <summary>Called before every cut of the log, with the index after which each member needs entries.</summary>
    public void BeforeCut(RaftNode node, LogIndex target, Dictionary<ReplicaId, LogIndex> needs)
    {
        var logBase = node.GetStatus().SnapshotIndex;
        foreach (var (peer, backlog) in _backlogs)
        {
            if (backlog.Term != node.Term || !needs.TryGetValue(peer, out var need) || need >= logBase)
            {
                Remove(node, peer);
            }
        }

        foreach (var (peer, need) in needs)
        {
            if (need >= logBase && need < target)
            {
                _backlogs[peer] = new Backlog(node, need, new BacklogFile(createFile), run, options);
            }

            _backlogs.GetValueOrDefault(peer)?.Extend(target);
        }
    }

    /// <summary>Called when the core wants a snapshot for a member. Returns whether the member gets its backlog instead.</summary>
    public bool TryStart(RaftNode node, ReplicaId peer)
    {
        if (_backlogs.TryGetValue(peer, out var backlog)
            && !(backlog.Term == node.Term && backlog.TryStart(FindPeer(node, peer).Next, _tick)))
        {
            Remove(node, peer);
        }

        return _backlogs.ContainsKey(peer);
    }

    public void OnReceived(Message message)
    {
        if (message is AppendRejected rejected && _backlogs.TryGetValue(message.From, out var backlog) && backlog.Term == message.Term)
        {
            backlog.OnRejected(rejected.PreviousIndex);
        }
    }

    /// <summary>Called in each pass, after the core has received its messages.</summary>
    public void Advance(RaftNode node, Action<Message> send)
    {
        foreach (var (id, backlog) in _backlogs)
        {
            var peer = FindPeer(node, id);
            if (backlog.Term != node.Term || peer.Id != id || peer.Match >= backlog.Last)
            {
                Remove(node, id);
            }
            else if ((Fits(backlog) ? backlog.Advance(peer, _tick, send) : "they take too much of the disk") is { } reason)
            {
                LogDropped(logger, partition, backlog.Bytes >> 20, id.Value, reason);
                Remove(node, id);
            }
        }
    }

    /// <summary>Called when the replica stops.</summary>
    public void Close()
    {
        foreach (var backlog in _backlogs.Values)
        {
            backlog.Close();
        }

        _backlogs.Clear();
    }

    private static PeerStatus FindPeer(RaftNode node, ReplicaId id) => node.GetStatus().Peers.FirstOrDefault(peer => peer.Id == id);

    /// <summary>A backlog leaves twice its size to clients.</summary>
    private bool Fits(Backlog backlog) => backlog.Bytes <= Math.Min(BytesMax, options.Disk?.UsableBytes / 2 ?? BytesMax);

    private void Remove(RaftNode node, ReplicaId peer)
    {
        _backlogs.Remove(peer, out var backlog);
        backlog!.Close();
        if (backlog.IsSending && backlog.Term == node.Term)
        {
            // The core ignores this if the member has reached the log.
            node.SnapshotFailed(peer);
        }
    }

    [LoggerMessage(
        2060, LogLevel.Warning,
        "partition {Partition}: dropped the {MiB} MiB of entries that member {Member:x16} needs after its snapshot ({Reason}); it gets"
        + " another snapshot")]
    private static partial void LogDropped(ILogger logger, uint partition, long miB, ulong member, string reason);
}
