using System.Diagnostics;
using System.Threading.Channels;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Connects the <see cref="LockStreamClient"/> of a client to a member, and to another one when the stream breaks or falls silent. Its loop
/// starts with the first ticket, and ends when there was none for a while. Meanwhile it also carries the client's renewals. If a server
/// refuses the stream, as etcd and earlier releases do, all tickets are <see cref="LockOutcome.Refused"/>. Thread-safe.
/// </summary>
internal sealed class LockStream : IAsyncDisposable
{
    /// <summary>The bytes that a retry and its number add to an acquisition, at most.</summary>
    private const int RetryBytes = 64;
    private const int IdleTicksMax = 120;
    private const int BusyAcquisitionsPerTick = 25;

    /// <summary>Ticks and pauses use the system clock, because tests can stop the injected one.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReconnectDelayMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReconnectDelayMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Connections _connections;
    private readonly LockStreamClient _client;
    private readonly LockStreamPlacement<Endpoint> _placement;
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(1);
    private Task? _loop;
    private long? _refusedAt;
    private bool _isOff;
    private bool _isUsedSinceTick;

    /// <summary>The member of the last stream that could carry operations.</summary>
    private volatile Uri? _address;

    /// <summary>Null while no stream can carry operations. Changed under the lock.</summary>
    private volatile StreamedRenewals? _renewals;

    /// <summary>The number of members in a row that have declined the stream. Only the loop uses it.</summary>
    private int _declines;

    /// <summary>Whether a stream has timed out, so that each further stream gets a new connection. Only the loop uses the field.</summary>
    private bool _hasTimedOut;

    public LockStream(Connections connections)
    {
        var options = connections.Options;
        _connections = connections;
        _client = new LockStreamClient(
            (int)Math.Clamp(Math.Ceiling(options.AttemptTimeout / Tick), 1, int.MaxValue / 2), pings: connections.Endpoints.All.Count > 1);
        _placement = new(key => connections.LockLeaders?.Find(key), options.PreferLeader ? 1 : BusyAcquisitionsPerTick);
        _isOff = options.CallInvokers is not null && !options.CallInvokersServeExtensions;
    }

    /// <summary>Gets the renewals of the current stream; null if there is none, or if they have ended.</summary>
    public StreamedRenewals? Renewals => _renewals is { HasEnded: false } open ? open : null;

    /// <summary>Begins the operation of a ticket. Returns null if the caller must use transactions and watches.</summary>
    public T? TryBegin<T>(T ticket)
        where T : LockTicket
    {
        // During a long outage, a unary call fails without waiting for its timeout.
        if (ticket.Operation.CalculateSize() > LockStreamClient.OperationBytesMax - RetryBytes
            || _connections.Endpoints is { LastFailure: not null, IsOutageKnown: true })
        {
            return null;
        }

        lock (_lock)
        {
            if (_isOff || (_refusedAt is { } refused && Stopwatch.GetElapsedTime(refused) < RefusedPause))
            {
                return null;
            }

            _client.Begin(ticket);
            _isUsedSinceTick = true;
            if (ticket.Acquisition is { } acquisition)
            {
                _placement.OnAcquisition(acquisition.Key.Memory);
            }

            if (_loop is null)
            {
                // The loop belongs neither to the trace nor to the request context of this caller.
                using var flow = ExecutionContext.SuppressFlow();
                _loop = Task.Run(() => RunAsync(_stop.Token));
            }
        }

        _changed.Writer.TryWrite(true);
        return ticket;
    }

    /// <summary>Waits for the first outcome of a ticket, at most for the client's request timeout.</summary>
    /// <exception cref="UnavailableException">No server responded in time. The key may still be created.</exception>
    public Task<LockOutcome> WaitForEntryAsync(StreamedLock ticket, CancellationToken cancellationToken) =>
        TraceAsync(Rpc.Acquire, ticket, ticket.Entered, Durations.TimerDue(_connections.Options.RequestTimeout), cancellationToken);

    /// <summary>Waits for the first outcome of a ticket, also through an outage.</summary>
    public Task<LockOutcome> WaitForEntryWithoutTimeoutAsync(StreamedLock ticket, CancellationToken cancellationToken) =>
        TraceAsync(Rpc.Acquire, ticket, ticket.Entered, Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>Waits for the outcome of a release that <see cref="TryRelease"/> has begun.</summary>
    public Task<LockOutcome> WaitForReleaseAsync(StreamedLock ticket, CancellationToken cancellationToken) =>
        TraceAsync(Rpc.Release, ticket, ticket.Ended, Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>Waits for the outcome of a registration's write, at most for the client's request timeout.</summary>
    /// <exception cref="UnavailableException">No server responded in time. The key may still be written.</exception>
    public Task<LockOutcome> WaitForWriteAsync(StreamedKey ticket, CancellationToken cancellationToken) =>
        TraceAsync(Rpc.Register, ticket, ticket.Ended, Durations.TimerDue(_connections.Options.RequestTimeout), cancellationToken);

    /// <inheritdoc cref="LockStreamClient.TryRelease"/>
    public bool TryRelease(StreamedLock ticket)
    {
        lock (_lock)
        {
            if (!_client.TryRelease(ticket))
            {
                return false;
            }
        }

        _changed.Writer.TryWrite(true);
        return true;
    }

    /// <inheritdoc cref="LockStreamClient.Forget"/>
    public void Forget(LockTicket ticket)
    {
        // This stage is final, so it needs no lock.
        if (ticket.Stage == LockStage.Ended)
        {
            return;
        }

        lock (_lock)
        {
            _client.Forget(ticket);
        }

        _changed.Writer.TryWrite(true);
    }

    public async ValueTask DisposeAsync()
    {
        Task loop;
        lock (_lock)
        {
            _isOff = true;
            loop = _loop ?? Task.CompletedTask;
        }

        // The source has no timer. It is not disposed, because a client can be disposed twice.
        await _stop.CancelAsync().ConfigureAwait(false);
        await loop.ConfigureAwait(false);
    }

    /// <summary>Waits for the outcome of an operation, and records the operation like a unary call.</summary>
    private async Task<LockOutcome> TraceAsync(
        Rpc rpc, LockTicket ticket, Task<LockOutcome> answer, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var trace = _connections.Telemetry.Begin(rpc);
        try
        {
            var outcome = await answer.WaitAsync(timeout, _connections.Options.TimeProvider, cancellationToken).ConfigureAwait(false);

            // A server without the stream gets no operation, and is no error.
            if (outcome == LockOutcome.Refused && ticket.Attempts > 0)
            {
                trace.Fail(nameof(LockOutcome.Refused), "The stream did not serve the operation; unary calls continue it.");
            }

            return outcome;
        }
        catch (TimeoutException late)
        {
            var reason = _connections.Endpoints.LastFailure ?? "no response";
            var failure = new UnavailableException($"No server could serve in time: {reason}", late);
            trace.Fail(failure);
            throw failure;
        }
        catch (OperationCanceledException cancelled)
        {
            trace.Fail(cancelled);
            throw;
        }
        finally
        {
            for (var attempts = ticket.Attempts; attempts > 0; attempts--)
            {
                trace.Attempt(_address!);
            }
        }
    }

    private void Renew(StreamedRenewals renewals, long lease)
    {
        lock (_lock)
        {
            if (!renewals.HasEnded)
            {
                _client.Renew(lease);
            }
        }

        _changed.Writer.TryWrite(true);
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        var backoff = new Backoff(ReconnectDelayMin, ReconnectDelayMax, TimeProvider.System);
        _declines = 0;
        while (true)
        {
            var began = Stopwatch.GetTimestamp();
            var canRetry = await TryServeAsync(stopping).ConfigureAwait(false);
            if (!Disconnect(canRetry))
            {
                return;
            }

            if (Stopwatch.GetElapsedTime(began) > ReconnectDelayMax)
            {
                backoff.Reset();
                _declines = 0;
            }

            await backoff.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns whether tickets are left for another stream. Otherwise the loop must end.</summary>
    private bool Disconnect(bool canRetry)
    {
        List<(LockTicket Ticket, LockOutcome Outcome)> outcomes = [];
        bool hasTickets;
        lock (_lock)
        {
            _client.Disconnect();
            _renewals?.End();
            _renewals = null;
            if (!canRetry)
            {
                _client.RefuseAll(outcomes);
                _refusedAt = Stopwatch.GetTimestamp();
            }

            hasTickets = !_client.IsEmpty;
            _loop = hasTickets ? _loop : null;
        }

        Report(outcomes);
        return hasTickets;
    }

    /// <summary>Uses one stream until it ends. Returns whether another one can succeed.</summary>
    private async Task<bool> TryServeAsync(CancellationToken stopping)
    {
        var (endpoints, authenticator) = (_connections.Endpoints, _connections.Authenticator);
        Endpoint? endpoint = null;
        CallHeaders? headers = null;
        try
        {
            stopping.ThrowIfCancellationRequested();
            await (_connections.Zones?.WaitAsync(stopping) ?? Task.CompletedTask).ConfigureAwait(false);
            endpoint = endpoints.Choose(preferred: _placement.Preferred ?? _connections.Leaders?.Find());
            headers = await authenticator.HeadersAsync(endpoint, stopping).ConfigureAwait(false);
            await ServeAsync(endpoint, headers, stopping).ConfigureAwait(false);
            return true;
        }
        catch (RpcException error) when (CallFailure.IsTokenRejected(error.Status))
        {
            return headers is not null && authenticator.Forget(headers);
        }
        catch (RpcException error) when (CallFailure.KindOf(error) is FailureKind.Refused or FailureKind.Faulted)
        {
            return false;
        }
        catch (Exception broken) when (
            !stopping.IsCancellationRequested && (broken is TimeoutException || CallFailure.IsBrokenStream(broken)))
        {
            _hasTimedOut |= broken is TimeoutException;
            var waited = broken is TimeoutException ? _connections.Options.AttemptTimeout : default;
            endpoints.ReportFailure(endpoint!, broken is TimeoutException ? "no response in time" : CallFailure.ReasonOf(broken), waited);
            _connections.LockLeaders?.Forget(endpoint!);
            _placement.OnFailure();

            // A member with a stalled disk or little memory serves no stream, but still forwards writes.
            _declines = broken is RpcException refusal && CallFailure.IsDeclined(refusal.Status) ? _declines + 1 : 0;
            return _declines < endpoints.All.Count;
        }
        catch (Exception)
        {
            // The client was disposed, or its calls cannot carry the stream. The tickets continue with unary calls, which report why.
            return false;
        }
    }

    /// <summary>Returns if the stream is idle, or should move to the leader. Throws the reason if it breaks.</summary>
    private async Task ServeAsync(Endpoint endpoint, CallHeaders headers, CancellationToken stopping)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var separate = _hasTimedOut ? endpoint.ConnectSeparately() : null;
        var calls = separate?.CreateCallInvoker() ?? endpoint.Calls;
        using var call = new V1.LockStreams.LockStreamsClient(calls).Attach(headers.LeaderRequired, null, ended.Token);
        Task[] parts = [OpenAsync(call, ended.Token)];
        try
        {
            await parts[0].WaitAsync(Durations.TimerDue(_connections.Options.AttemptTimeout), _connections.Options.TimeProvider, stopping)
                .ConfigureAwait(false);
            _connections.Endpoints.ReportAnswer(endpoint);
            _address = endpoint.Address;
            lock (_lock)
            {
                _client.Connect();
                _renewals = new StreamedRenewals(endpoint, Renew);
            }

            parts =
            [
                ReceiveAsync(call.ResponseStream, endpoint, ended.Token), SendAsync(call.RequestStream, ended.Token),
                TickAsync(endpoint, ended.Token),
            ];
            await (await Task.WhenAny(parts).ConfigureAwait(false)).ConfigureAwait(false);
        }
        finally
        {
            // No part may use the state machine when the next stream begins.
            await ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task OpenAsync(AsyncDuplexStreamingCall<V1.LockStreamRequest, V1.LockStreamResponse> call, CancellationToken ended)
    {
        await call.RequestStream.SendAsync(new V1.LockStreamRequest(), ended).ConfigureAwait(false);
        if (!await call.ResponseStream.MoveNext(ended).ConfigureAwait(false))
        {
            throw new RpcException(new Status(StatusCode.Unimplemented, "The server ended the stream without a response."));
        }
    }

    private async Task SendAsync(IClientStreamWriter<V1.LockStreamRequest> requests, CancellationToken ended)
    {
        while (true)
        {
            ended.ThrowIfCancellationRequested();
            V1.LockStreamRequest? request;
            lock (_lock)
            {
                request = _client.TakeRequest();
            }

            if (request is null)
            {
                await _changed.Reader.ReadAsync(ended).ConfigureAwait(false);
            }
            else
            {
                await requests.SendAsync(request, ended).ConfigureAwait(false);
            }
        }
    }

    private async Task ReceiveAsync(IAsyncStreamReader<V1.LockStreamResponse> responses, Endpoint endpoint, CancellationToken ended)
    {
        List<(LockTicket Ticket, LockOutcome Outcome)> outcomes = [];
        while (await responses.MoveNext(ended).ConfigureAwait(false))
        {
            foreach (var received in responses.Current.Events)
            {
                // A stream cannot send a new token.
                var status = new Status((StatusCode)received.Code, received.Message);
                if (received.Code != 0 && CallFailure.IsTokenRejected(status))
                {
                    throw new RpcException(status);
                }
            }

            bool canSend;
            lock (_lock)
            {
                _client.Receive(responses.Current, outcomes);
                canSend = _client.HasUnsent;
                while (_client.RenewalResults.TryDequeue(out var result))
                {
                    _renewals!.Receive(result);
                }
            }

            if (outcomes.Count > 0)
            {
                _connections.Endpoints.ReportAnswer(endpoint);
            }

            Report(outcomes);
            _ = canSend && _changed.Writer.TryWrite(true);
        }

        throw new RpcException(new Status(StatusCode.Unavailable, "The server ended the stream."));
    }

    private async Task TickAsync(Endpoint endpoint, CancellationToken ended)
    {
        List<(LockTicket Ticket, LockOutcome Outcome)> outcomes = [];
        for (var idleTicks = 0; idleTicks < IdleTicksMax;)
        {
            await Task.Delay(Tick, TimeProvider.System, ended).ConfigureAwait(false);
            bool isHealthy;
            lock (_lock)
            {
                idleTicks = _client.IsEmpty && !_isUsedSinceTick ? idleTicks + 1 : 0;
                _isUsedSinceTick = false;
                _placement.OnTick();
                isHealthy = _client.Tick(outcomes);
            }

            Report(outcomes);
            if (!isHealthy)
            {
                throw new TimeoutException();
            }

            if (_placement.Preferred is { } leader && leader != endpoint && _connections.Endpoints.Choose(preferred: leader) == leader)
            {
                return;
            }

            _changed.Writer.TryWrite(true);
        }
    }

    private static void Report(List<(LockTicket Ticket, LockOutcome Outcome)> outcomes)
    {
        foreach (var (ticket, outcome) in outcomes)
        {
            ticket.Report(outcome);
        }

        outcomes.Clear();
    }
}
