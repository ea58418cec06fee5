using System.Buffers;

namespace Coordination.Proxy;

/// <summary>Received bytes that are not parsed yet. The buffer is small unless much data arrive. One response.</summary>
internal sealed class ReceiveBuffer : IDisposable
{
    private const int Small = 4 * 1024;
    private const int Large = HeaderFields.LengthMax;

    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(Small);
    private int _start;
    private int _end;

    public Memory<byte> Data => _bytes.AsMemory(_start.._end);

    /// <summary>Returns the space for the next read. Earlier <see cref="Data"/> become invalid.</summary>
    public Memory<byte> MakeRoom()
    {
        var old = _bytes;
        var size = _end < Small ? Small : Large;
        _bytes = size == old.Length ? old : ArrayPool<byte>.Shared.Rent(size);
        old.AsSpan(_start.._end).CopyTo(_bytes);
        (_start, _end) = (0, _end - _start);
        if (old != _bytes)
        {
            ArrayPool<byte>.Shared.Return(old);
        }

        return _bytes.AsMemory(_end);
    }

    public void Add(int received) => _end += received;

    /// <summary>Drops all data except this number of bytes at their end.</summary>
    public void Keep(int length) => _start = _end - length;

    /// <inheritdoc/>
    public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);
}
