namespace Coordination.Replication.Members;

/// <summary>The members of a partition, from a replica's point of view.</summary>
public sealed record ReplicaMembers
{
    /// <summary>
    /// Gets the voters, in ascending order; in a joint membership, the future voters. Empty on a new replica that knows none yet.
    /// </summary>
    public required IReadOnlyList<ulong> Voters { get; init; }

    /// <summary>Gets the previous voters of a joint membership, which still vote. Otherwise empty.</summary>
    public required IReadOnlyList<ulong> OutgoingVoters { get; init; }

    /// <summary>Gets the learners, which receive the log but do not vote.</summary>
    public required IReadOnlyList<ulong> Learners { get; init; }

    /// <summary>Gets the members without a state machine. They are also voters or learners.</summary>
    public IReadOnlyList<ulong> Witnesses { get; init; } = [];

    /// <summary>Gets a value that indicates whether the membership is joint. The leader ends it automatically.</summary>
    public bool IsJoint => OutgoingVoters.Count > 0;

    /// <summary>
    /// Gets a value that indicates whether the membership is committed. Until then it is in effect, but can be rolled back.
    /// </summary>
    public required bool IsCommitted { get; init; }

    /// <summary>Gets the index of the last entry known to be committed.</summary>
    public required ulong CommitIndex { get; init; }

    /// <summary>Gets the progress of all members as of the last tick, by id. Empty on replicas that are not the leader.</summary>
    public required IReadOnlyList<MemberProgress> Progress { get; init; }

    /// <summary>Gets a value that indicates whether no change is in progress.</summary>
    public bool IsSettled => IsCommitted && !IsJoint;

    /// <summary>Returns whether a majority of the voters meets a condition; in a joint membership, of the previous ones too.</summary>
    public bool HasMajority(Func<ulong, bool> counts) =>
        Majority.Exists(Voters, counts) && (!IsJoint || Majority.Exists(OutgoingVoters, counts));

    /// <summary>
    /// Returns whether the group does not need a member any more. While a change can still be rolled back, previous voters still vote, or a
    /// new replica knows no members yet, it may need any member.
    /// </summary>
    public bool HasLeft(ulong member) =>
        IsCommitted && !IsJoint && Voters.Count > 0 && !Voters.Contains(member) && !Learners.Contains(member);
}

/// <summary>The progress of a member, as known by the leader.</summary>
/// <param name="Member">The member.</param>
/// <param name="MatchIndex">The last entry that is known to be durable on the member.</param>
/// <param name="IsRecentlyActive">Whether it has responded within two election timeouts.</param>
/// <param name="IsLearner">Whether it is a learner.</param>
public readonly record struct MemberProgress(ulong Member, ulong MatchIndex, bool IsRecentlyActive, bool IsLearner);
