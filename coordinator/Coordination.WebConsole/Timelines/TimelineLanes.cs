using System.Globalization;
using Coordination.WebConsole.Api;

namespace Coordination.WebConsole.Timelines;

/// <summary>The entries of a timeline between two times, with one lane for each holder or instance.</summary>
/// <param name="Timeline">The response of the server.</param>
/// <param name="From">The time at the left edge.</param>
/// <param name="To">The time at the right edge.</param>
internal sealed record TimelineLanes(GetTimelineResponse Timeline, DateTimeOffset From, DateTimeOffset To)
{
    /// <summary>Gets the lanes, the newest first. Conditions follow their registration, and so are drawn on it.</summary>
    public IReadOnlyList<(string Holder, IEnumerable<TimelineEntry> Entries)> Lanes { get; } =
    [
        .. Timeline.Entries.GroupBy(HolderOf)
            .Select(static lane => (lane.Key, lane.Reverse().OrderBy(static entry => entry.Kind != "registered").AsEnumerable())),
    ];

    /// <summary>Fits the chart to the entries, since most periods begin long before the first one.</summary>
    public static TimelineLanes Fit(GetTimelineResponse timeline, DateTimeOffset from, DateTimeOffset to)
    {
        var first = timeline.Entries.Select(static entry => StoredTime.Find(entry.Start)).Min() ?? from;
        from = first > from ? first : from;
        return new(timeline, from, to > from.AddSeconds(1) ? to : from.AddSeconds(1));
    }

    public static string HolderOf(TimelineEntry entry) => entry.Kind == "rollout" ? "rollouts"
        : entry.Holder.Length > 0 ? entry.Holder
        : entry.User.Length > 0 ? entry.User
        : "unknown";

    public static bool IsAbnormal(TimelineEntry entry) => entry.Reason is "expired" or "crashed" or "removed" or "failed";

    /// <summary>Returns the classes of an entry's bar. They never contain the text of a client.</summary>
    public static string ClassOf(TimelineEntry entry) => IsAbnormal(entry) ? "bar abnormal"
        : entry.Count > 1 ? "bar summary"
        : entry.Kind is "warning" or "critical" or "draining" or "replaced" ? $"bar {entry.Kind}"
        : "bar";

    /// <summary>Writes a time of the server in the browser's time zone.</summary>
    public static string Write(string time) => StoredTime.Find(time) is { } known ? Write(known) : "now";

    public static string Write(DateTimeOffset time) => time.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>Returns the style that places a period in its lane. The right edge is fixed, so a short bar stays inside.</summary>
    public string Place(string start, string end)
    {
        var (left, right) = (PercentOf(start), PercentOf(end));
        return string.Create(CultureInfo.InvariantCulture, $"right: min({100 - right:F3}%, 100% - 6px); width: {right - left:F3}%");
    }

    private double PercentOf(string time) => 100 * Math.Clamp(((StoredTime.Find(time) ?? To) - From) / (To - From), 0, 1);
}
