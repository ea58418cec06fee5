using System.Threading.Channels;

namespace Coordination.Api.Timelines;

/// <summary>Keeps the earliest time since which this member may lack records, until a copy takes it. Thread-safe.</summary>
internal sealed class MissedTimes
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(1);
    private long? _earliest;

    public void Add(long time)
    {
        lock (_lock)
        {
            _earliest = Math.Min(time, _earliest ?? time);
        }

        _signal.Writer.TryWrite(true);
    }

    /// <summary>Waits for a gap in the records, and returns the earliest missed time.</summary>
    public async Task<long> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _signal.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            lock (_lock)
            {
                if (_earliest is { } earliest)
                {
                    _earliest = null;
                    return earliest;
                }
            }
        }
    }
}
