using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>How far a <see cref="LockTicket"/> has come.</summary>
internal enum LockStage : byte
{
    Entering,
    Waiting,
    Holding,
    Releasing,
    Ended,
}

/// <summary>How far the confirmation of a <see cref="LockTicket"/> has come.</summary>
internal enum ConfirmationStage : byte
{
    None,
    Due,
    Sent,
}

/// <summary>What a server has reported about a <see cref="LockTicket"/>.</summary>
internal enum LockOutcome : byte
{
    Queued,
    Granted,

    /// <summary>The waiter is at the head, but the lock has a delay marker.</summary>
    Delayed,
    Busy,
    Lost,

    /// <summary>A holder's key was not confirmed for its time to live, or may no longer be read. It can still exist.</summary>
    Unconfirmed,
    Released,

    /// <summary>The write of a registration has its result.</summary>
    Registered,

    /// <summary>The stream does not serve the ticket any more. Its owner continues with transactions and watches.</summary>
    Refused,

    /// <summary>The ticket continues, but the time for which its owner waits is up.</summary>
    Late,
}

/// <summary>
/// One position in a queue, from its acquisition to its release; or one write or observation of a registration. Only
/// <see cref="LockStreamClient"/> changes it.
/// </summary>
/// <param name="operation">The first attempt, without a number.</param>
internal class LockTicket(V1.LockOperation operation)
{
    public V1.LockOperation Operation => operation;

    /// <summary>Gets the acquisition; null for a registration.</summary>
    public V1.AcquireOperation? Acquisition => operation.Acquire;

    /// <summary>Gets the time for which a hold lasts without a confirmation.</summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.MaxValue;

    /// <summary>Gets or sets the lease of its key. It is confirmed together with the renewals of that lease.</summary>
    public long Lease { get; set; } = operation.Acquire?.LeaseId ?? 0;

    public LockStage Stage { get; set; }

    public ConfirmationStage Confirmation { get; set; }

    /// <summary>Gets or sets the number of ticks since the last request that has confirmed it.</summary>
    public long UnconfirmedTicks { get; set; }

    /// <summary>Gets or sets the create revision of the key; 0 until a server has reported it.</summary>
    public long Token { get; set; }

    /// <summary>Gets or sets a value that indicates whether an attempt without a known outcome can still create the key.</summary>
    public bool MayArriveLate { get; set; }

    /// <summary>Gets or sets the number of its operation on the current stream; 0 for none.</summary>
    public long Number { get; set; }

    /// <summary>Gets or sets the number of the acquisition that its unsent release ends; 0 for none.</summary>
    public long ReleasedNumber { get; set; }

    public bool IsUnsent { get; set; }

    /// <summary>Gets or sets a value that indicates whether it is sent only if it lasts, which saves short holds its cost.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Gets or sets the number of streams in a row that have not answered it in time.</summary>
    public int LateStreams { get; set; }

    /// <summary>Gets or sets how often its entry, and later its release, was sent.</summary>
    public int Attempts { get; set; }

    /// <summary>Gets or sets the number of ticks for which the current stream has not answered it, or only with failures.</summary>
    public int Ticks { get; set; }

    /// <summary>Gets a value that indicates whether its owner waits for an outcome, and its time for that is up.</summary>
    public virtual bool IsOverdue => false;

    /// <summary>Receives an event with the state of a registration's key.</summary>
    public virtual void OnKey(V1.LockEvent state)
    {
    }

    /// <summary>Tells the ticket's owner an outcome.</summary>
    public virtual void Report(LockOutcome outcome)
    {
    }
}
