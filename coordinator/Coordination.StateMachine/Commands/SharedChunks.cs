namespace Coordination.StateMachine.Commands;

/// <summary>
/// Copies small byte strings into shared arrays, to save work for the garbage collector, whose tracing of surviving objects is the most
/// expensive part of a put. About 400 strings share one array. They are released in about the order in which they were added, so whole
/// arrays become free. Call it on one thread; the copies can be read on any.
/// </summary>
public sealed class SharedChunks
{
    /// <summary>
    /// Above the limit (85,000 bytes) from which the garbage collector does not move arrays. Most of them live long, because the log and
    /// the latest values refer to them.
    /// </summary>
    private const int ChunkBytes = 128 * 1024;

    /// <summary>Larger strings get their own array, so that little space in a chunk is wasted.</summary>
    private const int SharedBytesMax = ChunkBytes / 32;

    private byte[] _chunk = [];
    private int _used;

    /// <summary>Copies <paramref name="bytes"/>; the copy never changes.</summary>
    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > SharedBytesMax)
        {
            return bytes.ToArray();
        }

        if (bytes.Length > _chunk.Length - _used)
        {
            // The first arrays are small. Otherwise the log would keep a large one for each thread that has ever proposed a command.
            _chunk = GC.AllocateUninitializedArray<byte>(Math.Clamp(2 * _chunk.Length, SharedBytesMax, ChunkBytes));
            _used = 0;
        }

        var copy = _chunk.AsMemory(_used, bytes.Length);
        bytes.CopyTo(copy.Span);
        _used += bytes.Length;
        return copy;
    }
}
