using Coordination.Api.Locking;
using Coordination.Api.Locking.Writes;
using Coordination.Replication.Waiting;
using Grpc.Core;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>The real state machine of a stream, connected to its member's table and write queue without threads.</summary>
internal sealed class ServedStream
{
    private readonly List<QueuedWrite> _steps = [];

    public ServedStream(WaiterTable table) => Server = new LockStreamServer(static _ => 0, Waiters = new TableWaiters(table));

    public LockStreamServer Server { get; }

    public TableWaiters Waiters { get; }

    /// <summary>Adds new entries and releases to the member's queue. Returns the other new steps, each as its own transaction.</summary>
    public List<WriteBatch> TakeSteps(WriteQueue writes, long due)
    {
        List<WriteBatch> others = [];
        while (Server.TakeStep() is { } step)
        {
            _steps.Add(new QueuedWrite(step) { Due = due });
            if (step.CanMerge)
            {
                writes.Add(_steps[^1]);
            }
            else
            {
                others.Add(new WriteBatch(_steps[^1]));
            }
        }

        return others;
    }

    /// <summary>Delivers the result of a random step that has ended. Returns false if there is none.</summary>
    public bool DeliverResult(Random random)
    {
        var ended = _steps.FindAll(static step => step.HasEnded);
        if (ended.Count == 0)
        {
            return false;
        }

        var next = ended[random.Next(ended.Count)];
        _steps.Remove(next);
        if (next.Failure is null)
        {
            Server.OnResult(next.Step, next.Result);
        }
        else
        {
            Server.OnFailure(next.Step, ((RpcException)next.Failure).Status);
        }

        return true;
    }
}
