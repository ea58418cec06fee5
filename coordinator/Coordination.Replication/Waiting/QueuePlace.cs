namespace Coordination.Replication.Waiting;

/// <summary>A waiter of a <see cref="QueueCopy"/>, with the values that it had at its last check.</summary>
internal sealed record QueuePlace(TableWaiter Waiter, int Permits, long Token, long Number)
{
    /// <summary>Gets the order in which waiters with equal permits get their turn. Several can wait for one key.</summary>
    public static IComparer<QueuePlace> Order { get; } =
        Comparer<QueuePlace>.Create(static (a, b) => (a.Token, a.Number).CompareTo((b.Token, b.Number)));
}
