using System.Diagnostics.CodeAnalysis;
using Coordination.Api.Requests.Checks;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Requests.Work;

/// <summary>
/// Executes the reads of all partitions within the memory and the processors of the member. A read first runs on the calling thread. If it
/// needs more memory than is free, it waits and starts again. If it needs much work, it starts again on a separate thread, because replicas
/// need the thread pool. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls can outlive the node.")]
internal sealed class BoundedReads(ClientMemory memory, EtcdServiceOptions options)
{
    /// <summary>The work that a read can do on the thread pool: some milliseconds.</summary>
    private const long ShortStepsMax = 100_000;

    /// <summary>The size of the values that it can compare there.</summary>
    private const long ShortComparedBytesMax = 256 << 10;

    /// <summary>A read can take the work of this many writes, since it does not delay them.</summary>
    private const int WritesPerRead = 16;

    private readonly SemaphoreSlim _cores = new(Math.Max(1, Environment.ProcessorCount / 2));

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
            var steps = isLong ? WritesPerRead * view.WriteStepsMax : ShortStepsMax;
            var budget = new ReadBudget(call)
            {
                BytesMax = reserved,
                StepsMax = steps,
                ComparedBytesMax = isLong ? long.MaxValue : ShortComparedBytesMax,
                Copies = call.Copies,
            };
            var read = isLong ? await ReadLongAsync(view, operation, budget).ConfigureAwait(false) : Read(view, operation, budget);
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

    private static (ApplyError Error, OperationResult? Result) Read(StoreView view, Operation operation, ResultBudget budget)
    {
        (ApplyError, OperationResult?) read = operation is RangeOperation range
            ? (view.Read(range, budget, out var keys), keys)
            : (view.Read((TxnOperation)operation, budget, out var results), results);
        return budget.IsExceeded ? default : read;
    }

    private async Task<(ApplyError Error, OperationResult? Result)> ReadLongAsync(StoreView view, Operation operation, ResultBudget budget)
    {
        if (!await _cores.WaitAsync(options.RequestTimeout).ConfigureAwait(false))
        {
            throw new RefusedException(Refusals.TooManyRequests);
        }

        try
        {
            return await Task.Factory.StartNew(
                () => Read(view, operation, budget), CancellationToken.None,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default)
                .ConfigureAwait(false);
        }
        finally
        {
            _cores.Release();
        }
    }
}
