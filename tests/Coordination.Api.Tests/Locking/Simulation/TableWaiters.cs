using Coordination.Api.Locking.Waiters;
using Coordination.Replication.Waiting;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>The waiters of a simulated stream, in one real table. The simulation delivers their wake-ups.</summary>
internal sealed class TableWaiters(WaiterTable table) : IStreamWaiters
{
    public List<WaitingOperation> Woken { get; } = [];

    public bool CanRead(WaitingOperation operation) => true;

    public bool IsBehindWaiter(WaitingOperation operation) => table.HasWaiters(operation.Queue!);

    public WaiterState? Check(WaitingOperation operation)
    {
        Assert.True(table.Check(operation, out var state));
        return state;
    }

    public void Remove(WaitingOperation operation) => operation.Table?.Remove(operation);

    public void Wake(WaitingOperation operation) => Woken.Add(operation);
}
