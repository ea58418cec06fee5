namespace Coordination.Partitioning.Memory;

/// <summary>
/// The state of the <see cref="ClientMemory"/>, and the pure decision whether a claim fits. Its invariant: if a claim is admitted, so is
/// the same claim with a higher priority, with fewer bytes, or at lower levels.
/// </summary>
/// <param name="Capacity">The memory for all clients.</param>
/// <param name="Sessions">The memory of connections with a session.</param>
/// <param name="Open">The memory of other connections, and of calls and watches.</param>
/// <param name="Data">The memory of large requests and responses.</param>
internal readonly record struct MemoryLevels(long Capacity, long Sessions, long Open, long Data)
{
    /// <summary>The part of the memory that each priority leaves to the next higher one.</summary>
    public const int PercentPerPriority = 3;

    private const int WatchPercent = 60;

    /// <summary>The load that is admitted regardless of heap usage. The largest put fits into it.</summary>
    private const int UncheckedBytesMax = 8 << 20;

    /// <summary>What a connection with about ten calls spares. Its calls, which can be renewals, pass regardless of heap usage.</summary>
    private const int QuietBytesMax = 32 << 10;

    /// <summary>Gets what sessions leave. Calls must still work if the capacity has shrunk since the sessions began.</summary>
    public long Shared => Math.Max(Capacity - Sessions, Capacity / 8);

    /// <summary>Returns why a claim does not fit, if it does not.</summary>
    public Shortage Decide(in Claim claim)
    {
        if (claim.Use == MemoryUse.Copy)
        {
            return Shortage.None;
        }

        var limit = LimitOf(claim.Use, claim.Priority);
        if (claim.IsData)
        {
            var message = claim.HeldBytes + claim.Bytes;
            return message > (this with { Open = 0 }).LimitOf(claim.Use) ? Shortage.TooLarge
                : message > limit ? Shortage.Open
                : Data + claim.Bytes > limit ? Shortage.Data
                : Data + claim.Bytes + claim.SparedBytes > limit ? Shortage.Share
                : Shortage.None;
        }

        // What ranks above watches can exceed the capacity a little, so that data and watches together do not lock it out.
        var excess = (limit - (Shared / 100 * WatchPercent)) / 4;
        return Open + claim.Bytes > limit ? Shortage.Open
            : Open + claim.Bytes + claim.SparedBytes > limit ? Shortage.Share
            : Open + claim.Bytes + Data > Shared + excess ? Shortage.Data
            : Shortage.None;
    }

    /// <summary>Returns the size of all open things, or of all data, up to which a use is admitted.</summary>
    public long LimitOf(MemoryUse use, Priority priority = Priority.Normal) => use switch
    {
        MemoryUse.Watch => PartOf(WatchPercent, priority),
        MemoryUse.Stream => PartOf(75, priority),
        MemoryUse.Call => PartOf(85, priority),
        MemoryUse.Result => Math.Max(0, Shared - Open) / 100 * 70,
        MemoryUse.Message => Math.Max(0, Shared - Open) / 100 * 85,
        _ => long.MaxValue,
    };

    /// <summary>Returns whether a claim is a part of a heavy load: much data, many watches, or many calls of busy connections.</summary>
    public bool NeedsHeapCheck(in Claim claim) =>
        claim.IsData ? Data + claim.Bytes > UncheckedBytesMax
        : claim.Use == MemoryUse.Watch ? Open + claim.Bytes > UncheckedBytesMax
        : claim.SparedBytes > QuietBytesMax && Open + claim.Bytes > 2 * UncheckedBytesMax;

    private long PartOf(int percent, Priority priority) => Shared / 100 * (percent + (PercentPerPriority * (int)priority));
}
