namespace Coordination.Api.Timelines.Recording;

/// <summary>The bounded queue between the replicas and the recorder. Adding never waits. Thread-safe.</summary>
/// <param name="bytesMax">The memory that the inputs may keep.</param>
/// <param name="wake">Wakes the recorder before its next tick.</param>
internal sealed class TimelineInbox(long bytesMax, Action wake)
{
    /// <summary>The recorder is woken when the inbox has this fraction of its size.</summary>
    private const int WakeDivisor = 16;

    private readonly Lock _lock = new();

    /// <summary>The position of each feed's reset, if that is its last input with keys.</summary>
    private readonly Dictionary<ReplicaFeed, int> _resets = [];
    private List<TimelineInput> _inputs = [];
    private long _bytes;

    /// <summary>Adds an input. Returns false if it does not fit.</summary>
    public bool TryAdd(TimelineInput input, long bytes)
    {
        bool wakes;
        lock (_lock)
        {
            if (_bytes + bytes > bytesMax)
            {
                return false;
            }

            _inputs.Add(input);
            _ = input is AppliedInput && _resets.Remove(input.Feed);
            wakes = _bytes < bytesMax / WakeDivisor && _bytes + bytes >= bytesMax / WakeDivisor;
            _bytes += bytes;
        }

        if (wakes)
        {
            wake();
        }

        return true;
    }

    /// <summary>Adds a reset or a stop, also to a full inbox. It replaces a directly preceding reset, so each feed adds only one.</summary>
    public void Add(TimelineInput input)
    {
        lock (_lock)
        {
            if (_resets.TryGetValue(input.Feed, out var position) && input is ResetInput reset && _inputs[position] is ResetInput earlier)
            {
                _inputs[position] = reset with { MissedSince = Math.Min(reset.MissedSince, earlier.MissedSince) };
                return;
            }

            _resets[input.Feed] = _inputs.Count;
            _inputs.Add(input);
        }

        wake();
    }

    public List<TimelineInput> TakeAll()
    {
        lock (_lock)
        {
            (var taken, _inputs, _bytes) = (_inputs, [], 0);
            _resets.Clear();
            return taken;
        }
    }
}
