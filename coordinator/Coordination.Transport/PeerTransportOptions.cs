using System.Net.Sockets;
using Coordination.Transport.Links;
using Coordination.Transport.Snapshots;

namespace Coordination.Transport;

/// <summary>The identity of this member, and the limits of the transport.</summary>
public sealed record PeerTransportOptions
{
    /// <summary>Gets the id of the cluster.</summary>
    public required ClusterId Cluster { get; init; }

    /// <summary>Gets the ids that the cluster had before all other members were removed. Callers with one of them have to stop.</summary>
    public IReadOnlyList<ClusterId> FormerClusters { get; init; } = [];

    /// <summary>Gets the explanation for a caller with another cluster id; null for a message that names both ids.</summary>
    public string? MismatchReason { get; init; }

    /// <summary>Gets the id of this member.</summary>
    public required MemberId Member { get; init; }

    /// <summary>Gets the function that returns the current address of this member; null to send none.</summary>
    public Func<PeerAddress>? GetAddress { get; init; }

    /// <summary>Gets the size at which a batch of messages is sent; the last message may exceed it. Default 1 MiB.</summary>
    public int BatchBytesMax { get; init; } = 1024 * 1024;

    /// <summary>Gets the maximum size of the queue for a peer; further messages are lost. Default 32 MiB.</summary>
    public long QueueBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>Gets the maximum size of a received batch. Default 128 MiB, since an entry can be as large as a request.</summary>
    public int ReceiveBytesMax { get; init; } = 128 * 1024 * 1024;

    /// <summary>Gets the time without data after which a peer is pinged. At least 1 s, which is the default.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the timeout of a ping, after which the connection is closed. A link is closed when a ping is unanswered and nothing else has
    /// arrived for this time plus <see cref="PingInterval"/>. At least 1 s, which is the default.
    /// </summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the timeout for connecting and the handshake. Default 2 s.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets the pause after the first failed attempt to connect. Each further failure doubles it. Default 100 ms.</summary>
    public TimeSpan ReconnectDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the longest pause between attempts to connect. Default 1 s.</summary>
    public TimeSpan ReconnectDelayMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the maximum number of pending requests to one peer; further ones are not sent. Default 8192.</summary>
    public int ForwardsMax { get; init; } = 8192;

    /// <summary>Gets the maximum size of pending requests to one peer. Default 32 MiB.</summary>
    public long ForwardBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>
    /// Gets the time that a request waits for a slow link; after that it is not sent. So requests that have timed out do not delay new
    /// ones. Default 5 s.
    /// </summary>
    public TimeSpan ForwardWaitMax { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the maximum number of requests from one peer that are executed concurrently. Default 4096.</summary>
    public int ForwardedWorkMax { get; init; } = 4096;

    /// <summary>Gets the size of a snapshot's chunks, at most 256 KiB. Default 128 KiB.</summary>
    public int SnapshotChunkBytes { get; init; } = 128 * 1024;

    /// <summary>Gets the number of broken transfers in a row without progress after which sending a snapshot fails. Default 3.</summary>
    public int SnapshotBreaksMax { get; init; } = 3;

    /// <summary>
    /// Gets a value that indicates whether the peer port passes connections that are not HTTP to <see
    /// cref="PeerNetwork.TryAccept(Socket)"/>.
    /// </summary>
    public bool AcceptsDirectConnections { get; init; }

    /// <summary>Gets what runs the TLS handshake with peers whose URLs need it; null if there are none.</summary>
    public StreamSecurity? Security { get; init; }

    /// <summary>Checks the limits.</summary>
    /// <exception cref="ArgumentException">A limit is invalid; the message names it.</exception>
    internal void Validate()
    {
        var second = TimeSpan.FromSeconds(1);
        Require(Member.IsSome, "The id of a member must not be 0.");
        Require(PingInterval >= second && PingTimeout >= second, "Pings need at least a second between them, and to be answered.");
        Require(
            ReconnectDelay > TimeSpan.Zero && ReconnectDelayMax >= ReconnectDelay,
            $"The pause between attempts to connect must grow from more than 0, not from {ReconnectDelay} to {ReconnectDelayMax}.");
        Require(
            SnapshotChunkBytes is > 0 and <= SnapshotReception.ChunkBytesMax,
            $"A chunk of a snapshot has 1 to {SnapshotReception.ChunkBytesMax} bytes, not {SnapshotChunkBytes}.");
        Require(
            ForwardsMax > 0 && ForwardedWorkMax > 0 && SnapshotBreaksMax > 0 && BatchBytesMax > 0 && QueueBytesMax > 0,
            "Limits must be positive.");
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new ArgumentException(otherwise);
        }
    }
}
