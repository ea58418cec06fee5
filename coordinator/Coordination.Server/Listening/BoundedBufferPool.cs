using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening;

/// <summary>
/// The buffers of client connections on a member with little memory. Kestrel's own pool keeps all buffers of a burst for minutes, after
/// their reservations have ended. This one keeps a fixed number, and leaves the others to the garbage collector. Thread-safe.
/// </summary>
internal sealed class BoundedBufferPool(long bytesMax) : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 4096;

    private readonly ConcurrentQueue<Block> _free = new();
    private long _allocatedBytes;

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (_free.TryDequeue(out var block))
        {
            return block;
        }

        return Interlocked.Add(ref _allocatedBytes, BlockBytes) > bytesMax
            ? new Block(new byte[BlockBytes], null)
            : new Block(MemoryMarshal.CreateFromPinnedArray(GC.AllocateArray<byte>(BlockBytes, pinned: true), 0, BlockBytes), _free);
    }

    protected override void Dispose(bool disposing)
    {
        // All ports share the pool, and its blocks are ordinary arrays.
    }

    private sealed class Block(Memory<byte> memory, ConcurrentQueue<Block>? free) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => memory;

        public void Dispose() => free?.Enqueue(this);
    }
}
