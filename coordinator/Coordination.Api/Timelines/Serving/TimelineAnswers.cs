using Coordination.Api.Timelines.Keeping;

namespace Coordination.Api.Timelines.Serving;

/// <summary>Answers a question from the records of this member. Runs on the keeper's thread.</summary>
internal sealed class TimelineAnswers(TimelineStore store, ITimelineHost host, long now)
{
    /// <summary>A page ends at the next revision beyond this size, and at twice the size in any case.</summary>
    private const long PageBytes = 512 << 10;

    /// <summary>
    /// The number of records before the wanted time that are added. They correct a member that lags, and so believes that they still last.
    /// </summary>
    private const int EarlierRecords = 16;

    /// <summary>Each holder has at most one summary that spans the end of a page.</summary>
    private const int ShownSummaries = 256;

    /// <summary>The time within which expiries and crashes count as one abnormal ending.</summary>
    private const long OutageMilliseconds = 10_000;

    private readonly TimelinePart _part = new() { Time = now, Oldest = store.Oldest };

    public TimelinePart Answer(TimelineQuestion question)
    {
        switch (question.Kind)
        {
            case TimelineQuestion.Types.Kind.Records:
                AddRecords(question);
                break;
            case TimelineQuestion.Types.Kind.Counts:
                AddCounts(question);
                break;
            default:
                AddCopy(question);
                break;
        }

        return _part;
    }

    private static IEnumerable<TimelineRecord> ListBefore(NameTimeline timeline, long revision)
    {
        for (var i = timeline.FindPosition(revision) - 1; i >= 0; i--)
        {
            yield return timeline.Records[i];
        }
    }

    private bool LastsUntil(TimelineRecord record, long time) => record.Ending == Ending.Open || record.End >= Math.Max(time, store.Oldest);

    private void AddRecords(TimelineQuestion question)
    {
        var timeline = store.Find(question.Name) ?? new NameTimeline(question.Name);

        // Members can summarize differently. A summary of an earlier page hides the parts of it that other members have.
        var shown = timeline.Records.Skip(timeline.FindPosition(question.Before)).Where(record => record.FirstRevision < question.Before);
        _part.AddRecords(shown.Take(ShownSummaries).Reverse().Select(record => (question.Name, record)));
        var begun = ListBefore(timeline, question.Before).Where(record => record.Start <= question.To
            && (question.Token == 0 || (record.FirstRevision <= question.Token && question.Token <= record.Revision)));
        AddPage(begun.Where(record => LastsUntil(record, question.From)).Select(record => (question.Name, record)), question.Limit);
        if (!_part.More)
        {
            var earlier = begun.Where(record => !LastsUntil(record, question.From) && LastsUntil(record, 0)).Take(EarlierRecords);
            _part.AddRecords(earlier.Select(record => (question.Name, record)));
        }

        var owners = timeline.Records.Select(record => TimelineNames.OwnerOf(question.Name, record.Holder)).ToHashSet();
        store.Coverage.WriteForName(_part, question.Partition, owners);
    }

    private void AddCounts(TimelineQuestion question)
    {
        var counts =
            from timeline in store.Names
            where timeline.Name.StartsWith(question.Name, StringComparison.Ordinal)
                && string.CompareOrdinal(timeline.Name, question.AfterName) > 0
            let count = Count(timeline, question.From)
            where count.Count > 0 && count.Abnormal >= question.MinAbnormal
                && (TimelineNames.FindPartition(timeline.Name) is not null || host.CanRead(question.User, timeline.Name))
            select count;
        var page = counts.OrderBy(static count => count.Name, StringComparer.Ordinal).Take(question.Limit + 1).ToList();
        _part.Counts.Add(page.Take(question.Limit));
        _part.More = page.Count > question.Limit;
    }

    private NameCounts Count(NameTimeline timeline, long from)
    {
        var counts = new NameCounts { Name = timeline.Name };
        TimelineRecord? last = null;
        long? outage = null;
        foreach (var record in timeline.Records.Where(record => LastsUntil(record, from)))
        {
            counts.Count += record.Count;

            // One outage ends the waiters, too. Each of them is first in the queue for a moment.
            var isOutage = record.Ending is Ending.Expired or Ending.Crashed;
            if (record.IsAbnormal && !(isOutage && outage is { } begin && Math.Abs(record.End - begin) < OutageMilliseconds))
            {
                counts.Abnormal++;
                outage = isOutage ? record.End : outage;
            }

            counts.Failed += record.Ending == Ending.Failed ? 1 : 0;
            last = record.IsAbnormal && !(last?.End > record.End) ? record : last;
        }

        counts.LastAbnormal = last?.ToStored();
        return counts;
    }

    private void AddCopy(TimelineQuestion question)
    {
        var records =
            from timeline in store.Names.Where(timeline => string.CompareOrdinal(timeline.Name, question.AfterName) >= 0
                && timeline.Records.Any(IsWanted)).OrderBy(static timeline => timeline.Name, StringComparer.Ordinal)
            let copied = timeline.Name == question.AfterName ? timeline.FindPosition(question.AfterRevision + 1) : 0
            from record in timeline.Records.Skip(copied)
            where IsWanted(record)
            select (timeline.Name, record);
        AddPage(records, int.MaxValue);
        if (question.AfterName.Length == 0)
        {
            store.Coverage.WriteAll(_part);
        }

        bool IsWanted(TimelineRecord record) => record.End >= question.From;
    }

    private void AddPage(IEnumerable<(string Name, TimelineRecord Record)> records, int limit)
    {
        List<(string Name, TimelineRecord Record)> page = [];
        var bytes = 0L;
        foreach (var (name, record) in records)
        {
            var continues = page is [.., var last] && last.Name == name && last.Record.Revision == record.Revision;
            if (continues ? bytes > 2 * PageBytes : bytes > PageBytes || page.Count >= limit)
            {
                _part.More = true;
                break;
            }

            page.Add((name, record));
            bytes += record.SizeBytes + (2 * name.Length);
        }

        _part.AddRecords(page);
    }
}
