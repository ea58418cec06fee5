using Coordination.Api.Requests.Checks;
using Coordination.Api.Requests.Space;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Requests.Work;

/// <summary>
/// Checks the cost of the writes to all partitions. A check scans the write's ranges, and a client can repeat a refused write immediately.
/// The checks have their own threads, so they never wait behind reads. Thread-safe.
/// </summary>
internal sealed class WriteChecks(EtcdServiceOptions options)
{
    /// <summary>The check of a write with fewer keys, such as that of a lock, never waits.</summary>
    private const long FewKeys = 10_000;

    private readonly ScanThreads _threads = new(Environment.ProcessorCount, options.RequestTimeout, TimeProvider.System);

    /// <exception cref="RefusedException">The write needs too much work or memory.</exception>
    public ValueTask<WriteCost> CheckAsync(StoreView view, Operation operation, SpaceGuard space)
    {
        var began = _threads.Now;
        if (_threads.IsPoolBusy(began) && view.CountScannedKeys(operation, FewKeys) > FewKeys)
        {
            return new ValueTask<WriteCost>(CheckSeparatelyAsync(view, operation, space));
        }

        var cost = view.EstimateCost(operation);
        try
        {
            return new ValueTask<WriteCost>(Check(view, operation, cost, space));
        }
        finally
        {
            if (cost.Steps > FewKeys)
            {
                _threads.OnPoolScan(began);
            }
        }
    }

    private static WriteCost Check(StoreView view, Operation operation, WriteCost cost, SpaceGuard space)
    {
        if (cost.Steps > view.WriteStepsMax)
        {
            throw new RefusedException(RequestRefusals.TooMuchWork);
        }

        space.CheckMemory(operation);
        return cost;
    }

    private Task<WriteCost> CheckSeparatelyAsync(StoreView view, Operation operation, SpaceGuard space) =>
        _threads.RunAsync(() => Check(view, operation, view.EstimateCost(operation), space));
}
