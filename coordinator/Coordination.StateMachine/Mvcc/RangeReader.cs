using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Mvcc;

/// <summary>Executes a range request on a <see cref="StoreView"/>.</summary>
/// <param name="view">The state to read.</param>
/// <param name="budget">The limits, beyond which the result is incomplete; null for none.</param>
internal readonly struct RangeReader(StoreView view, ResultBudget? budget = null)
{
    /// <summary>The number of collected versions between two checks of their memory.</summary>
    private const int CheckedVersions = 1024;

    /// <summary>The memory of a collected version, which is a new object if it is superseded.</summary>
    private const int VersionBytes = 96;

    private static readonly RangeResult Nothing = new([], 0, false);

    public ApplyError Read(RangeOperation operation, out RangeResult result)
    {
        result = Nothing;
        if (!view.Ownership.IsWhole && !view.Ownership.Owns(operation.Range))
        {
            return ApplyError.WrongPartition;
        }

        var revision = view.Resolve(operation.Revision);
        if (revision > view.Revision)
        {
            return ApplyError.FutureRevision;
        }

        if (revision < view.CompactRevision)
        {
            return ApplyError.Compacted;
        }

        if (budget is { IsExceeded: true })
        {
            return ApplyError.None;
        }

        if (operation.CountOnly)
        {
            var total = Count(operation.Range, revision);
            if (!view.IsIntact(revision))
            {
                return ApplyError.Compacted;
            }

            result = new RangeResult([], total, false);
            return ApplyError.None;
        }

        var isPlain = IsPlain(operation);
        var wanted = operation.Limit > 0 && isPlain ? operation.Limit : long.MaxValue;
        var versions = Collect(operation, revision, wanted, out var sawAll);
        var count = sawAll && isPlain ? versions.Count : Count(operation.Range, revision);
        if (!view.IsIntact(revision))
        {
            return ApplyError.Compacted;
        }

        return budget is { IsExceeded: true } ? ApplyError.None : Finish(operation, versions, count, sawAll, out result);
    }

    /// <summary>Returns whether the result is in key order and without filters, so that the search can stop at the limit.</summary>
    public static bool IsPlain(RangeOperation operation) =>
        operation is { MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0, Target: SortTarget.Key }
        && operation is { Order: not SortOrder.Descend, LeasedOnly: false };

    private static bool Passes(KeyVersion version, RangeOperation operation) =>
        (!operation.LeasedOnly || version.Lease != 0)
        && (operation.MinModRevision == 0 || version.Modified.Main >= operation.MinModRevision)
        && (operation.MaxModRevision == 0 || version.Modified.Main <= operation.MaxModRevision)
        && (operation.MinCreateRevision == 0 || version.CreateRevision >= operation.MinCreateRevision)
        && (operation.MaxCreateRevision == 0 || version.CreateRevision <= operation.MaxCreateRevision);

    private ApplyError Finish(
        RangeOperation operation, List<KeyVersion> versions, long count, bool sawAll, out RangeResult result)
    {
        result = Nothing;
        var needsValues = !operation.KeysOnly || operation.Target == SortTarget.Value;
        if (!Sorter.NeedsValues(operation))
        {
            Sorter.Sort(versions, operation);
        }

        var more = !sawAll;
        if (operation.Limit > 0 && versions.Count > operation.Limit && !Sorter.NeedsValues(operation))
        {
            versions.RemoveRange((int)operation.Limit, versions.Count - (int)operation.Limit);
            more = true;
        }

        if (!TryReserve(versions, needsValues))
        {
            return ApplyError.None;
        }

        var items = new List<KeyValue>(versions.Count);
        foreach (var version in versions)
        {
            var value = needsValues ? view.FindValue(version) : default(ReadOnlyMemory<byte>);
            if (value is null)
            {
                return ApplyError.Compacted;
            }

            // The index does not know the length of a superseded value.
            if (version.ValueLength < 0 && !TryReserve(0, value.Value.Length))
            {
                return ApplyError.None;
            }

            items.Add(new KeyValue(
                version.Key, value.Value, version.CreateRevision, version.Modified.Main, version.Version, version.Lease));
        }

        if (Sorter.NeedsValues(operation))
        {
            more = SortByValue(operation, items);
        }

        result = new RangeResult(items, count, more);
        return ApplyError.None;
    }

    private bool TryReserve(List<KeyVersion> versions, bool needsValues)
    {
        var bytes = 0L;
        foreach (var version in versions)
        {
            bytes += version.Key.Length + (needsValues ? Math.Max(0, version.ValueLength) : 0);
        }

        return TryReserve(versions.Count, bytes);
    }

    private bool TryReserve(int keys, long bytes) =>
        budget is null || (budget.TryTakeAll(keys, bytes) && budget.TrySpend(WriteCost.StepsToLoad(keys, bytes)));

    private static bool SortByValue(RangeOperation operation, List<KeyValue> items)
    {
        Sorter.SortByValue(items, operation.Order);
        var more = operation.Limit > 0 && items.Count > operation.Limit;
        if (more)
        {
            items.RemoveRange((int)operation.Limit, items.Count - (int)operation.Limit);
        }

        if (operation.KeysOnly)
        {
            for (var i = 0; i < items.Count; i++)
            {
                items[i] = items[i] with { Value = default };
            }
        }

        return more;
    }

    private List<KeyVersion> Collect(RangeOperation operation, long revision, long wanted, out bool sawAll)
    {
        var versions = new List<KeyVersion>();
        sawAll = true;
        if (operation.Range.IsSingleKey)
        {
            if (Existing(view.Index.Find(operation.Range.Start), revision) is { } only && Passes(only, operation))
            {
                versions.Add(only);
            }

            return versions;
        }

        var lengthMax = Sorter.LengthMax(operation);
        var steps = WriteCost.StepsToVisit(operation.Range);
        var cursor = view.Index.Scan(operation.Range);
        while (cursor.MoveNext() && budget?.TrySpend(steps) != false)
        {
            if (Existing(cursor.Current, revision) is not { } version || !Passes(version, operation))
            {
                continue;
            }

            if (versions.Count >= wanted)
            {
                sawAll = false;
                break;
            }

            versions.Add(version);
            if (versions.Count % CheckedVersions == 0 && budget?.HasRoom((long)versions.Count * VersionBytes) == false)
            {
                break;
            }

            if (versions.Count >= lengthMax)
            {
                budget?.TrySpend((long)versions.Count * WriteCost.SortSteps);
                Sorter.Shorten(versions, operation);
            }
        }

        return versions;
    }

    private long Count(KeyRange range, long revision)
    {
        var visited = 0L;
        var count = revision == view.Revision ? view.Index.CountLive(range) : view.Index.CountLive(range, revision, ref visited);
        budget?.TrySpend(visited);
        return count;
    }

    private static KeyVersion? Existing(KeyVersion? newest, long revision) =>
        newest?.At(revision) is { IsTombstone: false } version ? version : null;
}
