namespace Coordination.Api.Timelines;

/// <summary>A period in the timeline of a name, or a summary of several short holds. All members give it the same revision.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="Revision">The fencing token, the term, or the revision at the start. A summary has the token of its last hold.</param>
/// <param name="Holder">The process, instance or member.</param>
/// <param name="Start">When it began.</param>
/// <param name="End">When it ended, or when it was last seen.</param>
/// <param name="Ending">Why it ended.</param>
internal sealed record TimelineRecord(RecordKind Kind, long Revision, Holder Holder, long Start, long End, Ending Ending)
{
    /// <summary>Holds of this length are never summarized.</summary>
    public const long LongHoldMilliseconds = 10_000;

    /// <summary>Gets the token of a summary's first hold.</summary>
    public long FirstRevision { get; init; } = Revision;

    public long Count { get; init; } = 1;

    public long Lease { get; init; }

    public string RemovedBy { get; init; } = string.Empty;

    public string Detail { get; init; } = string.Empty;

    public int SizeBytes => 112 + Holder.SizeBytes + (2 * (RemovedBy.Length + Detail.Length));

    public bool IsSummary => Count > 1;

    public bool IsAbnormal => Ending is Ending.Expired or Ending.Crashed or Ending.Removed or Ending.Failed;

    /// <summary>Gets a value that indicates whether a summary of its holder and token includes it.</summary>
    public bool IsBrief =>
        IsSummary || (Kind == RecordKind.Hold && Ending <= Ending.Released && End - Start < LongHoldMilliseconds);

    /// <summary>Gets a value that indicates whether it may become a part of a summary.</summary>
    public bool IsRoutine => Ending == Ending.Released && IsBrief;

    public static TimelineRecord From(StoredRecord stored) => new(
        stored.Kind, stored.Revision,
        new Holder(stored.Holder, stored.Application, stored.User, stored.Host, stored.Process, stored.Pid, stored.Value), stored.Start,
        stored.End, stored.Ending)
    {
        FirstRevision = stored.FirstRevision,
        Count = stored.Count,
        Lease = stored.Lease,
        RemovedBy = stored.RemovedBy,
        Detail = stored.Detail,
    };

    public StoredRecord ToStored() => new()
    {
        Kind = Kind,
        Revision = Revision,
        FirstRevision = FirstRevision,
        Count = Count,
        Lease = Lease,
        Start = Start,
        End = End,
        Ending = Ending,
        RemovedBy = RemovedBy,
        Detail = Detail,
        Holder = Holder.Name,
        Application = Holder.Application,
        User = Holder.User,
        Host = Holder.Host,
        Process = Holder.Process,
        Pid = Holder.Pid,
        Value = Holder.Value,
    };

    /// <summary>Returns whether another record describes the same period. Neither may be a summary.</summary>
    public bool IsSameAs(TimelineRecord other) => Kind == other.Kind && Revision == other.Revision && Kind switch
    {
        RecordKind.Hold => Lease == other.Lease,
        RecordKind.Leader => true,
        _ => Holder.Name == other.Holder.Name,
    };

    /// <summary>Combines two views of the same period. A member that applies a change late has later times, so the earlier win.</summary>
    public TimelineRecord Combine(TimelineRecord newer)
    {
        var (better, other) = newer.Ending >= Ending ? (newer, this) : (this, newer);
        var end = other.Ending > Ending.Open ? Math.Min(End, newer.End)
            : better.Ending > Ending.Open ? better.End
            : Math.Max(End, newer.End);
        return better with
        {
            Holder = better.Holder.Complete(other.Holder),
            Start = Math.Min(Start, newer.Start),
            End = end,
            Detail = better.Detail.Length > 0 ? better.Detail : other.Detail,
        };
    }

    /// <summary>Returns the summary of these holds and those of an earlier record.</summary>
    public TimelineRecord Include(TimelineRecord earlier) => this with
    {
        FirstRevision = earlier.FirstRevision,
        Count = Count + earlier.Count,
        Start = Math.Min(Start, earlier.Start),
        End = Math.Max(End, earlier.End),
        Lease = Lease == earlier.Lease ? Lease : 0,
    };
}
