using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Capacity;
using Google.Protobuf.Collections;

namespace Coordination.Api.Requests.Space;

/// <summary>
/// Admits the puts with <c>ignore_value</c> of one partition. Such a put is short, but stores the value again, and an earlier write can
/// still enlarge that value. So each key has one pending put, whose size comes from a linearizable read. Thread-safe.
/// </summary>
internal sealed class ValueCopies(PartitionReplica replica, SpaceGuard space, TimeSpan timeout)
{
    /// <summary>Keys share locks by their hash. A set of them is a mask of bits.</summary>
    private const int Stripes = 64;

    /// <summary>Followers cannot refuse a short entry for lack of space, so the disk must fit the copies of several members.</summary>
    private const int DiskFactor = 3;

    private readonly Lazy<SemaphoreSlim[]> _locks =
        new(static () => [.. Enumerable.Range(0, Stripes).Select(static _ => new SemaphoreSlim(1))], LazyThreadSafetyMode.PublicationOnly);

    private long _pendingBytes;

    /// <summary>Waits for the turn of a write. Dispose the result when it is applied; it is null if no value is copied.</summary>
    /// <exception cref="RefusedException">The wait has timed out, or the copies do not fit.</exception>
    public ValueTask<IDisposable?> AdmitAsync(PutRequest put) =>
        put.IgnoreValue ? AdmitAsync(new TxnRequest { Success = { new RequestOp { RequestPut = put } } }) : default;

    /// <inheritdoc cref="AdmitAsync(PutRequest)"/>
    public ValueTask<IDisposable?> AdmitAsync(TxnRequest txn, SpaceUse use = SpaceUse.Data) =>
        StripesOf(txn) is > 0 and var stripes ? WaitAsync(txn, stripes, use) : default;

    private async ValueTask<IDisposable?> WaitAsync(TxnRequest txn, ulong stripes, SpaceUse use)
    {
        var turn = new Turn(this);
        try
        {
            await turn.LockAsync(stripes, timeout).ConfigureAwait(false);
            var read = await replica.ReadAsync().ConfigureAwait(false);
            var pending = read.IsConfirmed ? turn.Add(SpaceCost.Of(txn, read.View)) : throw new RefusedException(Refusals.Of(read.End));
            await space.UseAsync(pending, use).ConfigureAwait(false);
            return pending < RequestMemory.LargeBytesMin || space.FitsOwnDisk(pending * DiskFactor)
                ? turn
                : throw new RefusedException(Refusals.DiskFull);
        }
        catch
        {
            // Release the keys and rethrow.
            turn.Dispose();
            throw;
        }
    }

    private static ulong StripesOf(TxnRequest txn) => StripesOf(txn.Success) | StripesOf(txn.Failure);

    private static ulong StripesOf(RepeatedField<RequestOp> operations)
    {
        var stripes = 0UL;
        for (var i = 0; i < operations.Count; i++)
        {
            stripes |= operations[i] switch
            {
                { RequestPut: { IgnoreValue: true } put } => 1UL << (put.Key.GetHashCode() & (Stripes - 1)),
                { RequestTxn: { } nested } => StripesOf(nested),
                _ => 0,
            };
        }

        return stripes;
    }

    private sealed class Turn(ValueCopies owner) : IDisposable
    {
        private ulong _held;
        private long _bytes;

        /// <summary>Takes the locks in ascending order, so that transactions cannot deadlock.</summary>
        public async Task LockAsync(ulong stripes, TimeSpan timeout)
        {
            using var late = new CancellationTokenSource(timeout);
            for (; stripes != 0; stripes &= stripes - 1)
            {
                var stripe = (int)ulong.TrailingZeroCount(stripes);
                var locking = owner._locks.Value[stripe].WaitAsync(late.Token);
                await locking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _held |= locking.IsCompletedSuccessfully
                    ? 1UL << stripe
                    : throw new RefusedException(Refusals.Overloaded("too many writes with ignore_value are waiting"));
            }
        }

        /// <summary>Returns the size of all pending copies, including this one.</summary>
        public long Add(long bytes) => Interlocked.Add(ref owner._pendingBytes, _bytes = bytes);

        public void Dispose()
        {
            Interlocked.Add(ref owner._pendingBytes, -_bytes);
            for (; _held != 0; _held &= _held - 1)
            {
                owner._locks.Value[ulong.TrailingZeroCount(_held)].Release();
            }
        }
    }
}
