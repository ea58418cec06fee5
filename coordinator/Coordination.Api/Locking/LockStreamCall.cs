using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Coordination.Api.Local;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Proposals;
using Grpc.Core;

namespace Coordination.Api.Locking;

/// <summary>
/// One lock stream. Requests, results, watch responses and ticks are inputs in one queue. One loop passes them to the
/// <see cref="LockStreamServer"/>, and carries out what it returns.
/// </summary>
/// <remarks>
/// The queue has at most one request, one watch response, one tick, one state of the session, and the results of running batches and
/// renewals. While the client does not read, the loop takes no input.
/// </remarks>
internal sealed class LockStreamCall : IDisposable
{
    private const int InputsPerPassMax = 256;
    private const int ReservationStep = 16 << 10;

    /// <summary>Measured with the system clock, because tests can stop the injected one.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly Channel<object> _inputs = Channel.CreateUnbounded<object>(new UnboundedChannelOptions { SingleReader = true });

    /// <summary>The loop must not wait for the Watch service, which can wait for the loop. The server ends a stream that stalls.</summary>
    private readonly Channel<WatchRequest> _watchRequests =
        Channel.CreateUnbounded<WatchRequest>(new UnboundedChannelOptions { SingleReader = true, SingleWriter = true });

    private readonly List<StepBatch> _batches = [];
    private readonly CallMemory? _call = CallMemory.Current;
    private readonly LockStreamServer _server;
    private readonly IAsyncStreamReader<LockStreamRequest> _requests;
    private readonly LocalWatch _watch;
    private readonly ServedSession _session;
    private readonly Func<StepBatch, ValueTask<TxnResponse>> _txn;
    private readonly Func<long, ValueTask<LeaseKeepAliveResponse>> _renew;
    private readonly ClientMemory _memory;
    private readonly CancellationTokenSource _ending;
    private readonly ITimer _timer;
    private Task _reading = Task.CompletedTask;
    private Task _watching = Task.CompletedTask;
    private int _running;
    private SessionState? _unsentState;
    private bool? _isSession;
    private bool _isDescribing;
    private bool _needsRequest = true;
    private bool _hasAllRequests;
    private bool _isTickDue;

    public LockStreamCall(
        LockStreamServer server, ServedSession session, IAsyncStreamReader<LockStreamRequest> requests, LocalWatch watch,
        Func<StepBatch, ValueTask<TxnResponse>> txn, Func<long, ValueTask<LeaseKeepAliveResponse>> renew, ClientMemory memory,
        CancellationToken ended)
    {
        (_server, _session, _requests, _watch, _txn, _renew, _memory) = (server, session, requests, watch, txn, renew, memory);
        _ending = CancellationTokenSource.CreateLinkedTokenSource(ended);
        _timer = TimeProvider.System.CreateTimer(_ => Add(Signal.Tick), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private enum Signal
    {
        Tick,
        StreamEnded,
    }

    /// <summary>Serves the stream. It ends without an exception when the client has sent everything, and no operation is left.</summary>
    public async Task RunAsync(IServerStreamWriter<LockStreamResponse> responses)
    {
        var reserved = new Reservation(_memory, MemoryUse.Watch, _call);
        var sending = SendWatchRequestsAsync();
        _watching = ReadAsync(_watch);
        try
        {
            while (!_hasAllRequests || !_server.IsEmpty || _isDescribing)
            {
                if (_needsRequest && _server.CanReceive)
                {
                    _needsRequest = false;
                    _reading = ReadAsync(_requests);
                }

                await _inputs.Reader.WaitToReadAsync(_ending.Token).ConfigureAwait(false);
                Pass(reserved);
                while (TakeResponse() is { } response)
                {
                    await responses.WriteAsync(response, _ending.Token).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            await _ending.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(_reading, _watching, sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The client gets its status now, and continues at another member. A stalled transaction keeps its memory until it ends.
            _ = DrainAsync(reserved);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _ending.Dispose();
    }

    /// <summary>Handles the inputs. Reads from the member's own state end immediately, so their events share the response.</summary>
    private void Pass(Reservation reserved)
    {
        for (var handled = 0; handled < InputsPerPassMax && _inputs.Reader.TryPeek(out _);)
        {
            for (; handled < InputsPerPassMax && _inputs.Reader.TryRead(out var input); handled++)
            {
                Handle(input);
            }

            if (!reserved.TryResize((_server.Bytes + ReservationStep - 1) / ReservationStep * ReservationStep))
            {
                throw EtcdErrors.Refuse(MemoryRefusals.TooManyWatches);
            }

            while (_server.TakeRenewal() is { } renewal)
            {
                _running++;
                _ = RenewAsync(renewal);
            }

            StartBatches();
        }

        while (_server.TakeWatchRequest() is { } request)
        {
            _watchRequests.Writer.TryWrite(request);
        }

        if (!_isTickDue && _server.NeedsTick)
        {
            _isTickDue = true;
            _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }
    }

    private void Handle(object input)
    {
        switch (input)
        {
            case LockStreamRequest { Hello: not null, Operations.Count: 0 } when _isSession is null:
                (_isSession, _isDescribing, _needsRequest) = (true, true, true);
                _ = DescribeAsync(_session.OpenAsync());
                break;
            case LockStreamRequest request:
                Receive(request);
                break;
            case SessionState state:
                (_unsentState, _isDescribing) = (state, false);
                break;
            case BatchResult result:
                _running--;
                result.Dispose();
                result.ReportTo(_server);
                break;
            case RenewalResult { Response: { } renewed } result:
                _running--;
                _server.OnRenewed(result.Number, renewed);
                break;
            case RenewalResult result:
                _running--;
                _server.OnRenewalFailure(result.Number, result.Failure);
                break;
            case WatchResponse response:
                _server.OnWatch(response);
                _watching = ReadAsync(_watch);
                break;
            case Signal.Tick:
                _isTickDue = false;
                if (!_server.Tick())
                {
                    throw EtcdErrors.Refuse(Refusals.TimedOut);
                }

                break;
            case Signal.StreamEnded:
                // Always that of the requests: the Watch service ends with an exception.
                _hasAllRequests = true;
                break;
            default:
                ((ExceptionDispatchInfo)input).Throw();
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

        if (_isSession == true && !_isDescribing && _unsentState is null && _session.IsOutdated)
        {
            _isDescribing = true;
            _ = DescribeAsync(_session.UpdateAsync());
        }
    }

    private LockStreamResponse? TakeResponse()
    {
        var response = _unsentState is null ? _server.TakeResponse() : new LockStreamResponse { Session = _unsentState };
        _unsentState = null;
        return response;
    }

    private async Task DescribeAsync(ValueTask<SessionState> state)
    {
        try
        {
            Add(await state.ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            // The loop throws it, and so ends the stream.
            Add(ExceptionDispatchInfo.Capture(failure));
        }
    }

    private void StartBatches()
    {
        _server.TakeBatches(_batches);
        if (_batches.Count == 0)
        {
            return;
        }

        _running += _batches.Count;
        ProposalBatch.Run(() => Start(isWrite: true));
        Start(isWrite: false);
        _batches.Clear();

        void Start(bool isWrite)
        {
            foreach (var batch in _batches)
            {
                _ = batch.IsWrite == isWrite ? RunAsync(batch) : null;
            }
        }
    }

    private async Task RunAsync(StepBatch batch)
    {
        var result = new BatchResult(batch, _memory, _call);
        result.Enter();
        try
        {
            result.Response = await _txn(batch).ConfigureAwait(false);
        }
        catch (RpcException refusal)
        {
            result.Failure = refusal.Status;
        }
        catch (RefusedException refused)
        {
            result.Failure = EtcdErrors.Of(refused.Refusal);
        }
        finally
        {
            result.OnWaiting();
            Add(result);
        }
    }

    private async Task RenewAsync(LockOperation renewal)
    {
        var result = new RenewalResult(renewal.Number);
        try
        {
            result.Response = await _renew(renewal.Renew.LeaseId).ConfigureAwait(false);
        }
        catch (RpcException refusal)
        {
            result.Failure = refusal.Status;
        }
        catch (RefusedException refused)
        {
            result.Failure = EtcdErrors.Of(refused.Refusal);
        }
        finally
        {
            Add(result);
        }
    }

    private async Task ReadAsync<T>(IAsyncStreamReader<T> reader)
        where T : class
    {
        try
        {
            Add(await reader.MoveNext(_ending.Token).ConfigureAwait(false) ? reader.Current : Signal.StreamEnded);
        }
        catch (Exception failure)
        {
            // The loop throws it, and so ends the stream.
            Add(ExceptionDispatchInfo.Capture(failure));
        }
    }

    private async Task SendWatchRequestsAsync()
    {
        await foreach (var request in _watchRequests.Reader.ReadAllAsync(_ending.Token).ConfigureAwait(false))
        {
            await _watch.WriteAsync(request, _ending.Token).ConfigureAwait(false);
        }
    }

    private async Task DrainAsync(Reservation reserved)
    {
        while (_running > 0)
        {
            var input = await _inputs.Reader.ReadAsync().ConfigureAwait(false);
            _running -= input is BatchResult or RenewalResult ? 1 : 0;
            (input as BatchResult)?.Dispose();
        }

        reserved.Dispose();
    }

    private void Add(object input) => _inputs.Writer.TryWrite(input);

    private sealed class RenewalResult(long number)
    {
        public long Number => number;

        public LeaseKeepAliveResponse? Response { get; set; }

        public Status Failure { get; set; } = EtcdErrors.Unexpected;
    }

    /// <summary>The result of a batch, with its memory. If the client does not read while others need that, its stream ends.</summary>
    private sealed class BatchResult(StepBatch batch, ClientMemory memory, CallMemory? stream) : CallMemory(memory, BufferedCopies)
    {
        public TxnResponse? Response { get; set; }

        public Status Failure { get; set; } = EtcdErrors.Unexpected;

        public void ReportTo(LockStreamServer server)
        {
            if (Response is null)
            {
                server.OnFailure(batch, Failure);
            }
            else
            {
                server.OnResult(batch, Response);
            }
        }

        public override void Abort() => stream?.Abort();
    }
}
