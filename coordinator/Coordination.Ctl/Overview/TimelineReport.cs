using System.Globalization;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Overview;

/// <summary>Prints the timeline of a lock, an election or a service for <c>history</c>.</summary>
internal static class TimelineReport
{
    private const int PageEntries = 1000;

    public static async Task WriteAsync(Invocation invocation, GetTimelineRequest request, long limit)
    {
        List<TimelineEntry> entries = [];
        GetTimelineResponse page;
        do
        {
            request.Limit = (uint)Math.Min(PageEntries, limit - entries.Count);
            page = await invocation.Connection.CallAsync(
                (server, call) => new Timelines.TimelinesClient(server.Calls).GetTimelineAsync(request, call));
            entries.AddRange(page.Entries);
            request.Before = page.Next;
        }
        while (page.Next != 0 && entries.Count < limit);

        var listing = new Listing("start", "end", "holder", "application", "token", "reason");
        foreach (var entry in entries.AsEnumerable().Reverse().OrderBy(static entry => entry.Start, StringComparer.Ordinal))
        {
            listing.Add(
                TimeOf(entry.Start), TimeOf(entry.End), entry.Holder, entry.Application.Length > 0 ? entry.Application : entry.User,
                new Cell(entry.FencingToken, Shown: entry.Count > 1 ? $"{entry.FirstFencingToken}-{entry.FencingToken}" : null),
                new Cell(entry.Description, ColorOf(entry)));
        }

        invocation.Output.Write(listing.ToReply($"Nothing was recorded for '{request.Name}' at that time."));
        foreach (var note in ListNotes(request, page, isEmpty: entries.Count == 0))
        {
            await Console.Error.WriteLineAsync(note);
        }
    }

    private static IEnumerable<string> ListNotes(GetTimelineRequest request, GetTimelineResponse last, bool isEmpty) =>
    [
        .. last.Gaps.Select(static gap => $"Entries can be missing from {TimeOf(gap.Start).Text} to {TimeOf(gap.End).Text}."),
        .. (StoredTime.Find(request.From) is { } from ? from < StoredTime.Find(last.RecordedSince) : isEmpty)
            ? [$"The record begins at {TimeOf(last.RecordedSince).Text}."]
            : Array.Empty<string>(),
        .. last.MissingMembers.Select(static member => $"The records of {member} could not be read."),
        .. FindUnknownZone() is { } zone ? [$"Times are in UTC, because TZ={zone} is unknown. Use a name such as Europe/Berlin."]
            : Array.Empty<string>(),
        .. last.Next != 0 ? ["There are older entries. Use --limit, --until or --at."] : Array.Empty<string>(),
    ];

    /// <summary>.NET silently uses UTC for a POSIX rule such as <c>CET-1CEST</c>, and for a zone that is not installed.</summary>
    private static string? FindUnknownZone() => TimeZoneInfo.Local.Id == TimeZoneInfo.Utc.Id
        && Environment.GetEnvironmentVariable("TZ") is { Length: > 0 } zone
        && zone[0] is not (':' or '/') && zone is not ("UTC" or "UTC0" or "Etc/UTC")
            ? zone
            : null;

    private static Cell TimeOf(string time) => StoredTime.Find(time) is { } known
        ? new Cell(time, Shown: known.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture))
        : new Cell(null);

    private static CellColor ColorOf(TimelineEntry entry) => entry switch
    {
        { Reason: "expired" or "crashed" or "removed" or "failed" } or { Kind: "critical" } => CellColor.Red,
        { Kind: "warning" or "draining" } => CellColor.Yellow,
        { Reason: "" } => CellColor.Green,
        _ => CellColor.None,
    };
}
