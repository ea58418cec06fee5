using System.Numerics;
using System.Runtime.InteropServices;

namespace Coordination.Api.Timelines.Keeping;

/// <summary>
/// The records of one name, ordered by revision. Merging a record again changes nothing, so the same code reads the file, copies from
/// other members, and combines their responses. Not thread-safe.
/// </summary>
/// <remarks>
/// A summary has the holds of one holder in an aligned block of 2^n tokens. Two members can choose different sizes, but then one block
/// contains the other, and the greater count includes the smaller one.
/// </remarks>
/// <param name="name">The name.</param>
internal sealed class NameTimeline(string name)
{
    /// <summary>Limits a summary to this many windows, because tokens do not grow evenly.</summary>
    private const int WindowsMax = 4;

    /// <summary>A longer pause between two holds shows that the name is no longer busy.</summary>
    private const long BusyPauseMilliseconds = 200;

    private readonly List<TimelineRecord> _records = [];
    private long _recordBytes;

    public string Name => name;

    public IReadOnlyList<TimelineRecord> Records => _records;

    /// <summary>Gets the memory that it needs without records.</summary>
    public long NameBytes => 200 + (2 * name.Length);

    public long SizeBytes => NameBytes + _recordBytes;

    /// <summary>Gets or sets the n of the blocks in which <see cref="Extend"/> works.</summary>
    public int BusyLevel { get; set; }

    /// <summary>Returns the position of the first record with at least a revision.</summary>
    public int FindPosition(long revision)
    {
        var (low, high) = (_records is [.., var last] && last.Revision < revision ? _records.Count : 0, _records.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _records[middle].Revision < revision ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Returns whether it has a record of the same period.</summary>
    public bool Contains(TimelineRecord record) => FindSame(record) >= 0;

    /// <summary>Adds a record, or combines it with those of the same holds. Returns whether that has changed anything.</summary>
    public bool Merge(TimelineRecord record)
    {
        if (!record.IsSummary && FindSame(record) is >= 0 and var same)
        {
            return Replace(same, _records[same].Combine(record));
        }

        if (record.IsBrief && FindOverlaps(record) is { } overlaps)
        {
            return MergeOverlaps(record, overlaps);
        }

        Insert(record);
        return true;
    }

    /// <summary>
    /// Adds the next routine hold of a busy holder to its summary, as <see cref="Summarize"/> would later. Returns that summary; null if
    /// the hold needs a record of its own.
    /// </summary>
    public TimelineRecord? Extend(TimelineRecord hold, long window)
    {
        var isKnown = _records is [.., { Ending: Ending.Open } open] && open.IsSameAs(hold);
        var position = _records.Count - (isKnown ? 2 : 1);
        hold = isKnown ? _records[^1].Combine(hold) : hold;
        if (position < 0 || _records[position] is not { IsSummary: true } summary || !hold.IsRoutine || summary.Revision >= hold.Revision
            || hold.Start - summary.End > BusyPauseMilliseconds || summary.Holder.Name != hold.Holder.Name
            || !FitInSummary(summary, hold, BusyLevel, window * WindowsMax))
        {
            return null;
        }

        if (isKnown)
        {
            RemoveAt(position + 1);
        }

        var extended = hold.Include(summary);
        _recordBytes += extended.SizeBytes - summary.SizeBytes;
        return _records[position] = extended;
    }

    /// <summary>Marks an open record as unobserved since a time. Returns false if it is not open.</summary>
    public bool Abandon(TimelineRecord open, long time) =>
        FindSame(open) is >= 0 and var same && _records[same] is { Ending: Ending.Open } known
        && Replace(same, known with { End = Math.Max(known.End, time), Ending = Ending.Unobserved });

    /// <summary>Summarizes routine holds, so that each holder has about one record in each window of time.</summary>
    /// <param name="fromRevision">The first token to summarize. Earlier ones of its block are included.</param>
    /// <param name="until">The time before which the holds must have ended.</param>
    /// <param name="window">The length of the window.</param>
    /// <param name="changed">Receives the revisions of the summaries that have grown.</param>
    /// <returns>The n of the blocks; null if there was nothing to summarize.</returns>
    public int? Summarize(long fromRevision, long until, long window, HashSet<long>? changed = null)
    {
        var (from, last) = (FindPosition(fromRevision), _records.FindLastIndex(record => record.IsRoutine && record.End <= until));
        var first = last > from ? _records.FindIndex(from, static record => record.IsRoutine) : last;
        if (first >= last)
        {
            return null;
        }

        var (oldest, newest) = (_records[first], _records[last]);
        var tokens = (double)(newest.Revision - oldest.FirstRevision) * window / Math.Max(1000, newest.End - oldest.Start);
        var level = BitOperations.Log2((ulong)Math.Clamp(tokens, 1, 1L << 40));
        SummarizeBlocks(FindPosition(oldest.Revision >> level << level), last, level, window * WindowsMax, changed);
        return level;
    }

    /// <summary>Removes the records that meet a condition.</summary>
    public void Remove(Predicate<TimelineRecord> condition) => _records.RemoveAll(record =>
    {
        var isRemoved = condition(record);
        _recordBytes -= isRemoved ? record.SizeBytes : 0;
        return isRemoved;
    });

    /// <summary>Frees the space of removed records.</summary>
    public void Trim() => _records.TrimExcess();

    private static bool FitInSummary(TimelineRecord earlier, TimelineRecord later, int level, long durationMax) =>
        later.Revision >> level == earlier.FirstRevision >> level && later.End - earlier.Start <= durationMax;

    private int FindSame(TimelineRecord record)
    {
        for (var i = FindPosition(record.Revision); i < _records.Count && _records[i].Revision == record.Revision; i++)
        {
            if (!_records[i].IsSummary && _records[i].IsSameAs(record))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Returns the positions of the records that count some of the same holds; null if there are none.</summary>
    private List<int>? FindOverlaps(TimelineRecord record)
    {
        List<int>? found = null;
        for (var i = FindPosition(record.FirstRevision); i < _records.Count; i++)
        {
            if (_records[i] is { IsBrief: true } other && other.Holder.Name == record.Holder.Name)
            {
                if (other.FirstRevision > record.Revision)
                {
                    break;
                }

                if (record.IsSummary || other.IsSummary)
                {
                    (found ??= []).Add(i);
                }
            }
        }

        return found;
    }

    private bool MergeOverlaps(TimelineRecord record, List<int> overlaps)
    {
        var known = overlaps.Select(position => _records[position]).Aggregate(static (earlier, later) => later.Include(earlier));
        var merged = (known.IsSummary ? known : record) with
        {
            Revision = Math.Max(known.Revision, record.Revision),
            FirstRevision = Math.Min(known.FirstRevision, record.FirstRevision),
            Count = Math.Max(known.Count, record.Count),
            Start = Math.Min(known.Start, record.Start),
            End = known.Revision == record.Revision && Math.Min((int)known.Ending, (int)record.Ending) > (int)Ending.Open
                ? Math.Min(known.End, record.End)
                : (known.Revision > record.Revision || !record.IsRoutine ? known : record).End,
            Ending = Ending.Released,
        };
        if (overlaps is [var only] && merged.Revision == known.Revision)
        {
            return Replace(only, merged);
        }

        for (var i = overlaps.Count - 1; i >= 0; i--)
        {
            RemoveAt(overlaps[i]);
        }

        Insert(merged);
        return true;
    }

    private void SummarizeBlocks(int first, int last, int level, long durationMax, HashSet<long>? changed)
    {
        // It goes backwards and packs the remaining records towards the end, because a summary has the position of its last hold.
        Dictionary<string, int> summaries = new(StringComparer.Ordinal);
        var packed = last + 1;
        for (var i = last; i >= first; i--)
        {
            var record = _records[i];
            if (record.IsRoutine)
            {
                ref var later = ref CollectionsMarshal.GetValueRefOrAddDefault(summaries, record.Holder.Name, out var hasLater);
                if (hasLater && _records[later] is var summary && FitInSummary(record, summary, level, durationMax))
                {
                    _records[later] = summary.Include(record);
                    changed?.Add(summary.Revision);
                    _recordBytes -= record.SizeBytes;
                    continue;
                }

                later = packed - 1;
            }

            _records[--packed] = record;
        }

        _records.RemoveRange(first, packed - first);
    }

    private void Insert(TimelineRecord record)
    {
        _records.Insert(FindPosition(record.Revision + 1), record);
        _recordBytes += record.SizeBytes;
    }

    private void RemoveAt(int position)
    {
        _recordBytes -= _records[position].SizeBytes;
        _records.RemoveAt(position);
    }

    private bool Replace(int position, TimelineRecord record)
    {
        var before = _records[position];
        _records[position] = record;
        _recordBytes += record.SizeBytes - before.SizeBytes;
        return record != before;
    }
}
