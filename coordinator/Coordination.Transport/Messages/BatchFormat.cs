namespace Coordination.Transport.Messages;

/// <summary>
/// The constants of the batch format, see docs/internals/peer-protocol.md.
/// </summary>
internal static class BatchFormat
{
    /// <summary>The first byte of every batch.</summary>
    public const byte Version = 1;

    /// <summary>The bits of a message's first byte that hold its kind.</summary>
    public const byte KindMask = 0x1F;

    /// <summary>Set in a message's first byte if its replicas differ from those of the previous message.</summary>
    public const byte HasReplicas = 0x20;

    /// <summary>The minimum size of an entry: one byte each for kind, term and length.</summary>
    public const int EntryBytesMin = 3;
}
