namespace Coordination.Api.Administration;

/// <summary>
/// The revisions that a partition had at some times. Older samples are thinned out, so that the error of a time stays a small share of its
/// age. Not thread-safe.
/// </summary>
internal sealed class RevisionTimeline
{
    /// <summary>The maximum number of samples, 64 KiB. With a change in every second, they reach back for months.</summary>
    public const int SamplesMax = 4096;

    /// <summary>The age of a time, divided by its greatest error.</summary>
    public const int Precision = 200;

    private const int SamplesPerThinning = 256;

    private readonly List<(DateTime Time, long Revision)> _samples = [];
    private int _added;

    public int Count => _samples.Count;

    /// <summary>Gets the time of the first sample.</summary>
    public DateTime Begin => _samples[0].Time;

    /// <summary>Notes the revision at a time.</summary>
    public void Add(DateTime time, long revision)
    {
        if (_samples is [.., var last])
        {
            if (revision <= last.Revision)
            {
                return;
            }

            // The clock can be set back.
            time = time > last.Time ? time : last.Time;
        }

        _samples.Add((time, revision));
        if (++_added % SamplesPerThinning == 0)
        {
            Thin(time);
        }
    }

    /// <summary>Returns the revision at a time; null before the first sample.</summary>
    public long? FindRevision(DateTime time) =>
        CountWhile(sample => sample.Time <= time) is > 0 and var count ? _samples[count - 1].Revision : null;

    /// <summary>Returns when a revision was first seen; null if it is not newer than the first sample, or newer than the last.</summary>
    public DateTime? FindTime(long revision) =>
        CountWhile(sample => sample.Revision < revision) is > 0 and var count && count < _samples.Count ? _samples[count].Time : null;

    /// <summary>Returns a time at which a revision certainly did not exist yet; null if it is not newer than the first sample.</summary>
    public DateTime? FindTimeBefore(long revision) =>
        CountWhile(sample => sample.Revision < revision) is > 0 and var count ? _samples[count - 1].Time : null;

    /// <summary>Returns whether a revision is newer than all samples.</summary>
    public bool IsAhead(long revision) => revision > _samples[^1].Revision;

    private int CountWhile(Func<(DateTime Time, long Revision), bool> isBefore)
    {
        var (low, high) = (0, _samples.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = isBefore(_samples[middle]) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private void Thin(DateTime now)
    {
        var kept = 1;
        for (var index = 1; index < _samples.Count; index++)
        {
            if (index == _samples.Count - 1
                || _samples[index + 1].Time - _samples[kept - 1].Time > (now - _samples[index + 1].Time) / Precision)
            {
                _samples[kept++] = _samples[index];
            }
        }

        _samples.RemoveRange(kept, _samples.Count - kept);
        _samples.RemoveRange(0, Math.Max(0, kept - (SamplesMax - SamplesPerThinning)));
    }
}
