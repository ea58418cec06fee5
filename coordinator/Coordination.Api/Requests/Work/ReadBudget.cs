using Coordination.Partitioning.Memory;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Requests.Work;

/// <summary>The budget of one attempt to read. It grows with the memory that the call can take without waiting.</summary>
internal sealed class ReadBudget(CallMemory call) : ResultBudget
{
    protected override void Grow()
    {
        if (call.TryTake(Bytes - BytesMax))
        {
            BytesMax = Bytes;
        }
    }
}
