namespace Coordination.Proxy;

/// <summary>Counts the pending requests of one service. Any thread.</summary>
internal sealed class PendingRequests
{
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <summary>Gets or sets a value that indicates whether the proxy no longer has the service.</summary>
    public bool IsServiceRemoved { get; set; }

    public void Add() => Interlocked.Increment(ref _count);

    public void Remove() => Interlocked.Decrement(ref _count);
}
