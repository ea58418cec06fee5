using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;

namespace Coordination.Raft;

/// <summary>The state that a replica has restored from disk, or the initial state of a new one.</summary>
public sealed record RestoredState
{
    /// <summary>Gets the hard state; the default value for a new replica.</summary>
    public HardState HardState { get; init; }

    /// <summary>
    /// Gets the state before <see cref="Entries"/>. Members of a new group have a snapshot at index 0 and term 0 with the group's first
    /// membership, equal on all members. A replica that joins a group has one with <see cref="Membership.Empty"/> and waits for entries.
    /// </summary>
    public required SnapshotMetadata Snapshot { get; init; }

    /// <summary>Gets the entries after the snapshot, in order and without gaps. All of them are durable.</summary>
    public IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>
    /// Gets the last entry in the durable state of the state machine. Later entries are returned again for applying. It is not before the
    /// snapshot's index and not after the last entry.
    /// </summary>
    public LogIndex Applied { get; init; }

    /// <summary>Gets a value that indicates whether the state machine was discarded (<see cref="RaftNode.TryDiscardState"/>).</summary>
    public bool NeedsSnapshot { get; init; }

    /// <summary>Creates the initial state of a member in a new group with the given voters.</summary>
    public static RestoredState NewGroup(IEnumerable<ReplicaId> voters) =>
        new() { Snapshot = new SnapshotMetadata(LogIndex.None, Term.None, Membership.Create(voters)) };

    /// <summary>Creates the initial state of a member in a new group with the given voters, of which some are witnesses.</summary>
    public static RestoredState NewGroup(IEnumerable<ReplicaId> voters, IEnumerable<ReplicaId> witnesses) =>
        new() { Snapshot = new SnapshotMetadata(LogIndex.None, Term.None, Membership.Create(voters).WithWitnesses(witnesses)) };

    /// <summary>Creates the initial state of a replica that will be added to an existing group.</summary>
    public static RestoredState Joining() => Joining(Term.None);

    /// <summary>
    /// Creates the initial state of a replica that will be added to an existing group, and whose id belonged to an earlier replica that was
    /// removed and whose data are lost. Votes and acknowledgements of the earlier replica may still count somewhere. Therefore the new one
    /// does nothing that the earlier one could not have done with its data. It takes no part in terms up to <paramref name="floor"/>. Until
    /// its log has passed that term, it does not start elections, and it votes only for candidates whose log has passed it. So it votes at
    /// most once per term, and no candidate wins by its vote without an entry that the earlier replica acknowledged.
    /// <para>Add the replica as a learner first. Make it a voter only when it has acknowledged an entry of the leader's own term, because
    /// then its log is complete enough to vote.</para>
    /// </summary>
    /// <param name="floor">The last term of the earlier replica, or a later one; none if there was no such replica.</param>
    public static RestoredState Joining(Term floor) => new()
    {
        Snapshot = new SnapshotMetadata(LogIndex.None, Term.None, Membership.Empty),
        HardState = floor.IsSome ? new HardState(floor.Next(), ReplicaId.None, LogIndex.None) { Floor = floor } : default,
    };

    /// <summary>Returns a sentence for each rule that the state violates; empty if it is valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        var index = Snapshot.Index;
        var term = Snapshot.Term;
        foreach (var entry in Entries)
        {
            if (entry.Index != index.Next() || entry.Term < term)
            {
                errors.Add($"Entry {entry} cannot follow {index}@{term}.");
                return errors;
            }

            index = entry.Index;
            term = entry.Term;
        }

        Require(
            Entries.Count == 0 || HardState.Term >= term,
            $"The log ends in term {term}, but the hard state is of term {HardState.Term}.");
        Require(HardState.Commit <= index, $"Entry {HardState.Commit} is committed, but the log ends at {index}.");
        Require(Applied <= index, $"Entry {Applied} is applied, but the log ends at {index}.");
        Require(HardState.Term.IsSome || !HardState.Vote.IsSome, $"A vote for {HardState.Vote} needs a term.");
        Require(
            !HardState.Floor.IsSome || HardState.Term > HardState.Floor,
            $"An earlier replica took part up to term {HardState.Floor}, and this one is in term {HardState.Term}.");
        return errors;

        void Require(bool condition, string error)
        {
            if (!condition)
            {
                errors.Add(error);
            }
        }
    }
}
