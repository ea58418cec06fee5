namespace Coordination.Client;

/// <summary>An endpoint and its health. Guarded by the lock of <see cref="EndpointPool"/>.</summary>
internal sealed class PooledEndpoint(Endpoint endpoint)
{
    private readonly EndpointOutage _outage = new();
    private bool _wasListed;
    private bool _hadOtherCluster;

    public Endpoint Endpoint => endpoint;

    /// <summary>Gets the number of consecutive failures.</summary>
    public int Failures { get; private set; }

    /// <summary>Gets the end of the back-off on the pool's clock; zero for a healthy endpoint.</summary>
    public TimeSpan AvoidedUntil { get; private set; }

    /// <summary>Gets or sets the position of its last failure among those of all endpoints.</summary>
    public long LastFailure { get; set; }

    /// <summary>Gets or sets a value that indicates whether it is in the client's zone.</summary>
    public bool IsNear { get; set; }

    /// <summary>Gets a value that indicates whether it was a member, and is none any more.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>Notes whether the newest list of members has it.</summary>
    public void SetListed(bool isListed)
    {
        (HasLeft, _wasListed) = (_wasListed && !isListed, _wasListed || isListed);
        IsNear &= !HasLeft;
    }

    /// <summary>Begins a back-off. Returns whether to log the failure. Another cluster is news, even after other failures.</summary>
    public bool Fail(TimeSpan now, TimeSpan backoff, bool isOtherCluster)
    {
        var isNews = isOtherCluster && !_hadOtherCluster;
        (Failures, AvoidedUntil, _hadOtherCluster) = (Failures + 1, now + backoff, _hadOtherCluster || isOtherCluster);
        return _outage.Fail(now) || isNews;
    }

    /// <summary>Ends the back-off. Returns the duration of the outage if it is to be logged.</summary>
    public TimeSpan? Recover(TimeSpan now)
    {
        (Failures, AvoidedUntil, LastFailure) = (0, TimeSpan.Zero, 0);
        return _outage.End(now);
    }
}
