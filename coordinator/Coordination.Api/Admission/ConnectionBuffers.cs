using System.Buffers;
using System.Net.Sockets;
using Coordination.Partitioning.Memory;
using Microsoft.AspNetCore.Connections.Features;

namespace Coordination.Api.Admission;

/// <summary>
/// Counts the buffers of one connection's streams. Kestrel keeps a small response until the client reads it, when its call has long
/// returned its memory. Thread-safe.
/// </summary>
internal sealed class ConnectionBuffers(ClientMemory memory, MemoryPool<byte> pool, Socket? socket) : MemoryPool<byte>, IMemoryPoolFeature
{
    /// <summary>A connection with fewer buffers is not the cause of a backlog, unless it is blocked.</summary>
    private const int QuietBytesMax = 64 << 10;

    /// <summary>The size of one buffer, which a single small request takes.</summary>
    private const int BlockBytes = 4 << 10;

    /// <summary>The part of the memory for all buffers. The stream of a small response takes about twice as much again.</summary>
    private const int CapacityPart = 8;

    private readonly Lock _lock = new();
    private long _bytes;
    private bool _isClosed;

    public MemoryPool<byte> MemoryPool => this;

    public override int MaxBufferSize => pool.MaxBufferSize;

    /// <summary>Gets a value that indicates whether the member has too many buffers, and this connection contributes to them.</summary>
    public bool HasBacklog => (Volatile.Read(ref _bytes) > QuietBytesMax && HasMemberTooMany) || IsBlocked;

    /// <summary>Gets a value that indicates whether the member has too many buffers, and this client does not read its socket.</summary>
    public bool IsBlocked => Volatile.Read(ref _bytes) > BlockBytes && HasMemberTooMany && IsSocketFull();

    private bool HasMemberTooMany => memory.BufferedBytes > memory.Capacity / CapacityPart;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        var block = new Block(this, pool.Rent(minBufferSize));
        Add(block.Memory.Length);
        return block;
    }

    /// <summary>A connection that is aborted need not return its buffers.</summary>
    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            Add(-_bytes);
            _isClosed = true;
        }
    }

    private bool IsSocketFull()
    {
        try
        {
            return socket?.Poll(TimeSpan.Zero, SelectMode.SelectWrite) == false;
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private void Add(long bytes)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _bytes += bytes;
                memory.AddBuffered(bytes);
            }
        }
    }

    private sealed class Block(ConnectionBuffers owner, IMemoryOwner<byte> rented) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => rented.Memory;

        public void Dispose()
        {
            owner.Add(-Memory.Length);
            rented.Dispose();
        }
    }
}
