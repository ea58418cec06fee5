using Coordination.Raft.Identity;
using Coordination.Raft.Log;

namespace Coordination.Raft.Progress;

/// <summary>
/// The replication state of one member. The leader has one for itself, too, whose match is its own durable index. <see cref="Match"/> never
/// decreases, and <c>Match &lt; Next</c> always holds.
/// </summary>
internal sealed class PeerProgress(ReplicaId id, LogIndex next, RaftOptions options)
{
    private const int RepeatedProbeBytesMax = 4096;

    private readonly InflightWindow _window = new(options.MaxInflightAppends, options.MaxInflightBytes);
    private bool _probeUnanswered;
    private LogIndex? _probed;

    public ReplicaId Id { get; } = id;

    public ProgressState State { get; private set; } = ProgressState.Probe;

    /// <summary>Gets the last index up to which the member's log is known to agree and to be durable.</summary>
    public LogIndex Match { get; private set; }

    /// <summary>Gets the next index to send.</summary>
    public LogIndex Next { get; private set; } = next;

    /// <summary>Gets the highest commit index that was sent to the member together with the entries up to it.</summary>
    public LogIndex CommitSent { get; set; }

    /// <summary>Gets the last heartbeat round that the member answered.</summary>
    public ulong AckedRound { get; private set; }

    /// <summary>Gets or sets a value that indicates whether the member answered anything since the last quorum check.</summary>
    public bool IsRecentlyActive { get; set; }

    /// <summary>Gets or sets a value that indicates whether the member is in the (incoming) set of voters.</summary>
    public bool VotesIncoming { get; set; }

    /// <summary>Gets or sets a value that indicates whether the member is in the outgoing set of voters.</summary>
    public bool VotesOutgoing { get; set; }

    /// <summary>Gets the announced snapshot in state Snapshot; null while the owner creates it.</summary>
    public SnapshotMetadata? Snapshot { get; private set; }

    public int InflightAppends => _window.Count;

    public long InflightBytes => _window.Bytes;

    /// <summary>
    /// Gets a value that indicates whether the next probe repeats a large probe. The repetition has no entries, because the first ones may
    /// still be on their way over a slow link.
    /// </summary>
    public bool RepeatsLargeProbe => State == ProgressState.Probe && _probed == Next;

    /// <summary>Gets a value that indicates whether an append can be sent now.</summary>
    public bool CanSend => State switch
    {
        ProgressState.Probe => !_probeUnanswered,
        ProgressState.Replicate => !_window.IsFull,
        _ => false,
    };

    /// <summary>
    /// Called when the member has everything up to <paramref name="match"/> on disk. Returns whether that is new information.
    /// </summary>
    public bool Accept(LogIndex match)
    {
        _probeUnanswered = false;
        Next = LogIndex.Max(Next, match.Next());
        _window.FreeTo(match);
        if (match <= Match)
        {
            return false;
        }

        Match = match;
        return true;
    }

    /// <summary>
    /// Called when the member rejected an append after <paramref name="previous"/>. <paramref name="agreement"/> is the highest index up to
    /// which the logs may agree. Returns false if the rejection is outdated, because messages can be delayed and reordered.
    /// </summary>
    public bool Reject(LogIndex previous, LogIndex agreement)
    {
        switch (State)
        {
            case ProgressState.Replicate when previous > Match:
                BecomeProbe(Match.Next());
                return true;
            case ProgressState.Probe when previous == Next.Previous():
                Next = LogIndex.Max(Match.Next(), LogIndex.Min(previous, agreement.Next()));
                _probeUnanswered = false;
                _probed = null;
                return true;
            default:
                return false;
        }
    }

    /// <summary>
    /// Called when an append was sent. <paramref name="last"/> is its last entry; an index before <see cref="Next"/> means that it had
    /// none.
    /// </summary>
    public void Sent(LogIndex last, long bytes)
    {
        Invariant.Check(CanSend, $"Nothing may be sent to {Id} in state {State}.");
        if (State == ProgressState.Probe)
        {
            _probeUnanswered = true;
            _probed = bytes > RepeatedProbeBytesMax ? Next : _probed;
        }
        else if (last >= Next)
        {
            _window.Add(last, bytes);
            Next = last.Next();
        }
    }

    /// <summary>
    /// Called when the member answered a heartbeat. An unanswered probe can then be repeated, and a full window continues.
    /// </summary>
    public void AnsweredHeartbeat(ulong round)
    {
        AcknowledgeRound(round);
        _probeUnanswered = false;
        if (_window.IsFull)
        {
            _window.FreeOldest();
        }
    }

    /// <summary>Called when the member answered a heartbeat round.</summary>
    public void AcknowledgeRound(ulong round) => AckedRound = Math.Max(AckedRound, round);

    /// <summary>Starts to search for the index up to which the logs agree, before <paramref name="next"/>.</summary>
    public void BecomeProbe(LogIndex next)
    {
        State = ProgressState.Probe;
        Next = LogIndex.Max(next, Match.Next());
        _probed = null;
        Snapshot = null;
        _probeUnanswered = false;
        _window.Clear();
    }

    /// <summary>Starts to send entries continuously, because the logs are known to agree up to <see cref="Match"/>.</summary>
    public void BecomeReplicate()
    {
        State = ProgressState.Replicate;
        Next = Match.Next();
        Snapshot = null;
        _probeUnanswered = false;
        _window.Clear();
    }

    /// <summary>Stops sending entries, because the member needs a snapshot.</summary>
    public void BecomeSnapshot()
    {
        State = ProgressState.Snapshot;
        Snapshot = null;
        _window.Clear();
    }

    /// <summary>Called when the snapshot was announced.</summary>
    public void SnapshotSent(SnapshotMetadata snapshot)
    {
        Invariant.Check(State == ProgressState.Snapshot, $"A snapshot was sent to {Id}, which is in state {State}.");
        Snapshot = snapshot;
    }
}
