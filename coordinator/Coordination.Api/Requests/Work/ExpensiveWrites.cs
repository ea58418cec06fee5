using System.Threading.RateLimiting;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Requests.Work;

/// <summary>
/// Limits the work and the results of the writes that this member has proposed to a partition, so that other writes never wait long behind
/// them in the log. Apply has no limit: replicas of all releases must get the same result. Thread-safe.
/// </summary>
/// <param name="resultBytesMax">The memory for the results of one write.</param>
/// <param name="timeout">How long a write waits for its turn.</param>
internal sealed class ExpensiveWrites(long resultBytesMax, TimeSpan timeout)
{
    private const int CheapStepsMax = 256;
    private const int CheapOperationsMax = 32;
    private const int Permits = 4096;
    private const int OperationsPerPermit = 4;

    /// <summary>Writes with fewer permits, such as those of a busy lock, have their own queue and do not wait behind heavy ones.</summary>
    private const int HeavyPermitsMin = Permits / 16;

    private readonly ConcurrencyLimiter[] _queues = [CreateQueue(), CreateQueue()];

    /// <summary>Returns whether a write needs no permit.</summary>
    public static bool IsCheap(WriteCost cost) =>
        cost is { Steps: <= CheapStepsMax, Operations: <= CheapOperationsMax, Bytes: < ClientMemory.LargeBytesMin };

    /// <summary>Waits until a write may be proposed. The caller disposes the result when the write is applied.</summary>
    /// <exception cref="RefusedException">The wait has timed out, or the member has no memory for the response.</exception>
    public async ValueTask<IDisposable> AdmitAsync(WriteCost cost)
    {
        if (CallMemory.Current is { } call)
        {
            // The cost is an upper bound, so it must not make the write impossible.
            var bytes = Math.Min(cost.Bytes, resultBytesMax) * (double)call.Copies;
            await call.TakeAsync((long)Math.Min(bytes, call.Memory.LimitOf(MemoryUse.Result) * 0.9)).ConfigureAwait(false);
        }

        var share = Math.Max((double)cost.Steps / WriteCost.StepsAllowed, (double)cost.Bytes / resultBytesMax);
        var permits = (int)Math.Clamp(Math.Max(share * Permits, cost.Operations / OperationsPerPermit), 1, Permits);
        var queue = _queues[permits < HeavyPermitsMin ? 0 : 1];
        var lease = queue.AttemptAcquire(permits);
        if (!lease.IsAcquired)
        {
            using var late = new CancellationTokenSource(timeout);
            try
            {
                lease = await queue.AcquireAsync(permits, late.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                throw new RefusedException(Refusals.Overloaded("too many expensive writes are waiting"));
            }
        }

        return lease.IsAcquired ? lease : throw new RefusedException(Refusals.Overloaded("too many expensive writes are waiting"));
    }

    private static ConcurrencyLimiter CreateQueue() =>
        new(new ConcurrencyLimiterOptions { PermitLimit = Permits, QueueLimit = int.MaxValue });
}
