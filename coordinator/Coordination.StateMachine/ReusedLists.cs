namespace Coordination.StateMachine;

/// <summary>Clears the lists that all commands of a partition reuse.</summary>
internal static class ReusedLists
{
    private const int CapacityMax = 16_384;

    /// <summary>Clears a list, and frees its array if a large command has made it large.</summary>
    public static void ClearAndShrink<T>(this List<T> list)
    {
        list.Clear();
        if (list.Capacity > CapacityMax)
        {
            list.Capacity = 0;
        }
    }
}
