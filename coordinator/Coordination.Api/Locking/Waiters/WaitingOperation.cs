using Coordination.Replication.Waiting;
using Google.Protobuf;

namespace Coordination.Api.Locking.Waiters;

/// <summary>An operation that lasts: an acquisition or an observation. Only its stream uses it, except for <see cref="Wake"/>.</summary>
internal class WaitingOperation(long number, ByteString key, IStreamWaiters waiters) : TableWaiter(key.Memory)
{
    public long Number => number;

    public ByteString RequestKey => key;

    /// <summary>Gets an estimate of its memory, with its part of the table.</summary>
    public virtual long Bytes => 512 + key.Length;

    /// <summary>Gets or sets a value that indicates whether the table decides its next event, and not a transaction.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>Gets or sets a value that indicates whether a confirmation of it is under way.</summary>
    public bool IsConfirming { get; set; }

    public bool HasEnded { get; set; }

    /// <summary>Gets or sets the mod revision in the last event of an observation: 0 for a missing key, null before the first.</summary>
    public long? ReportedRevision { get; set; }

    public override void Wake() => waiters.Wake(this);
}
