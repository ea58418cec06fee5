using System.Runtime.ExceptionServices;
using Coordination.Api.Locking.Waiters;
using Coordination.Api.Locking.Writes;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Locking;

/// <summary>
/// One lock stream. Requests, results and wake-ups are inputs in one queue. One loop passes them to the <see cref="LockStreamServer"/>,
/// and carries out what it returns. Under a light load, the thread that has read a request proposes its writes, and the thread that has
/// applied them sends the response.
/// </summary>
/// <remarks>
/// The queue has at most one request, one state of the session, the results of running steps and renewals, and a few wake-ups for each
/// operation. While the client does not read, the loop takes no input.
/// </remarks>
internal sealed class LockStreamCall(
    StreamStore store, StreamWaiters waiters, StreamInputs inputs, ServedSession session, StreamBypass bypass, ClientMemory memory)
    : IDisposable
{
    private const int ReservationStep = 4 << 10;

    private readonly LockStreamServer _server = new(store.PartitionOf, waiters);
    private readonly Reservation _reserved = new(memory, MemoryUse.Watch, CallMemory.Current, Priority.Urgent);
    private readonly SemaphoreSlim _readerTurn = new(0);

    /// <summary>The running steps and renewals, and the loop. The last of them returns the memory.</summary>
    private int _running = 1;
    private SessionState? _unsentState;
    private bool? _isSession;
    private bool _isDescribing;
    private bool _needsRequest;
    private bool _hasAllRequests;

    public StreamStore Store => store;

    /// <summary>Serves the stream. It ends without an exception when the client has sent everything, and no operation is left.</summary>
    public async Task RunAsync(
        IAsyncStreamReader<LockStreamRequest> requests, IServerStreamWriter<LockStreamResponse> responses, CancellationTokenSource ending)
    {
        var ended = ending.Token;
        using var waking = ended.UnsafeRegister(_ => inputs.Signal.Set(), null);
        var reading = ReadAsync(requests, ended);
        try
        {
            while (!_hasAllRequests || !_server.IsEmpty || _isDescribing)
            {
                await inputs.Signal.WaitAsync().ConfigureAwait(false);
                ended.ThrowIfCancellationRequested();
                Pass();
                while (TakeResponse() is { } response)
                {
                    await responses.WriteAsync(response, ended).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            // The rest of the call must not run on a replica's thread. A stalled transaction keeps the memory until it ends.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            await ending.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Called by any thread for a write that has ended.</summary>
    public void OnEnded(StreamWrite write)
    {
        inputs.Add(write);
        OnEnded();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        OnEnded();
        _server.OnEnded();
        _readerTurn.Dispose();
    }

    private static Status? FindStatus(Exception failure) =>
        failure is RefusedException refused ? EtcdErrors.Of(refused.Refusal) : (failure as RpcException)?.Status;

    private void Pass()
    {
        var taken = inputs.Take();
        foreach (var input in taken)
        {
            Handle(input);
        }

        taken.Clear();
        bypass.Check(canStay: _isSession == true && !_isDescribing && !_server.HasAcquired);
        var bytes = _server.Bytes + waiters.Bytes;
        var refusal = inputs.HasLostInput
            ? memory.Explain(MemoryUse.Watch, Shortage.Heap)
            : _reserved.Require((bytes + ReservationStep - 1) / ReservationStep * ReservationStep);
        if (refusal is { } shortage)
        {
            throw EtcdErrors.Refuse(shortage);
        }

        while (_server.TakeRenewal() is { } renewal)
        {
            _ = RenewAsync(new Result { Number = renewal.Number }, renewal);
        }

        while (_server.TakeStep() is { } step)
        {
            _ = step.CanMerge ? WriteAsync(new StreamWrite(step, this)) : RunAsync(new Result { Step = step });
        }

        if (_needsRequest && _server.CanReceive)
        {
            _needsRequest = false;
            _readerTurn.Release();
        }
    }

    private void Handle(object input)
    {
        switch (input)
        {
            case StreamWrite { Refusal: { } status } write:
                _server.OnFailure(write.Step, status);
                break;
            case StreamWrite write:
                _server.OnResult(write.Step, write.Result);
                break;
            case Result result:
                result.ReportTo(_server);
                break;
            case WaitingOperation woken:
                _server.OnWoken(woken);
                break;
            case LockStreamRequest { Hello: not null, Operations.Count: 0 } when _isSession is null:
                (_isSession, _isDescribing, _needsRequest) = (true, true, true);
                _ = DescribeAsync(session.OpenAsync);
                break;
            case LockStreamRequest request:
                Receive(request);
                break;
            case SessionState state:
                (_unsentState, _isDescribing) = (state, false);
                break;
            case ExceptionDispatchInfo failure:
                failure.Throw();
                break;
            case EndOfRequests:
                _hasAllRequests = true;
                break;
        }
    }

    private void Receive(LockStreamRequest request)
    {
        _needsRequest = true;
        _isSession ??= false;
        if (_server.Receive(request) is { } violation)
        {
            throw EtcdErrors.Refuse(new Status(StatusCode.InvalidArgument, $"coordination: {violation}"));
        }

        if (_isSession == true && !_isDescribing && _unsentState is null && session.IsOutdated)
        {
            _isDescribing = true;
            _ = DescribeAsync(session.UpdateAsync);
        }
    }

    private LockStreamResponse? TakeResponse()
    {
        var response = _unsentState is null ? _server.TakeResponse() : new LockStreamResponse { Session = _unsentState };
        _unsentState = null;
        return response;
    }

    private async Task ReadAsync(IAsyncStreamReader<LockStreamRequest> requests, CancellationToken ended)
    {
        try
        {
            while (await requests.MoveNext(ended).ConfigureAwait(false))
            {
                inputs.Add(requests.Current, canRunHere: true);
                await _readerTurn.WaitAsync(ended).ConfigureAwait(false);
            }

            inputs.Add(new EndOfRequests());
        }
        catch (Exception failure)
        {
            // The loop throws it, and so ends the stream.
            inputs.Add(ExceptionDispatchInfo.Capture(failure));
        }
    }

    private async Task DescribeAsync(Func<ValueTask<SessionState>> describe)
    {
        try
        {
            // Signing a token takes too long for a replica's thread.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            inputs.Add(await describe().ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            // The loop throws it, and so ends the stream.
            inputs.Add(ExceptionDispatchInfo.Capture(failure));
        }
    }

    private Task WriteAsync(StreamWrite write)
    {
        Interlocked.Increment(ref _running);
        return write.BeginAsync();
    }

    private async Task RunAsync(Result result)
    {
        Interlocked.Increment(ref _running);
        try
        {
            result.Response = await ReadAsync(result.Step!).ConfigureAwait(false);
        }
        catch (Exception failure) when (FindStatus(failure) is { } status)
        {
            result.Response = status;
        }
        finally
        {
            inputs.Add(result);
            OnEnded();
        }
    }

    /// <summary>Runs a step that can return a value, which needs memory and can come from the disk.</summary>
    private async ValueTask<TxnResponse> ReadAsync(LockStep step)
    {
        var yields = step.Kind == StepKind.Confirmation ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding;
        await Task.CompletedTask.ConfigureAwait(yields);
        using var call = new CallMemory(memory, CallMemory.BufferedCopies);
        call.Enter();
        var response = await store.RunAsync(step).ConfigureAwait(false);

        // The result can wait for a client that does not read. A value is only compared with that of an operation, which is shorter.
        if (response.Responses is [{ ResponseRange.Kvs: [{ Value.Length: > LockStreamRules.ValueBytesMax } found] }])
        {
            found.Value = ByteString.CopyFrom(found.Value.Span[..(LockStreamRules.ValueBytesMax + 1)]);
        }

        return response;
    }

    private async Task RenewAsync(Result result, LockOperation operation)
    {
        Interlocked.Increment(ref _running);
        try
        {
            result.Response = await store.RunAsync(operation).ConfigureAwait(false);
        }
        catch (Exception failure) when (FindStatus(failure) is { } status)
        {
            result.Response = status;
        }
        finally
        {
            inputs.Add(result);
            OnEnded();
        }
    }

    private void OnEnded()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _reserved.Dispose();
        }
    }

    private sealed class EndOfRequests;

    /// <summary>The result of a step, or of the renewal with a number.</summary>
    private sealed class Result
    {
        public LockStep? Step { get; init; }

        public long Number { get; init; }

        /// <summary>Gets or sets the response, or the <see cref="Status"/> of a failure.</summary>
        public object? Response { get; set; }

        public void ReportTo(LockStreamServer server)
        {
            switch (Response)
            {
                case TxnResponse response:
                    server.OnResult(Step!, StepResult.Of(response));
                    break;
                case LeaseKeepAliveResponse renewed:
                    server.OnRenewed(Number, renewed);
                    break;
                case var _ when Step is null:
                    server.OnRenewalFailure(Number, Response as Status? ?? EtcdErrors.Unexpected);
                    break;
                default:
                    server.OnFailure(Step, Response as Status? ?? EtcdErrors.Unexpected);
                    break;
            }
        }
    }
}
