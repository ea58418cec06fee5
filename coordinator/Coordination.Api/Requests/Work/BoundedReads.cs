using Coordination.Api.Admission;
using Coordination.Api.Requests.Checks;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Requests.Work;

/// <summary>
/// Executes the reads of all partitions within the memory and the processors of the member. A read first runs on the calling thread. If it
/// needs more memory than is free, it waits and starts again. If it needs much work, it starts again on a separate thread, because replicas
/// need the thread pool. Thread-safe.
/// </summary>
internal sealed class BoundedReads(ClientMemory memory, EtcdServiceOptions options)
{
    /// <summary>The work that a read can do on the thread pool: some milliseconds.</summary>
    private const long ShortStepsMax = 100_000;

    /// <summary>The size of the values that it can compare there.</summary>
    private const long ShortComparedBytesMax = 256 << 10;

    /// <summary>The limit while many scans use the pool: about as much work as the call itself.</summary>
    private const long BusyStepsMax = 1024;

    /// <summary>A read can take the work of this many writes, since it does not delay them.</summary>
    private const int WritesPerRead = 16;

    /// <summary>A generous estimate of the time to convert a result from or to JSON. A key takes 17 steps or more.</summary>
    private static readonly TimeSpan ConversionPerStep = TimeSpan.FromMicroseconds(2);

    private readonly ScanThreads _threads = new(Environment.ProcessorCount, options.RequestTimeout, TimeProvider.System);

    /// <summary>Reads a range, or executes a read-only transaction.</summary>
    /// <exception cref="RefusedException">The read needs too much memory or work.</exception>
    public async ValueTask<(ApplyError Error, OperationResult? Result)> ReadAsync(StoreView view, Operation operation)
    {
        var current = CallMemory.Current;
        using var own = current is null ? new CallMemory(memory, copies: 2) : null;
        var call = current ?? own!;
        var (reserved, isLong) = (0L, false);
        while (true)
        {
            var began = _threads.Now;
            var isBusy = _threads.IsPoolBusy(began) && operation is not RangeOperation { Range.IsSingleKey: true };
            isLong |= isBusy && CountsPastKeys(operation);
            var steps = isLong ? WritesPerRead * view.WriteStepsMax : isBusy ? BusyStepsMax : ShortStepsMax;
            var budget = new ReadBudget(call)
            {
                BytesMax = reserved,
                StepsMax = steps,
                ComparedBytesMax = isLong ? long.MaxValue : ShortComparedBytesMax,
                Copies = call.Copies,
            };
            var read = isLong ? await ReadLongAsync(view, operation, budget).ConfigureAwait(false) : Read(view, operation, budget);
            CountPoolTime(budget, isLong ? null : began);
            if (!budget.IsExceeded)
            {
                call.Return(budget.BytesMax - (read.Error == ApplyError.None ? budget.Bytes : 0));
                return read;
            }

            if (budget.IsOutOfSteps)
            {
                (reserved, isLong) = isLong ? throw new RefusedException(RequestRefusals.TooMuchWork) : (budget.BytesMax, true);
                continue;
            }

            // The read may need more than it has asked for so far. Doubling bounds the number of attempts.
            call.Return(budget.BytesMax);
            var possible = (memory.LimitOf(MemoryUse.Result) / 10 * 9) - call.ResultBytes;
            reserved = Math.Max(budget.Bytes, Math.Min(2 * budget.BytesMax, possible));
            await call.TakeAsync(reserved).ConfigureAwait(false);
        }
    }

    /// <summary>Prepares a range that is too large for <see cref="ReadAsync"/>. The call gets its keys, and not the result.</summary>
    /// <exception cref="RefusedException">See <see cref="StreamedRange.MeasureAsync"/>.</exception>
    public async Task<(ApplyError Error, OperationResult? Result)> StreamAsync(
        PartitionReplica replica, StoreView view, RangeOperation range, Ticket call)
    {
        var (error, counted) = await ReadAsync(view, range with { CountOnly = true }).ConfigureAwait(false);
        if (error != ApplyError.None)
        {
            return (error, null);
        }

        var streamed = new StreamedRange(replica, range with { Revision = range.Revision > 0 ? range.Revision : view.Revision }, _threads);
        await streamed.MeasureAsync(call, options.MaxRequestBytes).ConfigureAwait(false);
        var count = ((RangeResult)counted!).Count;
        call.Streamed = streamed;
        return (ApplyError.None, new RangeResult([], count, count > streamed.Count));
    }

    private static (ApplyError Error, OperationResult? Result) Read(StoreView view, Operation operation, ResultBudget budget)
    {
        (ApplyError, OperationResult?) read = operation is RangeOperation range
            ? (view.Read(range, budget, out var keys), keys)
            : (view.Read((TxnOperation)operation, budget, out var results), results);
        return budget.IsExceeded ? default : read;
    }

    /// <summary>The work of such a count is only known afterwards, so a budget cannot stop it.</summary>
    private static bool CountsPastKeys(Operation operation) => operation is RangeOperation { Revision: > 0, Range.IsSingleKey: false }
        || (operation is TxnOperation txn && (txn.Success.Any(CountsPastKeys) || txn.Failure.Any(CountsPastKeys)));

    private void CountPoolTime(ResultBudget budget, long? beganOnPool)
    {
        if (budget.Steps <= BusyStepsMax)
        {
            return;
        }

        if (beganOnPool is { } began)
        {
            _threads.OnPoolScan(began);
        }

        // Recipes and the JSON APIs convert each value, which takes much longer than the read.
        if (budget is { IsExceeded: false, Copies: > CallMemory.BufferedCopies })
        {
            _threads.OnPoolWork(budget.Steps * ConversionPerStep);
        }
    }

    private Task<(ApplyError Error, OperationResult? Result)> ReadLongAsync(StoreView view, Operation operation, ResultBudget budget) =>
        _threads.RunAsync(() => Read(view, operation, budget));
}
