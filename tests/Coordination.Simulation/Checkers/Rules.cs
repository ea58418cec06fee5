namespace Coordination.Simulation.Checkers;

/// <summary>The names of all rules that a run can violate, as the command line prints them.</summary>
internal static class Rules
{
    /// <summary>Each term has at most one leader (Raft paper, section 5.2).</summary>
    public const string OneLeaderPerTerm = "OneLeaderPerTerm";

    /// <summary>A leader was elected by a majority of durable votes.</summary>
    public const string ElectionQuorum = "ElectionQuorum";

    /// <summary>A replica votes for at most one candidate in a term, even if it crashes in between.</summary>
    public const string OneVotePerTerm = "OneVotePerTerm";

    /// <summary>Entries with the same index and term are equal, and so is everything before them.</summary>
    public const string LogMatching = "LogMatching";

    /// <summary>A leader's log holds everything committed in earlier terms.</summary>
    public const string LeaderCompleteness = "LeaderCompleteness";

    /// <summary>No two replicas commit or apply different entries at the same index. Equal indexes mean equal states.</summary>
    public const string StateMachineSafety = "StateMachineSafety";

    /// <summary>Terms and commit indexes never decrease. Each committed entry is applied once, in order.</summary>
    public const string Monotonicity = "Monotonicity";

    /// <summary>A leader commits only entries of its term that are durable on a majority of voters.</summary>
    public const string CommitQuorum = "CommitQuorum";

    /// <summary>Everything that a replica reports as written is on its disk.</summary>
    public const string DurableClaim = "DurableClaim";

    /// <summary>After a crash, a disk has everything that was synced, and a prefix of the rest.</summary>
    public const string Recovery = "Recovery";

    /// <summary>Memberships change one at a time, and consecutive ones have overlapping majorities.</summary>
    public const string ConfigurationSafety = "ConfigurationSafety";

    /// <summary>Every majority has a full voter with the entries that a witness has removed from its log.</summary>
    public const string WitnessHolds = "WitnessHolds";

    /// <summary>A witness accepts no commands and gives no snapshots.</summary>
    public const string WitnessServes = "WitnessServes";

    /// <summary>A command has the same result on every replica and in the naive state machine.</summary>
    public const string AppliedResult = "AppliedResult";

    /// <summary>The readable state of a replica equals that of the naive state machine at the same index.</summary>
    public const string StateContent = "StateContent";

    /// <summary>A read returns every write that was acknowledged, and everything that was read, before it began.</summary>
    public const string LinearizableRead = "LinearizableRead";

    /// <summary>An acknowledged write is never lost.</summary>
    public const string AcknowledgedWrite = "AcknowledgedWrite";

    /// <summary>A client gets the true outcome of its proposal, and the command is applied at most once.</summary>
    public const string ProposalOutcome = "ProposalOutcome";

    /// <summary>
    /// A leader revokes a lease only after its time has passed on the leader's clock. Every new leader gives each lease its full time.
    /// </summary>
    public const string LeaseTime = "LeaseTime";

    /// <summary>A watcher receives every change of its keys once and in order, and no change before a reported progress.</summary>
    public const string WatchedEvents = "WatchedEvents";

    /// <summary>All code in a world runs on its only thread.</summary>
    public const string OneThread = "OneThread";

    /// <summary>The core detected a broken invariant.</summary>
    public const string Invariant = "Invariant";

    /// <summary>The core, the log or the host threw an unexpected exception.</summary>
    public const string Crash = "Crash";

    /// <summary>Liveness: a node does not start.</summary>
    public const string NodeDown = "NodeDown";

    /// <summary>Liveness: a partition has no leader.</summary>
    public const string NoLeader = "NoLeader";

    /// <summary>
    /// Liveness: an election takes more than a few ticks, although all other machines know that the leader's process has ended.
    /// </summary>
    public const string SlowFailover = "SlowFailover";

    /// <summary>Liveness: a partition commits nothing during the outage of a site, although a majority of its voters runs.</summary>
    public const string OutageSurvived = "OutageSurvived";

    /// <summary>Liveness: healthy members do not serve all partitions during a partial failure.</summary>
    public const string MajorityServes = "MajorityServes";

    /// <summary>A member with a bad disk gets or keeps the leadership, although a healthy one could lead.</summary>
    public const string HealthyLeader = "HealthyLeader";

    /// <summary>A membership change gives a vote to a failed member, or ends a healthy majority.</summary>
    public const string SafeChange = "SafeChange";

    /// <summary>Liveness: a new write is not committed.</summary>
    public const string NoCommit = "NoCommit";

    /// <summary>Liveness: a member has not applied all committed entries.</summary>
    public const string ReplicaBehind = "ReplicaBehind";

    /// <summary>Liveness: a joint membership does not end.</summary>
    public const string JointNotLeft = "JointNotLeft";

    /// <summary>Liveness: the group does not get the members that its metadata ask for.</summary>
    public const string MembersNotReached = "MembersNotReached";

    /// <summary>Liveness: elections do not end although all members are connected, for example those of a removed member.</summary>
    public const string NeedlessElections = "NeedlessElections";

    /// <summary>Liveness: a client's call does not end.</summary>
    public const string CallNotEnded = "CallNotEnded";

    /// <summary>Liveness: a watcher does not receive all events.</summary>
    public const string WatcherBehind = "WatcherBehind";

    /// <summary>Liveness: a lease does not end after its time.</summary>
    public const string LeaseNotEnded = "LeaseNotEnded";

    /// <summary>Liveness: a read gets no response.</summary>
    public const string ReadNotAnswered = "ReadNotAnswered";
}
