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
            // The new array, the earlier ones, and a copy of the complete response.
            CallMemory.Current?.HoldBuffer(3L * value);
            base.Capacity = value;
        }
    }
}
