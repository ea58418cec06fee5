namespace Coordination.Transport.Links;

/// <summary>The state of the link to a peer, for metrics. The values are not read atomically.</summary>
public sealed record LinkStatus
{
    /// <summary>Gets the peer.</summary>
    public required MemberId Peer { get; init; }

    /// <summary>Gets the peer's URLs in the order in which they are tried.</summary>
    public required IReadOnlyList<Uri> Urls { get; init; }

    /// <summary>Gets the time of the connection; null without a connection.</summary>
    public required DateTimeOffset? ConnectedSince { get; init; }

    /// <summary>Gets the time since the connection broke or the first attempt failed; null while there is a connection.</summary>
    public TimeSpan? DownTime { get; init; }

    /// <summary>Gets the reason for the last failed or broken connection; null if there was none.</summary>
    public required string? LastError { get; init; }

    /// <summary>Gets the number of messages written to the connection.</summary>
    public required long MessagesSent { get; init; }

    /// <summary>Gets the encoded size of these messages in bytes.</summary>
    public required long BytesSent { get; init; }

    /// <summary>Gets the number of their batches.</summary>
    public required long BatchesSent { get; init; }

    /// <summary>Gets the number of messages received from the peer.</summary>
    public required long MessagesReceived { get; init; }

    /// <summary>Gets the encoded size of the received messages in bytes.</summary>
    public required long BytesReceived { get; init; }

    /// <summary>Gets the number of messages that were dropped because there was no connection or the queue was full.</summary>
    public required long MessagesDropped { get; init; }

    /// <summary>Gets the payload bytes of messages, forwarded requests, answers and snapshots that were sent to the peer.</summary>
    public required long TrafficSent { get; init; }

    /// <summary>Gets the payload bytes of messages, forwarded requests, answers and snapshots that the peer sent.</summary>
    public required long TrafficReceived { get; init; }

    /// <summary>Gets the number of dropped messages, broken connections and failed attempts to connect.</summary>
    public required long SendFailures { get; init; }

    /// <summary>Gets the number of streams from the peer that ended because their content could not be read.</summary>
    public required long ReceiveFailures { get; init; }

    /// <summary>Gets the number of connections to the peer that broke.</summary>
    public required long Disconnections { get; init; }

    /// <summary>Gets the size of the queued and currently written messages in bytes.</summary>
    public required long QueuedBytes { get; init; }

    /// <summary>Gets the number of forwarded requests without a response.</summary>
    public required int ForwardsPending { get; init; }

    /// <summary>Gets the round-trip times to the peer since its URLs were set.</summary>
    public required RoundTripTimes RoundTrips { get; init; }
}
