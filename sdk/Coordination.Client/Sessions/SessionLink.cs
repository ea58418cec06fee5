namespace Coordination.Client;

/// <summary>The ways to carry the messages of a session, from the best to the one that every server has.</summary>
internal enum CarrierKind
{
    /// <summary>A WebSocket with its own thread.</summary>
    Socket,

    /// <summary>A stream of gRPC or of grain calls.</summary>
    Call,

    /// <summary>etcd's keep-alive stream. It carries only renewals, so locks use transactions and watches.</summary>
    KeepAlive,
}

/// <summary>One connection of a session, from the attempt to open it. Only the <see cref="SessionMachine"/> changes it.</summary>
/// <param name="address">The endpoint.</param>
/// <param name="kind">The carrier.</param>
internal sealed class SessionLink(Uri address, CarrierKind kind)
{
    public Uri Address => address;

    public CarrierKind Kind => kind;

    /// <summary>Gets the worst carrier that is worth a move from a link that works; null if the session needs any link.</summary>
    public CarrierKind? LastKind { get; init; }

    /// <summary>
    /// Gets or sets a value that indicates whether calls must avoid the client's shared connection, which can lead to a frozen member.
    /// Otherwise they use it, because a member without memory refuses new connections.
    /// </summary>
    public bool NeedsOwnConnection { get; set; }

    /// <summary>Gets or sets the user's token; null to sign in with the password. A carrier that signs in by a call sets it, too.</summary>
    public CallHeaders? Headers { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets or sets the ticks since the attempt began, and later since the member responded.</summary>
    public long Ticks { get; set; }
}
