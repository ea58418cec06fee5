using System.Buffers;

namespace Coordination.Replication.Watching;

/// <summary>Collects the encoded events of a large revision for the watchers of one group. Only the hub's turn uses it.</summary>
/// <param name="watchers">The watchers that need the revision.</param>
/// <param name="mayFragment">Whether they accept the events in several responses.</param>
/// <param name="options">The limits.</param>
internal sealed class LargeResponse(List<Watcher> watchers, bool mayFragment, WatchHubOptions options)
{
    /// <summary>The memory for an event of a response that is decoded again: for JSON, for the recipes, or on another member.</summary>
    private const int DecodedEventBytes = 128;

    private readonly List<(ReadOnlyMemory<byte> Events, int Count)> _fragments = [];
    private ArrayBufferWriter<byte> _last = new();
    private int _lastCount;
    private long _count;
    private long _bytes;

    public List<Watcher> Watchers => watchers;

    /// <summary>Gets the memory for the events. Each connection makes a copy of a whole response, which matters for large ones.</summary>
    public long MemoryBytes => mayFragment
        ? _bytes
        : (_bytes * (_bytes > options.LargeRevisionBytes ? watchers.Count : 1)) + (_count * DecodedEventBytes);

    public void Add(ReadOnlySpan<byte> encoded)
    {
        if (_lastCount > 0 && FanOut.ResponseOverheadBytes + (long)_last.WrittenCount + encoded.Length >= options.ResponseBytesMax)
        {
            _fragments.Add((_last.WrittenSpan.ToArray(), _lastCount));
            _last.ResetWrittenCount();
            _lastCount = 0;
        }

        encoded.CopyTo(_last.GetSpan(encoded.Length));
        _last.Advance(encoded.Length);
        _lastCount++;
        _count++;
        _bytes += encoded.Length;
    }

    /// <summary>Creates the notices; none without events. Call it once, after the last event.</summary>
    public List<WatchNotice> Finish(long revision, long currentRevision)
    {
        if (_lastCount == 0)
        {
            return [];
        }

        _fragments.Add((_last.WrittenMemory, _lastCount));
        List<(ReadOnlyMemory<byte> Events, int Count)> parts = mayFragment || _fragments.Count == 1 ? [.. _fragments] : [Join()];
        _fragments.Clear();
        _last = new ArrayBufferWriter<byte>();
        return
        [
            .. parts.Select((part, place) => new WatchNotice(WatchNoticeKind.Events, currentRevision)
            {
                Events = part.Events,
                EventCount = part.Count,
                EventRevision = revision,
                IsFragment = place < parts.Count - 1,
            }),
        ];
    }

    private (ReadOnlyMemory<byte> Events, int Count) Join()
    {
        var joined = new byte[_bytes];
        var end = 0;
        foreach (var (events, _) in _fragments)
        {
            events.CopyTo(joined.AsMemory(end));
            end += events.Length;
        }

        return (joined, (int)_count);
    }
}
