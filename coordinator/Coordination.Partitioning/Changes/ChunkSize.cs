namespace Coordination.Partitioning.Changes;

/// <summary>
/// Adapts the size of the log entries that move keys to the speed of the links. Heartbeats and requests wait behind each entry, so an entry
/// should commit within about a second.
/// </summary>
internal sealed class ChunkSize(TimeProvider time)
{
    public const int BytesMin = 16 * 1024;

    public const int BytesMax = 512 * 1024;

    private static readonly TimeSpan Fast = TimeSpan.FromSeconds(0.75);

    /// <summary>The shortest time of a chunk. It includes the latency of disks and links, which smaller chunks cannot reduce.</summary>
    private TimeSpan _fastest = TimeSpan.MaxValue;

    /// <summary>Gets the size of the next chunk. Its last key may exceed it.</summary>
    public int Bytes { get; private set; } = BytesMin;

    /// <summary>Sends a chunk, and adapts the size to the time that it takes.</summary>
    public async Task<T> SendAsync<T>(Func<ValueTask<T>> send)
    {
        var began = time.GetTimestamp();
        var result = await send().ConfigureAwait(false);
        var elapsed = time.GetElapsedTime(began);
        _fastest = elapsed < _fastest ? elapsed : _fastest;
        var grows = elapsed - _fastest < Fast && elapsed < 2 * Fast;
        var shrinks = elapsed - _fastest > 2 * Fast || elapsed > 4 * Fast;
        Bytes = Math.Clamp(grows ? Bytes * 2 : shrinks ? Bytes / 2 : Bytes, BytesMin, BytesMax);
        return result;
    }
}
