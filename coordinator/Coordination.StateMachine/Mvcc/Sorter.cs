using Coordination.StateMachine.Commands;

namespace Coordination.StateMachine.Mvcc;

/// <summary>Sorts the results of range requests. All sorts are stable, so equal items stay in key order.</summary>
internal static class Sorter
{
    private const int LengthMin = 1024;
    private const int LimitMax = 1 << 24;

    private static readonly Comparer<ReadOnlyMemory<byte>> ValueOrder =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    /// <summary>Returns whether sorting needs the values, which are not in the index.</summary>
    public static bool NeedsValues(RangeOperation operation) => operation.Target == SortTarget.Value;

    /// <summary>
    /// Returns the number of versions at which <see cref="Shorten"/> removes those that cannot be in the result. So requests for the newest
    /// of a million keys need neither the memory nor the time to sort all of them.
    /// </summary>
    public static int LengthMax(RangeOperation operation) => operation.Limit is > 0 and < LimitMax && !NeedsValues(operation)
        ? Math.Max(LengthMin, 4 * (int)operation.Limit)
        : int.MaxValue;

    /// <summary>Keeps the first versions in the order of the request: one more than the limit, which shows that there are more.</summary>
    public static void Shorten(List<KeyVersion> versions, RangeOperation operation)
    {
        var surplus = versions.Count - (int)operation.Limit - 1;
        if (surplus <= 0)
        {
            return;
        }

        // The keys are still in their order, which further versions continue.
        var isReversed = operation is { Target: SortTarget.Key, Order: SortOrder.Descend };
        if (!isReversed)
        {
            Sort(versions, operation);
        }

        versions.RemoveRange(isReversed ? 0 : versions.Count - surplus, surplus);
    }

    /// <summary>Sorts by any property except the value.</summary>
    public static void Sort(List<KeyVersion> versions, RangeOperation operation)
    {
        switch (operation.Target)
        {
            case SortTarget.Key when operation.Order == SortOrder.Descend:
                versions.Reverse();
                break;
            case SortTarget.Version:
                SortBy(versions, operation.Order, static version => version.Version);
                break;
            case SortTarget.Create:
                SortBy(versions, operation.Order, static version => version.CreateRevision);
                break;
            case SortTarget.Mod:
                SortBy(versions, operation.Order, static version => version.Modified.Main);
                break;
            default:
                break;
        }
    }

    /// <summary>Sorts by the value, bytewise.</summary>
    public static void SortByValue(List<KeyValue> items, SortOrder order) => SortBy(items, order, static item => item.Value, ValueOrder);

    /// <summary>Ties need no comparison of the keys, which can be long: the items are in key order already.</summary>
    private static void SortBy<TItem, TKey>(List<TItem> items, SortOrder order, Func<TItem, TKey> selector, IComparer<TKey>? keys = null)
    {
        var sorted = (order == SortOrder.Descend ? items.OrderByDescending(selector, keys) : items.OrderBy(selector, keys)).ToArray();
        items.Clear();
        items.AddRange(sorted);
    }
}
