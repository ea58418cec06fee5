using System.Globalization;
using Coordination.Protocol.V1;

namespace Coordination.Api.Timelines.Serving;

/// <summary>Translates records to the public API, and describes their endings, so that all clients show the same words.</summary>
internal static class TimelineEntries
{
    public static string Write(long time) => DateTimeOffset.FromUnixTimeMilliseconds(time)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public static TimelineEntry From(TimelineRecord record) => new()
    {
        Kind = record.Kind.ToString().ToLowerInvariant(),
        Holder = record.Holder.Name,
        Application = record.Holder.Application,
        User = record.Holder.User,
        Host = record.Holder.Host,
        Process = record.Holder.Process,
        Pid = record.Holder.Pid,
        Value = record.Holder.Value,
        LeaseId = record.Lease,
        FencingToken = record.Revision,
        FirstFencingToken = record.FirstRevision,
        Count = record.Count,
        Start = Write(record.Start),
        End = record.Ending == Ending.Open ? string.Empty : Write(record.End),
        Reason = ReasonOf(record.Ending),
        RemovedBy = record.RemovedBy,
        Detail = record.Detail,
        Description = Describe(record),
    };

    public static TimelineName From(NameCounts counts) => new()
    {
        Name = counts.Name,
        Count = counts.Count,
        Abnormal = counts.Abnormal,
        Failed = counts.Failed,
        LastAbnormal = counts.LastAbnormal is { } last ? Describe(TimelineRecord.From(last)) : string.Empty,
    };

    private static string ReasonOf(Ending ending) => ending switch
    {
        Ending.Open => string.Empty,
        Ending.Released => "released",
        Ending.HandedOver => "handed_over",
        Ending.Expired => "expired",
        Ending.Crashed => "crashed",
        Ending.Removed => "removed",
        Ending.Failed => "failed",
        Ending.LeaseEnded => "lease_ended",
        _ => "unknown",
    };

    private static string Describe(TimelineRecord record)
    {
        var (summary, usual) = (record.Kind, record.Ending) switch
        {
            (RecordKind.Warning, _) => ("warning", null),
            (RecordKind.Critical, _) => ("critical", null),
            (RecordKind.Draining, _) => ("draining", null),
            (RecordKind.Replaced, _) => ("replaced", null),
            (RecordKind.Rollout, _) => ("rollout", null),
            (RecordKind.Registered, Ending.Open) => ("still registered", null),
            (RecordKind.Registered, Ending.Released) => ("deregistered", null),
            (RecordKind.Leader, Ending.Open) => ("still leads", null),
            (RecordKind.Leader, Ending.Expired) => ("expired", "no contact with a majority"),
            (_, Ending.Open) => ("still held", null),
            (_, Ending.Released) => (record.IsSummary ? $"released {record.Count} times" : "released", null),
            (_, Ending.HandedOver) => ("handed over", null),
            (_, Ending.Expired) => ("expired", "its lease was not renewed"),
            (_, Ending.Crashed) => ("crashed", "its process ended"),
            (_, Ending.Removed) => (record.RemovedBy.Length > 0 ? $"removed by {record.RemovedBy}" : "removed by another client", null),
            (_, Ending.Failed) => ("failed", null),
            (_, Ending.LeaseEnded) => ("its lease expired or was revoked", null),
            _ => ("unknown", (string?)"no member recorded its end"),
        };
        return (record.Detail.Length > 0 ? record.Detail : usual) is { } detail ? $"{summary}: {detail}" : summary;
    }
}
