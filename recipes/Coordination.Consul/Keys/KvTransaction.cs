namespace Coordination.Consul;

/// <summary>
/// Runs Consul's operations atomically. It reads their keys, decides in memory, and commits on the condition that the keys have not
/// changed. If they have, it begins again.
/// </summary>
internal static class KvTransaction
{
    public static async Task<Outcome> RunAsync(
        CoordinationClient client, IReadOnlyList<KvOperation> operations, CancellationToken cancellationToken)
    {
        var byKey = operations.Where(static operation => !operation.IsTree).ToLookup(static operation => operation.Key);
        Key[] lockKeys =
        [
            .. operations.Where(static operation => operation.Verb == KvVerb.Lock)
                .SelectMany(static operation => (Key[])[SessionLayout.TimerOf(operation.Session), SessionLayout.DelayOf(operation.Key)])
                .Distinct(),
        ];
        Operation[] reads =
        [
            .. byKey.Select(static key => Operation.GetRange(KvLayout.RangeOf(key.Key))),
            .. lockKeys.Select(static key => Operation.GetRange(KeyRange.Of(key))),
        ];
        Operation[] trees =
        [
            .. operations.Where(static operation => operation.Verb == KvVerb.GetTree)
                .Select(static operation => Operation.GetRange(KvLayout.TreeOf(operation.Key))),
        ];
        while (true)
        {
            var read = reads is [] ? [] : (await client.KeyValues.When().Then(reads).CommitAsync(cancellationToken)).Results;
            var stored = read.Cast<RangeResult>().SelectMany(static range => range.KeyValues).ToDictionary(static key => key.Key);
            var plan = new KvPlan(operations, stored, EntriesOf(read.Take(byKey.Count)));
            Operation[] commit = [.. trees, .. plan.GetWrites(), .. plan.Unchanged.Values.Select(entry => Permission(client, entry))];
            if (plan.Errors.Count > 0 || commit is [])
            {
                return new Outcome(plan.Errors, plan.GetResults([], 0), 0);
            }

            var written = await client.KeyValues
                .When([.. byKey.Select(key => GuardOf(key, plan)).Concat(lockKeys).Select(key => Unchanged(key, stored))])
                .Then(commit).CommitAsync(cancellationToken);
            if (written.Succeeded)
            {
                var results = plan.GetResults([.. EntriesOf(written.Results.Take(trees.Length))], written.Revision);
                var hasDeleted = written.Results.Any(static result => result is DeleteResult { Deleted: > 0 });
                return new Outcome([], results, hasDeleted ? written.Revision : 0);
            }
        }
    }

    /// <summary>
    /// Returns the key that must not change before the commit. A plain write guards only the attributes, so concurrent plain writes need no
    /// retry. All other operations, and skipped writes, guard the value.
    /// </summary>
    private static Key GuardOf(IGrouping<string, KvOperation> operations, KvPlan plan) =>
        operations.All(static operation => operation.Verb is KvVerb.Set or KvVerb.Delete) && !plan.Unchanged.ContainsKey(operations.Key)
            ? KvLayout.AttributesOf(operations.Key)
            : KvLayout.ValueOf(operations.Key);

    /// <summary>Returns a put whose condition is always false. It makes the store check the write permission for a skipped write.</summary>
    private static Operation Permission(CoordinationClient client, KvEntry entry) => Operation.Transaction(
        client.KeyValues.When(Condition.Missing(KvLayout.ValueOf(entry.Key))).Then(Operation.Put(KvLayout.ValueOf(entry.Key), default)));

    private static Condition Unchanged(Key key, Dictionary<Key, KeyValue> stored) =>
        Condition.ModRevision(key, Comparison.Equal, stored.GetValueOrDefault(key)?.ModRevision ?? 0);

    private static IEnumerable<KvEntry> EntriesOf(IEnumerable<OperationResult> ranges) =>
        ranges.Cast<RangeResult>().SelectMany(static range => KvLayout.Read(range.KeyValues)).DistinctBy(static entry => entry.Key);

    /// <summary>The result of a transaction.</summary>
    /// <param name="Errors">The operations that have failed. After a failure, nothing was changed.</param>
    /// <param name="Results">The entries that the operations return.</param>
    /// <param name="DeletionRevision">The revision if a key was deleted; otherwise 0.</param>
    internal sealed record Outcome(
        IReadOnlyList<(int Operation, string Text)> Errors, IReadOnlyList<KvEntry> Results, long DeletionRevision);
}
