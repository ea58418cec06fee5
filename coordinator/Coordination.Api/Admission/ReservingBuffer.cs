using Coordination.Partitioning.Memory;

namespace Coordination.Api.Admission;

/// <summary>A buffer for a response that reserves memory before it grows. Escapes can make JSON six times as long as its text.</summary>
internal sealed class ReservingBuffer : MemoryStream
{
    public override int Capacity
    {
        get => base.Capacity;
        set
        {
            // The old and the new array, and the content that is being encoded.
            CallMemory.Current?.HoldResponse(2L * value);
            base.Capacity = value;
        }
    }
}
