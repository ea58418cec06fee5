using System.Diagnostics;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Batches the small writes to one endpoint. A write is sent immediately while few calls are in flight. Otherwise it is queued, and sent in
/// one call with the other queued writes. Each write gets its own response or error, so <see cref="UnaryCaller"/> still handles timeouts
/// and retries. Thread-safe.
/// </summary>
/// <param name="calls">The connection to the endpoint.</param>
/// <param name="isEnabled">False to send each write by itself.</param>
internal sealed class WriteBatcher(CallInvoker calls, bool isEnabled)
{
    /// <summary>With two calls, the server receives one while it syncs the other.</summary>
    private const int CallsMax = 2;
    private const int WritesMax = 128;
    private const int WriteBytesMax = 4000;

    /// <summary>
    /// The maximum delay of a batch if calls in flight hang. Measured with the system clock, because tests can stop the injected one.
    /// </summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(5);

    /// <summary>The time without batches after a refusal, such as that of etcd or an earlier release.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(1);

    private readonly Etcd.KV.KVClient _keyValues = new(calls);
    private readonly V1.Batches.BatchesClient _batches = new(calls);
    private readonly Lock _lock = new();
    private Batch? _open;
    private int _calls;
    private long? _refusedAt;

    public AsyncUnaryCall<Etcd.PutResponse> PutAsync(Etcd.PutRequest request, CallOptions options) =>
        isEnabled && !request.PrevKv
            ? AsCall(SendAsync(new() { RequestPut = request }, options, _keyValues.PutAsync, request, static op => op.ResponsePut))
            : _keyValues.PutAsync(request, options);

    /// <summary>Sends a transaction whose response is small.</summary>
    public AsyncUnaryCall<Etcd.TxnResponse> TxnAsync(Etcd.TxnRequest request, CallOptions options) =>
        isEnabled
            ? AsCall(SendAsync(new() { RequestTxn = request }, options, _keyValues.TxnAsync, request, static op => op.ResponseTxn))
            : _keyValues.TxnAsync(request, options);

    /// <summary>Callers use only the response.</summary>
    private static AsyncUnaryCall<T> AsCall<T>(Task<T> response) =>
        new(response, static _ => Task.FromResult(Metadata.Empty), static _ => default, static _ => [], static _ => { }, response);

    private async Task<TResponse> SendAsync<TRequest, TResponse>(
        Etcd.RequestOp write, CallOptions options, Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> sendAlone, TRequest request,
        Func<Etcd.ResponseOp, TResponse> read)
    {
        if (TryJoin(write, options.Headers) is var (batch, index))
        {
            if (await WaitAsync(batch, options.CancellationToken).ConfigureAwait(false) is { } response)
            {
                var result = response.Results[index];
                return result.Code == 0
                    ? read(result.Response)
                    : throw new RpcException(new Status((StatusCode)result.Code, result.Message));
            }

            lock (_lock)
            {
                _calls++;
            }
        }

        try
        {
            using var call = sendAlone(request, options);
            return await call.ResponseAsync.ConfigureAwait(false);
        }
        finally
        {
            EndCall();
        }
    }

    /// <summary>Adds a write to the next batch. Returns null, and counts a call, if the write must be sent by itself.</summary>
    private (Batch Batch, int Index)? TryJoin(Etcd.RequestOp write, Metadata? headers)
    {
        // The header of a trace belongs to one write.
        var canJoin = Activity.Current is not { Recorded: true } && write.CalculateSize() <= WriteBytesMax;
        Batch batch;
        int index;
        lock (_lock)
        {
            if (!canJoin || (_open is null ? _calls < CallsMax : _open.Headers != headers)
                || (_refusedAt is { } refused && Stopwatch.GetElapsedTime(refused) < RefusedPause))
            {
                _calls++;
                return null;
            }

            batch = _open ??= new Batch(headers);
            index = batch.Request.Writes.Count;
            batch.Request.Writes.Add(write);
            batch.Callers++;
            _open = index + 1 < WritesMax ? batch : null;
        }

        if (index == 0)
        {
            _ = SendAsync(batch);
        }
        else if (index + 1 == WritesMax)
        {
            batch.Due.TrySetResult();
        }

        return (batch, index);
    }

    /// <summary>Returns the response to a batch; null if the server has run none of its writes.</summary>
    private async Task<V1.WriteBatchResponse?> WaitAsync(Batch batch, CancellationToken cancellationToken)
    {
        try
        {
            return await batch.Response.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            bool isAbandoned;
            lock (_lock)
            {
                isAbandoned = --batch.Callers == 0;
                _open = isAbandoned && _open == batch ? null : _open;
            }

            await (isAbandoned ? batch.Abandoned.CancelAsync() : Task.CompletedTask).ConfigureAwait(false);
            throw;
        }
    }

    private async Task SendAsync(Batch batch)
    {
        await batch.Due.Task.WaitAsync(WaitMax, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _open = _open == batch ? null : _open;
            _calls++;
        }

        try
        {
            using var call = _batches.WriteAsync(batch.Request, batch.Headers, cancellationToken: batch.Abandoned.Token);
            batch.Response.SetResult(await call.ResponseAsync.ConfigureAwait(false));
        }
        catch (RpcException refusal) when (IsAboutBatches(refusal))
        {
            lock (_lock)
            {
                _refusedAt = Stopwatch.GetTimestamp();
            }

            batch.Response.SetResult(null);
        }
        catch (Exception failure)
        {
            // All callers get the exception. Reading it keeps it from being reported as unobserved if they have all cancelled.
            batch.Response.SetException(failure);
            _ = batch.Response.Task.Exception;
        }
        finally
        {
            EndCall();
        }
    }

    /// <summary>
    /// Returns whether a server has refused a batch before it ran any write, and may accept each by itself. A status with an exception is
    /// derived from a broken stream, and does not show that.
    /// </summary>
    private static bool IsAboutBatches(RpcException failure) =>
        CallFailure.KindOf(failure) == FailureKind.Refused && failure.Status.DebugException is null
        && !CallFailure.IsTokenRejected(failure.Status);

    private void EndCall()
    {
        Batch? next;
        lock (_lock)
        {
            next = --_calls < CallsMax ? _open : null;
        }

        next?.Due.TrySetResult();
    }

    /// <summary>The writes of one call. They change only under the lock, while the batch is open.</summary>
    private sealed class Batch(Metadata? headers)
    {
        public Metadata? Headers => headers;

        public V1.WriteBatchRequest Request { get; } = new();

        /// <summary>Gets or sets the number of callers that have not cancelled.</summary>
        public int Callers { get; set; }

        public TaskCompletionSource Due { get; } = new();

        /// <summary>Gets the source that is cancelled when all callers have cancelled. It has no timer, and needs no disposal.</summary>
        public CancellationTokenSource Abandoned { get; } = new();

        public TaskCompletionSource<V1.WriteBatchResponse?> Response { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
