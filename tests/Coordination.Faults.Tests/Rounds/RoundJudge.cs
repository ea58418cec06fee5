using Coordination.Faults.Tests.Load;
using Coordination.Linearizability.Histories;
using Coordination.Linearizability.Leases;
using Coordination.Linearizability.Revisions;
using Coordination.Linearizability.Store;
using Coordination.Linearizability.Verdicts;
using Coordination.Linearizability.Watching;

namespace Coordination.Faults.Tests.Rounds;

/// <summary>
/// Checks a round against etcd's guarantees to clients. Each partition is checked by its own revisions. Keys that moved between partitions
/// are checked by the revisions of both. Then updates the stories with the state after the round.
/// </summary>
internal sealed class RoundJudge(RoundRecord round, PartitionStories partitions)
{
    /// <summary>Checks the round. Returns the number of compared revisions.</summary>
    /// <exception cref="InvalidOperationException">
    /// A guarantee was violated. The message says which one, and by which operations.
    /// </exception>
    public int Judge()
    {
        var revisions = round.Move is { } move ? JudgeMove(move)
            : partitions.Created is { } created ? JudgeBoth(created)
            : JudgeOne();
        Demand("The leases", new LeaseJudge(LimitsOf(round)).Check(round.Leases));
        return revisions;
    }

    internal static void Demand(string what, Verdict verdict)
    {
        if (verdict.Ruling != Ruling.Correct)
        {
            throw new InvalidOperationException($"{what} of the round: {verdict}");
        }
    }

    private int JudgeOne()
    {
        var history = HistoryOf(partitions.Default, _ => true);
        var sequence = Default(history, KeySpace.All.SelectMany(EventsOf)).Judge("the partition");
        DemandWatches(sequence, sequence.Initial.Revision, KeySpace.All);
        Leave(partitions.Default, history, sequence, _ => true);
        return sequence.Revisions.Count;
    }

    private int JudgeBoth(PartitionStory created)
    {
        var ofDefault = HistoryOf(partitions.Default, operation => !IsMovable(operation));
        var ofCreated = HistoryOf(created, IsMovable, withGrants: true);
        var one = Default(ofDefault, EventsOf(KeySpace.Default)).Judge("the default partition");
        var other = new PartitionRecord(created.State, ofCreated, EventsOf(KeySpace.Movable), IsWhole(KeySpace.Movable))
            .Judge("the created partition");
        DemandWatches(one, one.Initial.Revision, [KeySpace.Default]);
        DemandWatches(other, other.Initial.Revision, [KeySpace.Movable]);
        Leave(partitions.Default, ofDefault, one, _ => true);
        Leave(created, ofCreated, other, _ => true);
        return one.Revisions.Count + other.Revisions.Count;
    }

    /// <summary>
    /// The keys belong to the default partition before the revision of the move, and to the new one from then on. The move itself creates
    /// no events. A request for these keys without a response may have taken effect in either partition, but only once. Deletions are an
    /// exception, because one deletion cannot be distinguished from another.
    /// </summary>
    private int JudgeMove(StoreOperation move)
    {
        var moved = move.Answer!.Revision;
        var before = HistoryOf(
            partitions.Default,
            operation => !IsMovable(operation) || operation.Answer is not { } answer || answer.Revision < moved);
        var one = Default([.. before, move], [.. EventsOf(KeySpace.Default), .. EventsOf(KeySpace.Movable).Where(e => e.Revision < moved)])
            .Judge("the default partition");
        Demand("The order of what moved", RevisionChecker.CheckOrder([.. round.History.Where(IsMovable)]));

        var authors = AuthorsOf(one);
        var after = HistoryOf(
            partitions.Default,
            operation => IsMovable(operation) && (operation.Answer is { } answer
                ? answer.Revision >= moved
                : operation.Request is StoreRequest.Delete || !authors.Contains(operation)),
            withGrants: true);
        PartitionStory created = new(
            StoreState.Of(moved, PartitionRecord.StateAt(one, moved - 1, KeySpace.Movable.Range.Contains).FindAll(KeyRange.All)));
        var other = new PartitionRecord(
            created.State, after, EventsOf(KeySpace.Movable).Where(e => e.Revision > moved), IsWhole(KeySpace.Movable))
            .Judge("the created partition");
        DemandWatches(one, one.Initial.Revision, [KeySpace.Default]);
        WriteSequence joined = new(
            one.Initial, [.. one.Revisions.TakeWhile(written => written.Revision <= moved), .. other.Revisions]);
        DemandWatches(joined, moved, [KeySpace.Movable]);
        Leave(partitions.Default, before.Where(operation => !IsMovable(operation)), one, KeySpace.Default.Range.Contains);
        Leave(created, after, other, _ => true);
        partitions.Created = created;
        return one.Revisions.Count + other.Revisions.Count;
    }

    private static bool IsMovable(StoreOperation operation) => KeySpace.Movable.Concerns(operation.Request);

    private static HashSet<StoreOperation> AuthorsOf(WriteSequence sequence) =>
        [.. sequence.Revisions.Select(written => written.Author)];

    private PartitionRecord Default(IReadOnlyList<StoreOperation> history, IEnumerable<StoreEvent> watched) =>
        new(partitions.Default.State, history, watched, KeySpace.All.All(IsWhole));

    private bool IsWhole(KeySpace space) => round.Move is null || round.Watches.Any(watch => watch.Space == space && watch.IsWhole);

    private IEnumerable<StoreEvent> EventsOf(KeySpace space) =>
        round.Watches.Where(watch => watch.Space == space).SelectMany(watch => watch.Events);

    /// <summary>Leases belong to the default partition. The history of any other partition contains only their grants.</summary>
    private StoreOperation[] HistoryOf(PartitionStory partition, Func<StoreOperation, bool> isOf, bool withGrants = false) =>
    [
        .. partition.Unsettled.Where(operation => isOf(operation) || (withGrants && operation.Request is StoreRequest.Grant)),
        .. round.History.Where(isOf),
        .. round.History.Where(operation => withGrants && operation.Request is StoreRequest.Grant)
            .Select(grant => grant with { Outcome = Outcome.Unknown, Answer = null }),
    ];

    private void DemandWatches(WriteSequence sequence, long compacted, IReadOnlyList<KeySpace> spaces) => Demand(
        "The watches",
        new WatchJudge(sequence, compacted).Check(
            [.. round.Watches.Where(watch => spaces.Contains(watch.Space)).SelectMany(watch => watch.Records)]));

    private static void Leave(
        PartitionStory partition, IEnumerable<StoreOperation> history, WriteSequence sequence, Func<string, bool> isOf) =>
        partition.GoOn(PartitionRecord.StateAt(sequence, sequence.LastRevision, isOf), history, AuthorsOf(sequence));

    /// <summary>
    /// A new leader restarts the time to live of each lease. Leases do not expire during an outage, of which a round can have several.
    /// </summary>
    private static LeaseLimits LimitsOf(RoundRecord round) =>
        new() { Elections = [.. round.Elections, .. round.Recoveries], ExpirySlack = new LeaseLimits().ExpirySlack + round.Outage };
}
