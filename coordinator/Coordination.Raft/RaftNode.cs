using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Raft.Messages;
using Coordination.Raft.Reads;
using Coordination.Raft.Roles;

namespace Coordination.Raft;

/// <summary>
/// A replica of a Raft group: a pure, synchronous state machine. Its input are ticks, messages, proposals and acknowledgements.
/// <see cref="TakeReady"/> returns its output. It does no I/O, reads no clock and starts no threads. Not thread-safe: the owner must
/// serialize all calls. After a method threw <see cref="InvariantViolationException"/>, the node must not be used again.
/// </summary>
/// <remarks>
/// The owner calls input methods. While <see cref="HasReady"/> is true, it takes the <see cref="Ready"/>, sends the messages, writes the
/// <see cref="PersistRequest"/> to the log, applies the committed entries and completes the reads. It reports finished work with
/// <see cref="Persisted"/> and <see cref="Applied"/>, in order. Messages that depend on a write are returned only after
/// <see cref="Persisted"/>, so the owner can always send all messages immediately. Sources: Raft paper (Ongaro and Ousterhout 2014), Raft
/// thesis (Ongaro 2014).
/// </remarks>
public sealed class RaftNode
{
    private static readonly ProposalResult NotLeader = new(ProposalStatus.NotLeader, LogIndex.None, Term.None);

    private readonly RaftCore _core;
    private long _proposalsRefused;

    /// <summary>Restores a replica, or creates a new one (see <see cref="RestoredState"/>).</summary>
    /// <exception cref="ArgumentException">The options or the restored state are invalid. The message lists all violated rules.</exception>
    public RaftNode(RaftOptions options, RestoredState state)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(state);
        List<string> errors = [.. options.Validate(), .. state.Validate()];
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        _core = new RaftCore(options, state);
    }

    /// <summary>Gets a value that indicates whether <see cref="TakeReady"/> may return something to do.</summary>
    public bool HasReady => _core.HasReady;

    /// <summary>Gets the replica's id.</summary>
    public ReplicaId Id => _core.Id;

    /// <summary>Gets the current role.</summary>
    public ReplicaRole Role => _core.Role.Kind;

    /// <summary>Gets the current term.</summary>
    public Term Term => _core.Term;

    /// <summary>Gets the known leader of the current term, or none.</summary>
    public ReplicaId Leader => _core.Leader;

    /// <summary>Gets the last index that is known to be committed.</summary>
    public LogIndex Committed => _core.Log.Committed;

    /// <inheritdoc cref="RaftStatus.LogBytes"/>
    public long LogBytes => _core.Log.Bytes;

    /// <summary>Gets the entries that will be applied before the next proposal of a leader.</summary>
    public ReadOnlyMemory<Entry> Unapplied => _core.Log.Slice(_core.Log.Applied.Next(), _core.Log.LastIndex, long.MaxValue, int.MaxValue);

    /// <summary>
    /// Gets the leader's last round of heartbeats that a majority has answered: <see cref="ulong.MaxValue"/> if the leader is the only
    /// voter, and 0 on other replicas.
    /// </summary>
    public ulong ConfirmedRound => (_core.Role as Leader)?.Tracker.QuorumRound(Id) ?? 0;

    /// <summary>Gets the latest membership of the log, committed or not, which is the one in effect (Raft paper, section 6).</summary>
    public Membership Membership => _core.Log.Membership;

    /// <summary>Gets the index of the entry or snapshot with <see cref="Membership"/>.</summary>
    public LogIndex MembershipIndex => _core.Log.MembershipIndex;

    /// <summary>
    /// Gets the index up to which all members with a state machine have the log, as far as a witness knows. A witness passes later entries
    /// on if a member needs them, so its owner should compact the log only up to this index.
    /// </summary>
    public LogIndex Released => _core.Released;

    /// <summary>
    /// Gets a value that indicates whether the group sleeps. The owner may then stop ticking until it has other input for the node.
    /// </summary>
    public bool IsQuiesced => _core.Role.IsQuiesced;

    /// <summary>Gets a value that indicates whether <see cref="PauseApply"/> is in effect.</summary>
    public bool IsApplyPaused => _core.Log.IsApplyPaused;

    /// <summary>Gets a value that indicates whether <see cref="TryDiscardState"/> is in effect.</summary>
    public bool NeedsSnapshot => _core.Log.NeedsSnapshot;

    /// <summary>
    /// Gets or sets a value that indicates whether the owner needs ticks for its own purposes. If it is true, a group with this leader does
    /// not go to sleep.
    /// </summary>
    public bool StaysAwake
    {
        get => _core.StaysAwake;
        set => _core.StaysAwake = value;
    }

    /// <summary>
    /// Gets or sets a value that indicates whether the replica is about to leave the group. It still votes, but leaves elections to the
    /// others for some election timeouts. Otherwise it could depose the new leader that is to remove it.
    /// </summary>
    public bool IsLeaving
    {
        get => _core.Timeouts.IsLeaving;
        set
        {
            if (_core.Timeouts.IsLeaving != value)
            {
                _core.Timeouts.IsLeaving = value;
                (_core.Role as Follower)?.RestartTimer();
            }
        }
    }

    /// <summary>
    /// Returns the durable entries after an index, also those that may not be committed. For the recovery of a group that has lost its
    /// majority: this replica must not take part in it any more.
    /// </summary>
    public ReadOnlyMemory<Entry> ReadDurable(LogIndex after) =>
        _core.Log.Slice(after.Next(), _core.Log.Durable, long.MaxValue, int.MaxValue);

    /// <summary>Returns the complete status. Allocates memory.</summary>
    public RaftStatus GetStatus()
    {
        var log = _core.Log;
        var leader = _core.Role as Leader;
        return new RaftStatus
        {
            Id = Id,
            Role = Role,
            Term = Term,
            Vote = _core.Vote,
            Leader = Leader,
            SnapshotIndex = log.BaseIndex,
            Applied = log.Applied,
            Committed = log.Committed,
            Durable = log.Durable,
            LastIndex = log.LastIndex,
            LastTerm = log.LastTerm,
            LogBytes = log.Bytes,
            TermStart = leader?.TermStart ?? LogIndex.None,
            UncommittedBytes = leader?.UncommittedBytes ?? 0,
            PendingReads = _core.ForwardedReads.Count + (leader?.PendingReads ?? 0),
            Membership = log.Membership,
            TransferTarget = leader?.TransferTarget ?? ReplicaId.None,
            IsQuiesced = IsQuiesced,
            ElectionsStarted = _core.ElectionsStarted,
            ElectionsWon = _core.ElectionsWon,
            ProposalsRefused = _proposalsRefused,
            Peers = leader is null ? [] : DescribePeers(leader),
        };
    }

    /// <summary>Called once per tick.</summary>
    public void Tick() => _core.Tick();

    /// <summary>
    /// Called with the ticks that have accumulated since the last call. After a stall of the owner, messages have waited just as long, so
    /// their absence proves nothing. Therefore at most half an election timeout counts. With <see cref="ReadConfirmation.Lease"/>, all
    /// ticks count, because a leader's lease would otherwise last longer than the promises of its followers.
    /// </summary>
    public void Elapse(int ticks)
    {
        var options = _core.Options;
        var counted = options.ReadConfirmation == ReadConfirmation.Lease ? ticks : Math.Min(ticks, options.ElectionTimeoutTicks / 2);
        for (var i = 0; i < counted; i++)
        {
            _core.Tick();
        }
    }

    /// <summary>
    /// Processes a message. Messages for other replicas are ignored, and so are unexpected ones from replicas that are not members.
    /// </summary>
    public void Step(Message message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _core.Step(message);
    }

    /// <summary>Proposes a command. The bytes must not change afterwards.</summary>
    public ProposalResult Propose(ReadOnlyMemory<byte> command)
    {
        _core.Role.Wake();
        return Count(_core.Role is Leader leader ? leader.Propose(command) : NotLeader);
    }

    /// <summary>Proposes a membership change.</summary>
    public ProposalResult ProposeMembership(MembershipChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        _core.Role.Wake();
        return Count(_core.Role is Leader leader ? leader.Propose(change) : NotLeader);
    }

    /// <summary>
    /// Requests a read index. The result is in <see cref="Ready.Reads"/> with the same id. It may arrive late, and is
    /// <see cref="ReadOutcome.LeaderChanged"/> if the leadership changes. The owner is responsible for deadlines and retries.
    /// </summary>
    /// <returns>False if too many reads are pending (<see cref="RaftOptions.MaxPendingReads"/>). Nothing changed then.</returns>
    public bool Read(ulong id)
    {
        _core.Role.Wake();
        return _core.Role is Leader leader ? leader.TryRead(id) : _core.ForwardedReads.TryAdd(id);
    }

    /// <summary>
    /// Transfers the leadership to a voter. Proposals are rejected in the meantime. The transfer is aborted after an election timeout.
    /// Succeeds immediately if the target is already the leader.
    /// </summary>
    public ProposalStatus TransferLeadership(ReplicaId target)
    {
        _core.Role.Wake();
        return _core.Role is Leader leader ? leader.Transfer(target) : ProposalStatus.NotLeader;
    }

    /// <summary>
    /// Starts a pre-election now instead of at the next timeout, if this replica is a voter and a follower. A running pre-election is
    /// restarted, which includes new voters. With lease reads, does nothing while the replica is in contact with a leader, because that
    /// leader relies on not being replaced.
    /// </summary>
    public void Campaign()
    {
        _core.Role.Wake();
        var wouldBreakLease = _core.Options.ReadConfirmation == ReadConfirmation.Lease && _core.Role.HasActiveLeader;
        if (_core.Role is Follower or PreCandidate && _core.CanCampaign && !wouldBreakLease)
        {
            _core.BecomePreCandidate();
        }
    }

    /// <summary>Wakes a sleeping group, for example if the leader's node has failed. Otherwise does nothing.</summary>
    public void Wake() => _core.Role.Wake();

    /// <summary>
    /// Reports that the process of a peer has ended: its connections were closed, and its machine refuses new ones. If this replica follows
    /// that peer, or voted for it and knows no leader yet, an election starts within a few ticks instead of after an election timeout. A
    /// false report is harmless, because replicas that still receive heartbeats reject the election (Raft thesis, section 4.2.3). With
    /// lease reads the report only wakes a sleeping group, because the replica has promised the leader not to vote for other candidates
    /// during an election timeout.
    /// </summary>
    public void Gone(ReplicaId peer)
    {
        _core.Role.Wake();
        var leader = _core.Leader.IsSome || _core.Timeouts.IsLeaderMissing ? _core.Leader : _core.Vote;
        if (_core.Role is Follower follower && peer.IsSome && peer == leader)
        {
            follower.LeaderGone(peer);
        }
    }

    /// <summary>
    /// Reports that every write request up to <paramref name="sequence"/> is durable, and that its snapshot is installed if it has one.
    /// </summary>
    public void Persisted(long sequence) => _core.Persisted(sequence);

    /// <summary>Reports that the state machine has applied everything up to <paramref name="index"/>.</summary>
    public void Applied(LogIndex index) => _core.Log.AppliedTo(index);

    /// <summary>
    /// Reports that the state machine cannot take the entries after the last <see cref="Applied"/> one now. They are returned again after
    /// <see cref="ResumeApply"/>, unless a snapshot replaces them.
    /// </summary>
    public void PauseApply() => _core.Log.PauseApply();

    /// <summary>Ends the pause of <see cref="PauseApply"/>.</summary>
    public void ResumeApply() => _core.Log.ResumeApply();

    /// <summary>Returns whether an offered snapshot would replace the log. A delayed offer can be outdated.</summary>
    public bool WouldInstall(InstallSnapshot offer)
    {
        ArgumentNullException.ThrowIfNull(offer);
        return offer.Term >= Term && _core.Follow.WouldReplaceLog(offer.Snapshot);
    }

    /// <summary>
    /// Allows the owner to delete its state machine to make room for an offered snapshot (ADR 0040). Term, vote and log stay, so the
    /// replica votes as before. Until it has a snapshot, it applies and acknowledges nothing, and starts no election.
    /// </summary>
    /// <returns>
    /// False unless the current leader's offer proves that a majority without this replica has all of its state. A witness does not count
    /// for that, so groups with one always keep their states.
    /// </returns>
    public bool TryDiscardState(InstallSnapshot offer)
    {
        ArgumentNullException.ThrowIfNull(offer);
        var isSafe = Role == ReplicaRole.Follower && offer.Term == Term && offer.From == Leader
            && _core.Follow.WouldReplaceLog(offer.Snapshot)
            && Membership.Witnesses.Count == 0 && offer.Snapshot.Membership.Witnesses.Count == 0;
        _core.Log.NeedsSnapshot |= isSafe;
        return isSafe;
    }

    /// <summary>
    /// Removes the entries up to <paramref name="index"/>. They must be applied, and durable in the state from which the owner would
    /// restore. Followers that still need them get a snapshot. Does nothing if they are already removed.
    /// </summary>
    public void Compact(LogIndex index) => _core.Log.Compact(index);

    /// <summary>Returns the entries after <paramref name="previous"/> up to <paramref name="last"/>. They must be in the log.</summary>
    public ReadOnlyMemory<Entry> GetEntries(LogIndex previous, LogIndex last) =>
        _core.Log.Slice(previous.Next(), last, long.MaxValue, int.MaxValue);

    /// <summary>
    /// Returns the metadata of a snapshot at <paramref name="index"/>, which must be between the last compaction and the last applied
    /// entry.
    /// </summary>
    public SnapshotMetadata DescribeSnapshot(LogIndex index) => _core.Log.Describe(index);

    /// <summary>
    /// Called when the owner has created a snapshot for a follower in <see cref="Ready.SnapshotsWanted"/>. An <see cref="InstallSnapshot"/>
    /// message follows, unless the follower no longer needs the snapshot.
    /// </summary>
    public void SendSnapshot(ReplicaId peer, SnapshotMetadata snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        (_core.Role as Leader)?.SendSnapshot(peer, snapshot);
    }

    /// <summary>
    /// Reports that the transport delivered the complete snapshot at <paramref name="index"/> to <paramref name="peer"/>. After every
    /// <see cref="InstallSnapshot"/> message, the owner must call either this method or <see cref="SnapshotFailed"/>.
    /// </summary>
    public void SnapshotDelivered(ReplicaId peer, LogIndex index) => (_core.Role as Leader)?.SnapshotDelivered(peer, index);

    /// <summary>
    /// Reports that a snapshot for <paramref name="peer"/> could not be created or delivered. The leader then probes the follower again.
    /// </summary>
    public void SnapshotFailed(ReplicaId peer) => (_core.Role as Leader)?.SnapshotFailed(peer);

    /// <summary>
    /// Reports that the transport lost messages to <paramref name="peer"/>. The leader then probes the follower before it sends more
    /// entries.
    /// </summary>
    public void Unreachable(ReplicaId peer) => (_core.Role as Leader)?.Unreachable(peer);

    /// <summary>
    /// Returns everything to do since the last call. The node assumes that the owner does all of it. The object is reused by the next call.
    /// </summary>
    public Ready TakeReady() => _core.TakeReady();

    private List<PeerStatus> DescribePeers(Leader leader)
    {
        var peers = new List<PeerStatus>();
        foreach (var member in leader.Tracker.Members)
        {
            if (member.Id != Id)
            {
                peers.Add(new PeerStatus(
                    member.Id,
                    member.State,
                    member.Match,
                    member.Next,
                    member.InflightAppends,
                    member.InflightBytes,
                    member.IsRecentlyActive,
                    IsLearner: !member.VotesIncoming && !member.VotesOutgoing));
            }
        }

        return peers;
    }

    private ProposalResult Count(ProposalResult result)
    {
        _proposalsRefused += result.Status == ProposalStatus.Accepted ? 0 : 1;
        return result;
    }
}
