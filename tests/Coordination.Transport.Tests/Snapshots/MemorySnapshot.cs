using System.Collections.Concurrent;
using Coordination.Transport.Snapshots;

namespace Coordination.Transport.Tests.Snapshots;

/// <summary>A snapshot to send, and a receiver that keeps its data for the next transfer.</summary>
internal sealed class MemorySnapshot(byte[] bytes) : ISnapshotSource
{
    private readonly List<byte> _arrived = [];
    private readonly Lock _gate = new();

    public byte[] Arrived => [.. _arrived];

    /// <summary>Gets the offset at which each transfer started.</summary>
    public ConcurrentQueue<long> Resumed { get; } = [];

    public int LargestChunk { get; private set; }

    public bool IsComplete { get; private set; }

    public ValueTask ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellation)
    {
        bytes.AsMemory((int)offset, destination.Length).CopyTo(destination);
        return ValueTask.CompletedTask;
    }

    public IIncomingSnapshot Open()
    {
        lock (_gate)
        {
            Resumed.Enqueue(_arrived.Count);
            return new Transfer(this, _arrived.Count, Resumed.Count);
        }
    }

    private sealed class Transfer(MemorySnapshot snapshot, long resumeAt, int number) : IIncomingSnapshot
    {
        public long ResumeAt => resumeAt;

        public ValueTask WriteAsync(ReadOnlyMemory<byte> chunk, CancellationToken cancellation)
        {
            lock (snapshot._gate)
            {
                // A broken transfer can still deliver its last chunk after the next transfer has begun.
                if (snapshot.Resumed.Count == number)
                {
                    snapshot._arrived.AddRange(chunk.Span);
                    snapshot.LargestChunk = Math.Max(snapshot.LargestChunk, chunk.Length);
                }
            }

            return ValueTask.CompletedTask;
        }

        public ValueTask CompleteAsync(CancellationToken cancellation)
        {
            snapshot.IsComplete = true;
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
