using Coordination.Partitioning.Requests;

namespace Coordination.Partitioning.Memory;

/// <summary>The refusals for lack of <see cref="ClientMemory"/>. They are not etcd's, which would run out of memory.</summary>
internal static class MemoryRefusals
{
    /// <summary>The .NET client recognizes this text, and watches at another member.</summary>
    private const string NoWatches = "coordination: this member has no memory for more watches and waiting calls";

    private const string TooLargeNow = "coordination: the response is too large for the memory that is free now";

    public static readonly Refusal CopyTooLarge = new(
        RefusalKind.ResourceExhausted,
        "coordination: this member has no memory for a copy of the watched keys; watch fewer keys, or give it more memory");

    public static readonly Refusal Busy = new(
        RefusalKind.Unavailable, "coordination: other large responses use the memory of this member; retry later");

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

    /// <summary>Returns the refusal of a response that an idle member may have the memory for.</summary>
    public static Refusal ResponseTooLargeNow(Shortage shortage) =>
        new(RefusalKind.ResourceExhausted, $"{TooLargeNow}: {CauseOf(shortage)}; retry later, or read the keys in smaller pages");

    public static bool IsTooLargeNow(string text) => text.StartsWith(TooLargeNow, StringComparison.Ordinal);

    /// <summary>Returns whether a smaller response can succeed.</summary>
    public static bool IsResponseTooLarge(Refusal refusal) => refusal == ResponseTooLarge || IsTooLargeNow(refusal.Text);

    /// <summary>Returns the refusal for a shortage.</summary>
    public static Refusal Of(MemoryUse use, Shortage shortage) => (use, shortage) switch
    {
        (MemoryUse.Watch, Shortage.Open) => new(RefusalKind.ResourceExhausted, $"{NoWatches}; close unused ones, or give it more memory"),
        (MemoryUse.Watch, Shortage.Share) => new(RefusalKind.ResourceExhausted, $"{NoWatches}: {CauseOf(shortage)}; close unused ones"),
        (MemoryUse.Watch, _) => new(RefusalKind.Unavailable, $"{NoWatches}: {CauseOf(shortage)}; retry later"),
        (MemoryUse.Message, Shortage.TooLarge) => RequestTooLarge,
        (MemoryUse.Result, Shortage.TooLarge) => ResponseTooLarge,
        _ => Refusals.Overloaded(CauseOf(shortage)),
    };

    public static string CauseOf(Shortage shortage) => shortage switch
    {
        Shortage.Open => "too many connections, calls and watches are open",
        Shortage.Data => "large requests and responses are in progress",
        Shortage.Share => "the connection or application has used up its share",
        Shortage.Backlog => "the connection has too many unread responses",
        Shortage.Bursts => "many connections have sent bursts of calls",
        Shortage.Connections => "too many HTTP/2 connections are open for this memory limit",
        Shortage.Heap => "the heap of the process is nearly full",
        _ => "the message is too large",
    };
}
