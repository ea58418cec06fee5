using Coordination.Partitioning.Memory;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Api.Admission;

/// <summary>Counts what one connection has open, so that it cannot take the memory of all others. Thread-safe.</summary>
internal sealed class ConnectionMemory
{
    private const int ConnectionBytes = 16 << 10;

    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Serves a connection, or closes it if the member has no memory for it.</summary>
    public static async Task ServeAsync(ClientMemory memory, ConnectionContext connection, ConnectionDelegate next)
    {
        using var reserved = new Reservation(memory, MemoryUse.Stream);
        if (reserved.TryResize(ConnectionBytes))
        {
            connection.Features.Set(new ConnectionMemory());
            await next(connection).ConfigureAwait(false);
        }
    }

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
