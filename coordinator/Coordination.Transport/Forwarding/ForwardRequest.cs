using Coordination.Raft.Identity;

namespace Coordination.Transport.Forwarding;

/// <summary>A request that one member forwards to another, usually to the partition's leader.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Kind">The kind of the payload, defined by the sender and the receiver.</param>
/// <param name="Payload">The payload, which is opaque to the transport.</param>
public readonly record struct ForwardRequest(PartitionId Partition, byte Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// Gets a value that indicates whether the caller may continue on the thread that receives the responses, because it needs little time.
    /// </summary>
    public bool AllowSynchronousContinuations { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the request passes those that wait for a slow link. It and its response must be small.
    /// </summary>
    public bool IsUrgent { get; init; }
}

/// <summary>The response to a forwarded request.</summary>
/// <param name="Failure">0 for success; other codes are defined by the sender and the receiver.</param>
/// <param name="Payload">The payload, which is opaque to the transport. Its memory manager is disposed after it was sent.</param>
public readonly record struct ForwardAnswer(uint Failure, ReadOnlyMemory<byte> Payload);
