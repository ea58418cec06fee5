using Coordination.Raft;
using Coordination.Raft.Identity;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// The entries that a leader's log keeps for members that receive a snapshot. Without them, a member under load might install the snapshot
/// after the following entries were removed, and would need another snapshot each time. Only the replica's loop uses it.
/// </summary>
internal sealed class SnapshotRetention(PartitionReplicaOptions options)
{
    /// <summary>
    /// The time after which a silent member no longer keeps entries. Members do not answer while they load the state of a large snapshot.
    /// </summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ReplicaId, Receiver> _receivers = [];

    /// <summary>Gets or sets the replica's time in ticks.</summary>
    public long Tick { get; set; }

    /// <summary>Keeps the entries after a snapshot for a member. This replaces an earlier snapshot.</summary>
    public void Retain(ReplicaId peer, LogIndex snapshot) => _receivers[peer] = new Receiver(snapshot, Tick);

    /// <summary>Returns the index up to which the log is to be compacted.</summary>
    /// <param name="status">The status of the leader.</param>
    /// <param name="durable">The index up to which the state is on disk.</param>
    /// <param name="kept">The index after which entries are kept for slow followers.</param>
    public LogIndex Limit(RaftStatus status, LogIndex durable, LogIndex kept)
    {
        var target = status.LogBytes > options.LogBytesMax ? durable : LogIndex.Min(durable, kept);
        return status.LogBytes > options.RetainedLogBytesMax ? target : LogIndex.Min(target, Limit(status, durable));
    }

    /// <summary>
    /// Returns the index up to which the log can be compacted, at most the target. Members that have reached the target, were removed or
    /// are silent for long no longer keep entries.
    /// </summary>
    public LogIndex Limit(RaftStatus status, LogIndex target) => FindNeeds(status, target).Values.Aggregate(target, LogIndex.Min);

    /// <summary>Returns the index after which each member needs entries, until it has its snapshot and has reached the target.</summary>
    public Dictionary<ReplicaId, LogIndex> FindNeeds(RaftStatus status, LogIndex target)
    {
        Dictionary<ReplicaId, LogIndex> needs = [];
        foreach (var (id, receiver) in _receivers)
        {
            var peer = status.Peers.FirstOrDefault(peer => peer.Id == id);
            var active = peer.IsRecentlyActive ? Tick : receiver.ActiveTick;
            if (peer.Id != id || peer.Match >= LogIndex.Max(target, receiver.Snapshot)
                || (Tick - active) * options.TickInterval >= SilenceMax)
            {
                _receivers.Remove(id);
                continue;
            }

            _receivers[id] = receiver with { ActiveTick = active };
            needs[id] = LogIndex.Max(receiver.Snapshot, peer.Match);
        }

        return needs;
    }

    private readonly record struct Receiver(LogIndex Snapshot, long ActiveTick);
}
