using System.Runtime.InteropServices;

namespace Coordination.Api.Timelines.Keeping;

/// <summary>
/// All records of a member, within a fixed size. It summarizes busy names, and knows which records the file lacks. It has no clock and does
/// no I/O. Only the keeper's thread uses it.
/// </summary>
internal sealed class TimelineStore(TimelineOptions options)
{
    /// <summary>The names that the routine holds of one owner can add between two ticks. It bounds the work for one-time names.</summary>
    public const int NewNamesMax = 200;

    /// <summary>
    /// A name is busy if it gets this many routine holds per second of a whole period, and has more than a few records. A shorter period
    /// would take the writes after a short pause of this member for a burst.
    /// </summary>
    private const int BusyHolds = 5;
    private const int BusyRecords = 32;

    /// <summary>The number of holds at which a busy name does not wait for the tick, so that few records outlive a collection.</summary>
    private const int UnsummarizedMax = BusyRecords;

    /// <summary>How long a member that has missed writes counts as catching up.</summary>
    private const long BacklogMilliseconds = 30_000;

    private const long BusyWindowMilliseconds = 10_000;
    private const long ExpiryIntervalMilliseconds = 3_600_000;

    private readonly Dictionary<string, NameTimeline> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<NameTimeline, (long FirstRevision, int Count)> _recentHolds = [];
    private readonly Dictionary<NameTimeline, HashSet<long>> _unsaved = [];
    private readonly Dictionary<string, int> _newNames = new(StringComparer.Ordinal);
    private (long Since, long Until) _period;
    private long _expiredAt;

    public Coverage Coverage { get; } = new();

    public long SizeBytes { get; private set; }

    /// <summary>Gets the time of the last tick.</summary>
    public long Now { get; private set; }

    /// <summary>Gets the time before which records are dropped.</summary>
    public long Oldest => Now - (long)options.Retention.TotalMilliseconds;

    public IReadOnlyCollection<NameTimeline> Names => _names.Values;

    public bool IsSaved => _unsaved.Count == 0 && Coverage.IsSaved;

    /// <summary>Gets the number of recent holds that make a name busy.</summary>
    private long BusyCount => BusyHolds * (_period.Until - _period.Since) / 1000;

    public NameTimeline? Find(string name) => _names.GetValueOrDefault(name);

    /// <summary>
    /// Called when this member will apply the writes since a time all at once. That must not make a quiet name busy, because a summary
    /// would replace the exact entries of the other members. So the current period begins at that time.
    /// </summary>
    public void ExpectBacklog(long since, long now) => _period = (Math.Min(since, _period.Since), now + BacklogMilliseconds);

    /// <summary>Adds a record that this member has just observed.</summary>
    public void Add(string name, TimelineRecord record)
    {
        var timeline = Find(name);
        if (timeline is null && record.IsRoutine && !TryAddName(TimelineNames.OwnerOf(name, record.Holder), record))
        {
            return;
        }

        timeline ??= Create(name);
        if (!record.IsRoutine)
        {
            Merge(timeline, record);
            return;
        }

        ref var recent = ref CollectionsMarshal.GetValueRefOrAddDefault(_recentHolds, timeline, out var hasRecent);
        var (first, count) = recent = (hasRecent ? Math.Min(recent.FirstRevision, record.Revision) : record.Revision, recent.Count + 1);
        var bytes = timeline.SizeBytes;
        if (timeline.Extend(record, BusyWindowMilliseconds) is { } summary)
        {
            MarkUnsaved(timeline, summary.FirstRevision);
            Grow(timeline.SizeBytes - bytes);
            return;
        }

        Merge(timeline, record);
        if (count % UnsummarizedMax == 0 && count >= BusyCount && _recentHolds.ContainsKey(timeline))
        {
            Summarize(timeline, first);
        }
    }

    /// <summary>Adds a record from the file or from another member.</summary>
    public void Merge(string name, TimelineRecord record) => Merge(Find(name) ?? Create(name), record);

    /// <summary>Called about once a second.</summary>
    public void Tick(long now)
    {
        Now = now;
        SummarizeBusyNames(BusyCount);
        if (_period.Until - now is <= 0 or > BacklogMilliseconds)
        {
            _period = (now, now + BusyWindowMilliseconds);
            _recentHolds.Clear();
        }

        _newNames.Clear();
        if (Math.Abs(now - _expiredAt) >= ExpiryIntervalMilliseconds)
        {
            _expiredAt = now;
            Coverage.RemoveBefore(Oldest);
            ChangeAll(timeline => timeline.Remove(record => record.Ending != Ending.Open && record.End < Oldest));
        }
    }

    /// <summary>Marks the open records of the file as unobserved since a time. The recorder opens those again that still last.</summary>
    public void EndLoading(long time)
    {
        Coverage.EndAll(time);
        ChangeAll(timeline =>
        {
            var open = timeline.Records.Where(static record => record.Ending == Ending.Open).ToList();
            timeline.Remove(static record => record.Ending == Ending.Open);
            open.ForEach(record => timeline.Merge(record with { End = Math.Max(record.End, time), Ending = Ending.Unobserved }));
        });
    }

    /// <summary>Stops observing an open record. A merge cannot do that, because another member can still see it.</summary>
    public void Abandon(string name, TimelineRecord open, long time)
    {
        if (Find(name) is { } timeline && timeline.Abandon(open, time))
        {
            MarkUnsaved(timeline, open.Revision);
        }
    }

    /// <summary>Returns the records that have changed since the last call.</summary>
    public List<(string Name, TimelineRecord Record)> TakeUnsaved()
    {
        List<(string, TimelineRecord)> changed = [];
        foreach (var (timeline, revisions) in _unsaved)
        {
            // A hold that was summarized since has changed the first summary of its holder at or after its token.
            var unsaved = revisions.Order().ToList();
            foreach (var record in timeline.Records.Skip(timeline.FindPosition(unsaved[0])))
            {
                var next = unsaved.BinarySearch(record.FirstRevision);
                if (next >= 0 || (~next < unsaved.Count && unsaved[~next] <= record.Revision))
                {
                    changed.Add((timeline.Name, record));
                }
            }
        }

        _unsaved.Clear();
        return changed;
    }

    private bool TryAddName(string owner, TimelineRecord record)
    {
        var count = _newNames[owner] = _newNames.GetValueOrDefault(owner) + 1;
        if (count == NewNamesMax + 1)
        {
            // It includes the rest of this tick.
            Coverage.AddLoss(owner, record.Start, record.End + 1000);
        }

        return count <= NewNamesMax;
    }

    private NameTimeline Create(string name)
    {
        var timeline = _names[name] = new NameTimeline(name);
        SizeBytes += timeline.SizeBytes;
        return timeline;
    }

    private void Merge(NameTimeline timeline, TimelineRecord record)
    {
        var bytes = timeline.SizeBytes;
        if (timeline.Merge(record))
        {
            MarkUnsaved(timeline, record.Revision);
        }

        Grow(timeline.SizeBytes - bytes);
    }

    private void Grow(long bytes)
    {
        SizeBytes += bytes;
        if (SizeBytes > options.Bytes)
        {
            MakeRoom();
        }
    }

    private void MarkUnsaved(NameTimeline timeline, long revision) =>
        (_unsaved.GetValueOrDefault(timeline) ?? (_unsaved[timeline] = [])).Add(revision);

    private void SummarizeBusyNames(long busyCount)
    {
        foreach (var (timeline, (first, count)) in _recentHolds)
        {
            if (count >= busyCount && timeline.Records.Count > BusyRecords)
            {
                Summarize(timeline, first);
            }
        }
    }

    private void Summarize(NameTimeline timeline, long fromRevision)
    {
        SizeBytes -= timeline.SizeBytes;
        timeline.BusyLevel = timeline.Summarize(fromRevision, long.MaxValue, BusyWindowMilliseconds, _unsaved.GetValueOrDefault(timeline))
            ?? timeline.BusyLevel;
        SizeBytes += timeline.SizeBytes;
    }

    /// <summary>Frees a tenth of the size, so that its pass over all records is rare.</summary>
    private void MakeRoom()
    {
        SummarizeBusyNames(BusyHolds * BusyWindowMilliseconds / 1000);
        FairShares.Shrink(_names.Values, options.Bytes / 10 * 9, Now, Coverage);
        ChangeAll(static timeline => timeline.Trim());
    }

    private void ChangeAll(Action<NameTimeline> change)
    {
        SizeBytes = 0;
        foreach (var (name, timeline) in _names)
        {
            change(timeline);
            if (timeline.Records.Count > 0)
            {
                SizeBytes += timeline.SizeBytes;
                continue;
            }

            _names.Remove(name);
            _unsaved.Remove(timeline);
            _recentHolds.Remove(timeline);
        }
    }
}
