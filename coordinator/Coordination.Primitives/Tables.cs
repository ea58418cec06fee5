namespace Coordination;

/// <summary>Frees the unused part of hash tables. A stream would otherwise keep the memory of its peak, which nothing counts.</summary>
public static class Tables
{
    private const int CapacityMin = 64;

    /// <summary>Returns a smaller copy of a mostly empty table, or the table itself. A running enumeration stays valid.</summary>
    public static Dictionary<TKey, TValue> Shrink<TKey, TValue>(Dictionary<TKey, TValue> table)
        where TKey : notnull =>
        table is { Capacity: > CapacityMin } && table.Count < table.Capacity / 4 ? new(table, table.Comparer) : table;
}
