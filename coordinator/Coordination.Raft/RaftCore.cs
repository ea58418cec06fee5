using Coordination.Raft.Elections;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;
using Coordination.Raft.Reads;
using Coordination.Raft.Roles;

namespace Coordination.Raft;

/// <summary>
/// The state that a replica keeps in all roles: term, vote, leader, log and reads. Performs the transitions between roles, and passes each
/// message to the current role. Used only by <see cref="RaftNode"/> and the roles.
/// </summary>
internal sealed class RaftCore
{
    private readonly Outbox _outbox;
    private readonly Term _floor;
    private Role _role;
    private bool _isNeeded;

    public RaftCore(RaftOptions options, RestoredState state)
    {
        Options = options;
        Timeouts = new ElectionTimeouts(options, new SeededRandom(options.Seed));
        Log = new RaftLog(state);
        Term = state.HardState.Term;
        Vote = state.HardState.Vote;
        _floor = state.HardState.Floor;
        if (state.Snapshot.Term > Term)
        {
            // The process crashed after the snapshot was installed, before its term was written.
            Term = state.Snapshot.Term;
            Vote = ReplicaId.None;
        }

        _outbox = new Outbox(Log, state.HardState with { Commit = Log.Committed });
        Follow = new FollowerReplication(this);
        ForwardedReads = new ForwardedReads(this);
        Ballot = new Ballot(this);
        _role = new Follower(this, isStart: true);
    }

    public RaftOptions Options { get; }

    public ReplicaId Id => Options.Id;

    public ElectionTimeouts Timeouts { get; }

    public RaftLog Log { get; }

    public FollowerReplication Follow { get; }

    public ForwardedReads ForwardedReads { get; }

    public Ballot Ballot { get; }

    public Role Role => _role;

    public Term Term { get; private set; }

    public ReplicaId Vote { get; private set; }

    public ReplicaId Leader { get; private set; }

    /// <summary>Gets or sets a value that indicates whether the owner prevents the group from going to sleep.</summary>
    public bool StaysAwake { get; set; }

    public long ElectionsStarted { get; private set; }

    public long ElectionsWon { get; private set; }

    /// <summary>
    /// Gets a value that indicates whether this replica may start an election. It must be a voter of the current membership. If that
    /// membership removes it but is not known to be committed, it may also do so: its log may be the only one that is complete enough to
    /// get the votes of the remaining voters (Raft thesis, section 4.2.2).
    /// </summary>
    public bool CanCampaign =>
        (Log.Membership.IsVoter(Id) || Log.CommittedMembership.IsVoter(Id)) && IsBeyondFloor(Log.LastTerm) && (!IsWitness || _isNeeded)
        && !Log.NeedsSnapshot;

    /// <summary>Gets a value that indicates whether this replica has no state machine.</summary>
    public bool IsWitness => Log.Membership.IsWitness(Id);

    /// <summary>Gets or sets the voter to which this witness last handed its leadership, in any term.</summary>
    public ReplicaId LastHeir { get; set; }

    /// <summary>Gets the index up to which a witness does not need its log any more.</summary>
    public LogIndex Released { get; private set; }

    /// <summary>
    /// Gets a value that indicates whether the current term and vote are durable. Until then, the replica neither becomes a candidate nor
    /// grants pre-votes. Its next vote would have to wait for the same disk, and would disturb the current election.
    /// </summary>
    public bool IsVoteDurable => _outbox.IsTermDurable(HardState);

    private HardState HardState => new(Term, Vote, Log.Committed) { Floor = _floor };

    /// <summary>Gets a value that indicates whether there may be output.</summary>
    public bool HasReady =>
        _outbox.HasContent(HardState) || Log.HasCommittedToApply || _role.HasWork || ForwardedReads.HasWork;

    /// <summary>Collects all output.</summary>
    public Ready TakeReady()
    {
        _role.Flush();
        ForwardedReads.Flush();
        var committed = Log.HasCommittedToApply ? Log.TakeCommitted(Options.MaxApplyBytes) : default;
        return _outbox.Take(HardState, committed);
    }

    public void Tick()
    {
        _outbox.CommitIsDue();
        if (_role.Kind == ReplicaRole.Leader || IsVoteDurable)
        {
            _role.Tick();
        }

        ForwardedReads.Tick();
    }

    /// <summary>
    /// Returns whether a log that ends in this term has all entries that an earlier replica with this id can have acknowledged. That is the
    /// case if a leader of a later term has appended to it, because that leader had these entries (Raft paper, section 5.4.3).
    /// </summary>
    public bool IsBeyondFloor(Term lastTerm) => !_floor.IsSome || lastTerm > _floor;

    /// <summary>Processes a message from another replica.</summary>
    public void Step(Message message)
    {
        if (message.To != Id || message.From == Id)
        {
            return;
        }

        WakeFor(message.Kind);
        Receive(message);
    }

    /// <summary>Called when every write up to <paramref name="sequence"/> is durable. Sends the messages that waited for it.</summary>
    public void Persisted(long sequence)
    {
        Log.Durability.Acknowledge(sequence);
        _outbox.Release();
        while (_outbox.TryTakeOwn(out var own))
        {
            Receive(own);
        }

        _role.OnDurable();
    }

    /// <summary>Sends a message that does not depend on this replica's disk.</summary>
    public void Send(Message message) => _outbox.Send(message);

    /// <summary>Sends a message when the current term, vote and log are durable.</summary>
    public void SendWhenDurable(Message message) => _outbox.SendWhenDurable(message, HardState);

    /// <summary>Sends a message when the current term is durable, so that a crash cannot revoke it.</summary>
    public void SendWhenTermDurable(Message message) => _outbox.SendWhenTermDurable(message, HardState);

    public void Report(RaftEventKind kind, LogIndex index = default, ReplicaId peer = default) =>
        _outbox.Report(new RaftEvent(kind, Term, index, peer));

    public void Answer(ReadResult result) => _outbox.Answer(result);

    public void RequestSnapshot(ReplicaId peer)
    {
        _outbox.RequestSnapshot(peer);
        Report(RaftEventKind.SnapshotNeeded, Log.BaseIndex, peer);
    }

    /// <summary>Called when all members with a state machine have the log up to an index.</summary>
    public void Release(LogIndex index) => Released = LogIndex.Max(Released, index);

    /// <summary>
    /// Called when a voter with a state machine wants to lead and lacks entries that this replica has, or when no leader was elected for
    /// long. A witness then starts an election to pass its entries on. It never does so for other reasons.
    /// </summary>
    public void OnCandidateBehind()
    {
        if (IsWitness)
        {
            _isNeeded = true;
            (_role as Follower)?.CampaignSoon();
        }
    }

    /// <summary>Called when the latest membership of the log changed.</summary>
    public void MembershipChanged()
    {
        Report(RaftEventKind.MembershipChanged, Log.MembershipIndex);
        _role.OnMembershipChanged();
    }

    /// <summary>Called for each message of the term's leader.</summary>
    public void SetLeader(ReplicaId leader)
    {
        Invariant.Check(
            !Leader.IsSome || Leader == leader, $"Term {Term} has two leaders: {Leader} and {leader}.");
        if (Leader == leader)
        {
            return;
        }

        Leader = leader;
        _isNeeded = false;
        if (Timeouts.IsLeaderMissing)
        {
            Timeouts.LeaderFound();
            (_role as Follower)?.RestartTimer();
        }

        Report(RaftEventKind.LeaderKnown, peer: leader);
    }

    /// <summary>Called when the leader timed out. Pending reads fail.</summary>
    public void ClearLeader()
    {
        Leader = ReplicaId.None;
        ForwardedReads.Abort();
    }

    /// <summary>Votes for a candidate of the current term.</summary>
    public void VoteFor(ReplicaId candidate)
    {
        Invariant.Check(
            !Vote.IsSome || Vote == candidate, $"In term {Term} the vote went to {Vote}; it cannot go to {candidate} too.");
        Vote = candidate;
        if (_role is Follower follower)
        {
            follower.RestartTimer();
        }
        else
        {
            // A pre-candidate that continued could depose the candidate that it has just voted for.
            BecomeFollower(Term, ReplicaId.None);
        }
    }

    public void BecomeFollower(Term term, ReplicaId leader)
    {
        Invariant.Check(term >= Term, $"The term cannot go back from {Term} to {term}.");
        if (term > Term)
        {
            Term = term;
            Vote = ReplicaId.None;
        }

        LeaveRole();
        _role = new Follower(this, isStart: false);
        Report(RaftEventKind.BecameFollower, peer: leader);
        if (leader.IsSome)
        {
            SetLeader(leader);
        }
    }

    public void BecomePreCandidate()
    {
        Invariant.Check(CanCampaign, $"Replica {Id} does not vote in {Log.Membership} and cannot stand.");
        LeaveRole();
        Timeouts.ElectionBegins();
        var preCandidate = new PreCandidate(this);
        _role = preCandidate;
        Report(RaftEventKind.BecamePreCandidate);
        preCandidate.Begin();
    }

    public void BecomeCandidate(CampaignCause cause)
    {
        Invariant.Check(CanCampaign, $"Replica {Id} does not vote in {Log.Membership} and cannot stand.");
        Invariant.Check(_role.Kind != ReplicaRole.Leader, $"A leader cannot stand in the term after {Term}.");
        LeaveRole();
        Term = Term.Next();
        Vote = Id;
        ElectionsStarted++;
        var candidate = new Candidate(this);
        _role = candidate;
        Report(RaftEventKind.BecameCandidate);
        candidate.Begin(cause);
    }

    public void BecomeLeader()
    {
        Invariant.Check(
            _role.Kind == ReplicaRole.Candidate && Vote == Id, $"A {_role.Kind} that voted for {Vote} cannot lead term {Term}.");
        LeaveRole();
        _isNeeded = false;
        ElectionsWon++;
        Leader = Id;
        Timeouts.LeaderFound();
        var leader = new Leader(this);
        _role = leader;
        Report(RaftEventKind.BecameLeader);
        leader.Begin();
    }

    private void LeaveRole()
    {
        Leader = ReplicaId.None;
        ForwardedReads.Abort();
        if (_role is Leader leader)
        {
            leader.OnLeadershipLost();
            Timeouts.LeaderMissing();
        }
    }

    /// <summary>Wakes a sleeping group, except for late responses, which need no action.</summary>
    private void WakeFor(MessageKind kind)
    {
        var isAnswer = kind is MessageKind.AppendAccepted or MessageKind.HeartbeatResponse
            or MessageKind.AppendRejected or MessageKind.VoteResponse or MessageKind.PreVoteResponse;
        if (_role.IsQuiesced && !isAnswer && kind is not (MessageKind.Quiesce or MessageKind.LogRelease))
        {
            _role.Wake();
        }
    }

    private void Receive(Message message)
    {
        // A pre-vote request is about a term that may never start, so its term is not compared here.
        if (message is PreVoteRequest preVote)
        {
            Ballot.Answer(preVote);
            return;
        }

        if (message.Term > Term && !TryEnterTerm(message))
        {
            return;
        }

        if (message.Term < Term)
        {
            ReceiveOfEarlierTerm(message);
            return;
        }

        Dispatch(message);
    }

    /// <summary>Enters the later term of a message. Returns false if the message is ignored instead.</summary>
    private bool TryEnterTerm(Message message)
    {
        var isFromLeader = MessageDispositions.IsFromLeader(message.Kind);
        if (_role.HasActiveLeader && !isFromLeader && !MayDisturb(message))
        {
            return false;
        }

        BecomeFollower(message.Term, isFromLeader ? message.From : ReplicaId.None);
        return true;
    }

    /// <summary>
    /// Returns whether a message that is not from a leader may move a replica to a later term although it is in contact with a leader. A
    /// leader learns in this way that its term is over. A follower has promised not to vote for another leader for some time. A response of
    /// a later term must not make it lose its leader, and with it the promise. A vote request from the leader itself is accepted, since it
    /// is no longer the leader then.
    /// </summary>
    private bool MayDisturb(Message message) => message is VoteRequest request
        ? request.Cause == CampaignCause.Transfer || request.From == Leader
        : _role.Kind == ReplicaRole.Leader;

    private void ReceiveOfEarlierTerm(Message message)
    {
        switch (message)
        {
            case PreVoteResponse:
                // A voter of an earlier term may grant the pre-vote.
                Dispatch(message);
                break;
            case VoteRequest request:
                Send(new VoteResponse(Id, request.From, Term, Granted: false));
                break;
            default:
                if (MessageDispositions.IsFromLeader(message.Kind) || message.Kind == MessageKind.ReadIndexRequest)
                {
                    Send(new TermNotice(Id, message.From, Term));
                }

                break;
        }
    }

    private void Dispatch(Message message)
    {
        var disposition = MessageDispositions.Of(_role.Kind, message.Kind);
        Invariant.Check(
            disposition != Disposition.Impossible,
            $"Replica {Id}, {_role.Kind} of term {Term}, got a {message.Kind} of its term from {message.From}.");
        if (disposition == Disposition.Ignore)
        {
            return;
        }

        if (message is VoteRequest request)
        {
            Ballot.Answer(request);
            return;
        }

        if (MessageDispositions.IsFromLeader(message.Kind) && _role.Kind != ReplicaRole.Follower)
        {
            BecomeFollower(Term, message.From);
        }

        _role.Handle(message);
    }
}
