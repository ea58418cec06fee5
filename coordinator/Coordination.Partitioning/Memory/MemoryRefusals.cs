using Coordination.Partitioning.Requests;

namespace Coordination.Partitioning.Memory;

/// <summary>The refusals for lack of <see cref="ClientMemory"/>. They are not etcd's, which would run out of memory.</summary>
internal static class MemoryRefusals
{
    public static readonly Refusal TooManyWatches = new(
        RefusalKind.ResourceExhausted,
        "coordination: this member has no memory for more watches and waiting calls; close unused ones, or give it more memory");

    public static readonly Refusal CopyTooLarge = new(
        RefusalKind.ResourceExhausted,
        "coordination: this member has no memory for a copy of the watched keys; watch fewer keys, or give it more memory");

    public static readonly Refusal Busy = new(
        RefusalKind.ResourceExhausted, "coordination: other large responses use the memory of this member; retry later");

    public static readonly Refusal ResponseDropped = new(
        RefusalKind.Unavailable, "coordination: the request was executed, but this member has no memory for its response now");

    public static readonly Refusal ResponseOutdated = new(
        RefusalKind.Unavailable, "coordination: the keys of this large response were compacted or moved while it was sent; read again");

    public static readonly Refusal RequestTooLarge = new(
        RefusalKind.ResourceExhausted, "coordination: the request is too large for the memory of this member; split it");

    /// <summary>The .NET client recognizes this text, and reads smaller pages.</summary>
    public static readonly Refusal ResponseTooLarge = new(
        RefusalKind.ResourceExhausted,
        "coordination: the response is too large for the memory of this member; read the keys in pages with a limit, sorted only by key");
}
