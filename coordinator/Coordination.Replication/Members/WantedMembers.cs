namespace Coordination.Replication.Members;

/// <summary>The members that a group should have.</summary>
/// <param name="Voters">The members that should vote, in ascending order.</param>
/// <param name="Learners">The members that should have the data without a vote, in ascending order.</param>
public sealed record WantedMembers(IReadOnlyList<ulong> Voters, IReadOnlyList<ulong> Learners)
{
    /// <summary>Gets the members that join as witnesses. They are also in one of the other lists.</summary>
    public IReadOnlyList<ulong> Witnesses { get; init; } = [];

    /// <summary>
    /// Gets a value that indicates whether the new voters replace the old ones in one step, so that the group never has fewer copies.
    /// Otherwise each step changes or exchanges one member, and a removal does not wait for an addition.
    /// </summary>
    public bool IsMove { get; init; }

    /// <summary>Gets an entry that the new majority must have. Even a few entries can be large, and writes would wait for them.</summary>
    public ulong RequiredIndex { get; init; }

    /// <summary>Returns whether the group has these members, and no change is pending.</summary>
    public bool AreReached(ReplicaMembers group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.IsSettled && group.Voters.SequenceEqual(Voters) && group.Learners.SequenceEqual(Learners)
            && !Witnesses.Except(group.Witnesses).Any();
    }
}
