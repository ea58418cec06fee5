using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Estimates the <see cref="WriteCost"/> of one write from the index. It stops at <see cref="StoreView.WriteStepsMax"/>, so its own work is
/// bounded. It counts the steps of both branches of a transaction.
/// </summary>
internal struct WriteEstimator(StoreView view)
{
    /// <summary>The steps to find the start of a range.</summary>
    private const int SeekSteps = 64;

    /// <summary>The assumed size of a key with a superseded value, whose length the index does not know.</summary>
    private const long UnknownBytes = 2 << 20;

    /// <summary>Limits the compared and sorted values to about 32 MB. They can come from disk, and renewals wait for the write.</summary>
    private const int ValueWeight = 8;

    private long _steps;
    private long _puts;
    private long _deleted;
    private long _scans;
    private long _operations;

    private readonly bool HasStopped => _steps > view.WriteStepsMax;

    public static long CountScannedKeys(KeyTreeSnapshot index, Operation operation, long limit)
    {
        return RangesOf(operation).Where(static range => !range.IsSingleKey)
            .Aggregate(0L, (keys, range) => keys > limit ? keys : keys + index.Measure(range, needsBytes: false).Entries);

        static IEnumerable<KeyRange> RangesOf(Operation operation) => operation switch
        {
            DeleteRangeOperation delete => [delete.Range],
            RangeOperation range => [range.Range],
            TxnOperation txn => txn.Success.Concat(txn.Failure).SelectMany(RangesOf).Concat(txn.Comparisons.Select(each => each.Range)),
            _ => [],
        };
    }

    public WriteCost Estimate(Operation operation)
    {
        var bytes = Add(operation);
        return new WriteCost(_steps, bytes) { Operations = _operations };
    }

    public WriteWork EstimateWork(Operation operation)
    {
        var bytes = Add(operation);
        return new WriteWork(_steps, _scans, _puts + _deleted) { ResultBytes = bytes };
    }

    /// <summary>Counts the steps of an operation, and returns its bytes.</summary>
    private long Add(Operation operation)
    {
        switch (operation)
        {
            case PutOperation put:
                _puts++;
                return ResultBudget.Estimate(view.Index, put);
            case DeleteRangeOperation delete:
                var size = Scan(delete.Range, delete.ReturnPrevious);
                _deleted += size.Entries;
                return size.Bytes;
            case RangeOperation range:
                return AddRange(range);
            case TxnOperation txn:
                _operations += txn.Comparisons.Count + txn.Success.Count + txn.Failure.Count;
                for (var i = 0; i < txn.Comparisons.Count && !HasStopped; i++)
                {
                    AddComparison(txn.Comparisons[i]);
                }

                return Math.Max(AddAll(txn.Success), AddAll(txn.Failure));
            default:
                return 0;
        }
    }

    private long AddAll(IReadOnlyList<Operation> operations)
    {
        if (operations is KeyWrites compact)
        {
            foreach (var write in compact.Items)
            {
                (_operations, _puts, _deleted) = (_operations + 2, _puts + (write.IsPut ? 1 : 0), _deleted + (write.IsPut ? 0 : 1));
            }

            return 0;
        }

        var bytes = 0L;
        for (var i = 0; i < operations.Count && !HasStopped; i++)
        {
            bytes += Add(operations[i]);
        }

        return bytes;
    }

    private void AddComparison(Comparison comparison)
    {
        _scans += comparison.Target == CompareTarget.Value ? 1 : 0;
        if (Scan(comparison.Range, comparison.Target == CompareTarget.Value).Bytes is > 0 and var bytes)
        {
            _steps += StepsToCompare(comparison.Range.IsSingleKey ? 1 : view.Index.CountLive(comparison.Range), bytes);
        }
    }

    /// <summary>The size includes the objects of each key, which are not loaded.</summary>
    private static long StepsToCompare(long keys, long bytes) =>
        WriteCost.StepsToLoad(keys, Math.Max(bytes, ValueWeight * (bytes - (keys * ResultBudget.ItemBytes))));

    private long AddRange(RangeOperation range)
    {
        var isPlain = RangeReader.IsPlain(range);
        if (range.Revision <= 0 && (range.CountOnly || (isPlain && range.Limit > 0)))
        {
            return range.CountOnly ? 0 : AddFirstKeys(range);
        }

        var size = Scan(range.Range, needsBytes: range.Revision <= 0);
        _steps += isPlain ? 0 : WriteCost.SortSteps * (range.Revision > 0 ? size.Entries : view.Index.CountLive(range.Range));
        if (Sorter.NeedsValues(range) && !range.CountOnly)
        {
            // Sorting loads all values, whatever the limit is, and compares them.
            _steps += StepsToCompare(size.Entries, size.Bytes);
        }

        var keys = range.CountOnly ? 0 : range.Limit > 0 && !Sorter.NeedsValues(range) ? Math.Min(range.Limit, size.Entries) : size.Entries;
        return range.Revision > 0 ? keys * UnknownBytes : Math.Min(size.Bytes, keys * size.LargestBytes);
    }

    private long AddFirstKeys(RangeOperation range)
    {
        var (bytes, keys, steps) = (0L, 0L, WriteCost.StepsToVisit(range.Range));
        _steps += SeekSteps + Math.Min(_puts, range.Limit);
        if (!range.Range.IsSingleKey)
        {
            // Earlier operations can delete the first keys. The reader then passes them, and the deleted keys behind them.
            var (entries, live) = (view.Index.Measure(range.Range, needsBytes: false).Entries, view.Index.CountLive(range.Range));
            _steps += (entries - live + Math.Min(_deleted, live + _puts)) * steps;
            _scans += steps;
        }

        // The reader looks for one more key than it returns.
        var cursor = view.Index.Scan(range.Range);
        while (keys <= range.Limit && cursor.MoveNext())
        {
            _steps += cursor.Current.IsTombstone ? 0 : steps;
            bytes += keys < range.Limit ? ResultBudget.SizeOf(cursor.Current, !range.KeysOnly) : 0;
            keys += cursor.Current.IsTombstone ? 0 : 1;
        }

        return bytes;
    }

    private RangeSize Scan(KeyRange range, bool needsBytes)
    {
        if (range.IsSingleKey)
        {
            var bytes = needsBytes ? ResultBudget.SizeOf(view.Index.Find(range.Start), hasValue: true) : 0;
            return new RangeSize(1, bytes, bytes);
        }

        // Earlier puts of the same transaction can be in the range.
        var size = view.Index.Measure(range, needsBytes);
        _steps += SeekSteps + ((size.Entries + _puts) * WriteCost.StepsToVisit(range));
        _scans += WriteCost.StepsToVisit(range);
        return size;
    }
}
