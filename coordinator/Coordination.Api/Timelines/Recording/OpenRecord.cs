namespace Coordination.Api.Timelines.Recording;

/// <summary>
/// A period that has not ended. The store gets it only once a second and before a query, so most short holds need a single record.
/// </summary>
internal sealed class OpenRecord(string name, RecordKind kind, long revision, long start, string detail)
{
    public string Name => name;

    public RecordKind Kind => kind;

    public required Holder Holder { get; set; }

    public required long Lease { get; set; }

    public bool IsPublished { get; set; }

    public bool IsClosed { get; set; }

    public TimelineRecord ToRecord() => new(kind, revision, Holder, start, start, Ending.Open) { Lease = Lease, Detail = detail };

    public TimelineRecord ToRecord(long end, EndCause cause) => new(kind, revision, Holder, start, Math.Max(start, end), cause.Ending)
    {
        Lease = Lease,
        RemovedBy = cause.Ending == Ending.Removed ? Holder.Clean(cause.User) : string.Empty,
        Detail = cause.Detail.Length > 0 ? cause.Detail : detail,
    };
}
