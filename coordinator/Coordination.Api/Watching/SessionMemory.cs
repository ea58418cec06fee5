using Coordination.Partitioning.Memory;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>Reserves the memory of a watch stream and of its watches. Only the stream's session uses it.</summary>
internal sealed class SessionMemory(CallMemory call) : IDisposable
{
    /// <summary>The memory of a session with a feed, and with a part of a response in the connection.</summary>
    private const int SessionBytes = 20 << 10;

    /// <summary>The memory of a watch in one partition, without its keys.</summary>
    private const int WatchBytes = 1536;

    private const int SmallPartBytes = 4 << 10;

    private readonly Reservation _reserved = new(call.Memory, MemoryUse.Watch, call);
    private readonly ClientMemory _memory = call.Memory;

    /// <summary>Gets the number of bytes that the session may pass to its connection at once.</summary>
    public int PartBytes => _memory.IsCrowded ? SmallPartBytes : WatchResponseWriter.BytesPerFlush;

    /// <summary>Returns the memory of a watch. Each additional partition may need a feed.</summary>
    public static long SizeOf(KeyRange range, int partitions) =>
        WatchBytes + (2L * (range.Start.Length + (range.End?.Length ?? 0))) + (Math.Max(0, partitions - 1) * 4L * WatchBytes);

    /// <summary>Reserves the memory of the stream. Returns the refusal if it is not available.</summary>
    public Status? Open() => Add(SessionBytes);

    /// <summary>Reserves the memory of a watch. Returns the refusal if it is not available.</summary>
    public Status? Add(long bytes) => _reserved.TryResize(_reserved.Bytes + bytes) ? null : EtcdErrors.Of(MemoryRefusals.TooManyWatches);

    public void Remove(long bytes) => _reserved.TryResize(_reserved.Bytes - bytes);

    /// <inheritdoc/>
    public void Dispose() => _reserved.Dispose();
}
