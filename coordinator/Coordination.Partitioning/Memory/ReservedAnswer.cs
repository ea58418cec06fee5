using System.Buffers;

namespace Coordination.Partitioning.Memory;

/// <summary>A large response for another member. It keeps its reservation until it was sent, or the connection has ended.</summary>
internal sealed class ReservedAnswer(byte[] bytes, CallMemory call, CancellationToken ended) : MemoryManager<byte>
{
    private readonly CancellationTokenRegistration _ending = ended.UnsafeRegister(static held => ((CallMemory)held!).Dispose(), call);
    private readonly Action _release = call.Dispose;

    public override Span<byte> GetSpan() => bytes;

    public override MemoryHandle Pin(int elementIndex = 0) => bytes.AsMemory(elementIndex).Pin();

    public override void Unpin()
    {
        // The handle belongs to the array.
    }

    protected override void Dispose(bool disposing)
    {
        _ending.Dispose();
        _release();
    }
}
