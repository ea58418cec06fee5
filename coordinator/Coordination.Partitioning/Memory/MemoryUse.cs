namespace Coordination.Partitioning.Memory;

/// <summary>What <see cref="ClientMemory"/> is reserved for. The longer a use lasts, the earlier it is refused.</summary>
internal enum MemoryUse
{
    /// <summary>A watch, a call that waits, or the locks and registrations of a session.</summary>
    Watch,

    /// <summary>A connection, or a call that can stay open, such as a stream of lease renewals.</summary>
    Stream,

    /// <summary>A unary call.</summary>
    Call,

    /// <summary>The member's own copy of a prefix. It has its own limit, and is never refused.</summary>
    Copy,

    /// <summary>Keys and values that are about to be loaded for a response.</summary>
    Result,

    /// <summary>A large request, or a response that exists already.</summary>
    Message,
}
