using Coordination.Api.Timelines.Keeping;
using Coordination.Protocol.V1;

namespace Coordination.Api.Timelines.Serving;

/// <summary>Combines the answers of the members into a response.</summary>
internal static class TimelinePages
{
    public static GetTimelineResponse CombineRecords(TimelineQuestion question, IReadOnlyList<TimelinePart> parts)
    {
        var merged = new NameTimeline(question.Name);
        foreach (var (_, record) in parts.SelectMany(static part => part.Records.Reverse()))
        {
            merged.Merge(record);
        }

        // Before the last record of a cut answer, that member may know more.
        var first = parts.Where(static part => part.More).Select(static part => part.Names[^1].Records[^1].Revision).DefaultIfEmpty().Max();
        var records = merged.Records.Reverse().Where(record => record.Revision >= first && record.Revision < question.Before
            && record.Start <= question.To && (record.Ending == Ending.Open || record.End >= question.From)).ToList();
        if (records.Count > question.Limit && records[question.Limit - 1].Revision is var last && last > records[^1].Revision)
        {
            first = last;
        }

        var response = new GetTimelineResponse { Next = first };
        response.Entries.Add(records.TakeWhile(record => record.Revision >= first).Select(TimelineEntries.From));
        AddGaps(response, question, parts);
        return response;
    }

    public static ListTimelinesResponse CombineCounts(TimelineQuestion question, IReadOnlyList<TimelinePart> parts)
    {
        var last = parts.Where(static part => part.More).Select(static part => part.Counts[^1].Name).Min(StringComparer.Ordinal);
        var names = parts.SelectMany(static part => part.Counts).GroupBy(static counts => counts.Name)
            .Where(name => last is null || string.CompareOrdinal(name.Key, last) <= 0)
            .OrderBy(static name => name.Key, StringComparer.Ordinal)
            .Select(static name => name.MaxBy(static counts => (counts.Abnormal, counts.Failed, counts.Count))!).ToList();
        return new ListTimelinesResponse
        {
            Names = { names.Take(question.Limit).Select(TimelineEntries.From) },
            Next = names.Count > question.Limit ? names[question.Limit - 1].Name : last ?? string.Empty,
        };
    }

    private static void AddGaps(GetTimelineResponse response, TimelineQuestion question, IReadOnlyList<TimelinePart> parts)
    {
        var (recorded, gaps, now) = (new Periods(), new Periods(), parts.Max(static part => part.Time));
        foreach (var coverage in parts.SelectMany(static part => part.Coverage))
        {
            recorded.Add(coverage.Periods);
        }

        var since = recorded.All is [var oldest, ..] ? Math.Max(oldest.Start, parts.Min(static part => part.Oldest)) : now;
        var (from, to) = (Math.Max(question.From, since), Math.Min(question.To, now));
        foreach (var (start, end) in recorded.FindGaps(from, to))
        {
            gaps.Add(start, end);
        }

        foreach (var losses in parts.SelectMany(static part => part.Losses))
        {
            gaps.Add(losses.Periods, from, to);
        }

        response.RecordedSince = TimelineEntries.Write(since);
        response.Gaps.Add(gaps.All.Select(
            static gap => new TimelineGap { Start = TimelineEntries.Write(gap.Start), End = TimelineEntries.Write(gap.End) }));
    }
}
