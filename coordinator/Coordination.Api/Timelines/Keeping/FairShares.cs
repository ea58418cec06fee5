namespace Coordination.Api.Timelines.Keeping;

/// <summary>
/// Makes room in a full store. Only the owners with the most records pay: first with coarser summaries, then with their oldest normal
/// records, and last with their abnormal ones.
/// </summary>
internal static class FairShares
{
    /// <summary>Holds are summarized in a window when they are ten windows old.</summary>
    private const int WindowsKept = 10;

    private static readonly long[] WindowsMilliseconds = [60_000, 600_000, 3_600_000];

    public static void Shrink(IReadOnlyCollection<NameTimeline> names, long bytesMax, long now, Coverage coverage)
    {
        var (share, greedy) = FindGreedy(names, bytesMax);
        foreach (var window in WindowsMilliseconds.TakeWhile(_ => greedy.Count > 0))
        {
            foreach (var timeline in names.Where(timeline => IsOnlyOf(timeline, greedy)))
            {
                timeline.Summarize(fromRevision: 0, now - (WindowsKept * window), window);
            }

            (share, greedy) = FindGreedy(names, bytesMax);
        }

        var dropped = new HashSet<TimelineRecord>(ReferenceEqualityComparer.Instance);
        foreach (var owned in List(names).Where(one => greedy.ContainsKey(one.Owner)).GroupBy(static one => one.Owner))
        {
            var (excess, newest) = (greedy[owned.Key] - share, 0L);
            foreach (var (_, record, bytes) in owned.OrderBy(static one => RankOf(one.Record)).ThenBy(static one => one.Record.End))
            {
                dropped.Add(record);
                newest = Math.Max(newest, record.End);
                if ((excess -= bytes) <= 0)
                {
                    break;
                }
            }

            coverage.AddLoss(owned.Key, 0, newest);
        }

        foreach (var timeline in dropped.Count > 0 ? names : [])
        {
            timeline.Remove(dropped.Contains);
        }
    }

    /// <summary>Returns the largest share with which all owners fit, and the size of each owner that exceeds it.</summary>
    private static (long Share, Dictionary<string, long> Greedy) FindGreedy(IEnumerable<NameTimeline> names, long bytesMax)
    {
        var sizes = List(names).AggregateBy(static one => one.Owner, 0L, static (sum, one) => sum + one.Bytes)
            .OrderBy(static owner => owner.Value).ToList();
        var modest = 0;
        for (; modest < sizes.Count && sizes[modest].Value <= bytesMax / (sizes.Count - modest); modest++)
        {
            bytesMax -= sizes[modest].Value;
        }

        return (bytesMax / Math.Max(1, sizes.Count - modest), sizes.Skip(modest).ToDictionary(StringComparer.Ordinal));
    }

    /// <summary>Lists all records. The newest of a name also pays for the name.</summary>
    private static IEnumerable<(string Owner, TimelineRecord Record, long Bytes)> List(IEnumerable<NameTimeline> names)
    {
        foreach (var timeline in names)
        {
            for (var i = 0; i < timeline.Records.Count; i++)
            {
                var record = timeline.Records[i];
                var bytes = record.SizeBytes + (i == timeline.Records.Count - 1 ? timeline.NameBytes : 0);
                yield return (TimelineNames.OwnerOf(timeline.Name, record.Holder), record, bytes);
            }
        }
    }

    private static bool IsOnlyOf(NameTimeline timeline, Dictionary<string, long> owners) => timeline.Records.Count > 1
        && timeline.Records.All(record => owners.ContainsKey(TimelineNames.OwnerOf(timeline.Name, record.Holder)));

    private static int RankOf(TimelineRecord record) => record.Ending == Ending.Open ? 2
        : record.IsAbnormal || record.Kind is RecordKind.Critical or RecordKind.Rollout ? 1
        : 0;
}
