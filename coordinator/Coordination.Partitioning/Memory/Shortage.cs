namespace Coordination.Partitioning.Memory;

/// <summary>The reason why a <see cref="Claim"/> is refused.</summary>
internal enum Shortage
{
    None,

    /// <summary>The message would not fit even if the member had no other calls.</summary>
    TooLarge,

    /// <summary>Connections, calls and watches have the memory.</summary>
    Open,

    /// <summary>Large requests and responses have the memory.</summary>
    Data,

    /// <summary>Memory is free, but the caller's connection or application has used up its share.</summary>
    Share,

    /// <summary>The caller's connection has too many unread responses.</summary>
    Backlog,

    /// <summary>Many connections have had many calls at once, and still have their streams.</summary>
    Bursts,

    /// <summary>The reservations leave room, but the measured heap does not.</summary>
    Heap,
}
