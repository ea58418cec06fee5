using Coordination.Partitioning.Memory;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Coordination.Api.Admission;

/// <summary>Counts what one connection has open, so that it cannot take the memory of all others. Thread-safe.</summary>
internal sealed class ConnectionMemory
{
    private const int ConnectionBytes = 16 << 10;

    /// <summary>A member with more memory saves the cost of counting buffers.</summary>
    private const long CountedCapacityMax = 4L << 30;

    private long _bytes;

    public ConnectionBuffers? Buffers { get; private init; }

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Serves a connection, or closes it if the member has no memory for it.</summary>
    public static async Task ServeAsync(ClientMemory memory, ConnectionContext connection, ConnectionDelegate next)
    {
        using var reserved = new Reservation(memory, MemoryUse.Stream);
        if (reserved.TryResize(ConnectionBytes))
        {
            var pool = connection.Features.Get<IMemoryPoolFeature>();
            using var buffers = pool is null || memory.Capacity > CountedCapacityMax
                ? null
                : new ConnectionBuffers(memory, pool.MemoryPool);
            connection.Features.Set(buffers ?? pool);
            connection.Features.Set(new ConnectionMemory { Buffers = buffers });
            await next(connection).ConfigureAwait(false);
        }
    }

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
