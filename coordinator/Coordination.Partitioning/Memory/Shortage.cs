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

    /// <summary>HTTP/2 streams from recent bursts of calls use the memory.</summary>
    Bursts,

    /// <summary>HTTP/2 connections use the memory that a new connection or call needs.</summary>
    Connections,

    /// <summary>The reservations leave room, but the measured heap does not.</summary>
    Heap,
}
