using Google.Protobuf;
using Grpc.Core;
using Polly;
using Polly.Retry;
using Polly.Timeout;

namespace Coordination.Client;

/// <summary>
/// Sends unary calls: selects an endpoint, retries on the next one where that is safe, and translates failures into the exceptions of this
/// library. Thread-safe.
/// </summary>
internal sealed class UnaryCaller
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(1);

    private readonly EndpointPool _endpoints;
    private readonly Authenticator _authenticator;
    private readonly LeaderTracker? _leaders;
    private readonly ZoneLocator? _zones;
    private readonly Telemetry _telemetry;
    private readonly TimeProvider _time;
    private readonly string? _userName;

    /// <summary>
    /// The first call creates the pipelines, because Polly checks their options with reflection, and many programs create a client at their
    /// start.
    /// </summary>
    private readonly Lazy<ResiliencePipeline> _repeatable;
    private readonly Lazy<ResiliencePipeline> _write;

    public UnaryCaller(
        EndpointPool endpoints,
        Authenticator authenticator,
        LeaderTracker? leaders,
        ZoneLocator? zones,
        CoordinationClientOptions options,
        Telemetry telemetry)
    {
        _telemetry = telemetry;
        _leaders = leaders;
        _zones = zones;
        _endpoints = endpoints;
        _authenticator = authenticator;
        var (time, requestTimeout, attemptTimeout) = (options.TimeProvider, options.RequestTimeout, options.AttemptTimeout);
        _repeatable = new(() => Build(time, requestTimeout, attemptTimeout));
        _write = new(() => Build(time, requestTimeout, attemptTimeout: null));
        _time = time;
        _userName = options.User?.Name;
        Pages = new PageLimit(attemptTimeout);
    }

    public PageLimit Pages { get; }

    /// <param name="rpc">The method.</param>
    /// <param name="call">A function that starts the call on an endpoint.</param>
    /// <param name="cancellationToken">Cancels the call; a write that was already sent may still be applied.</param>
    /// <param name="requireLeader">Whether the server needs a leader; false for calls that a member answers from its own state.</param>
    /// <param name="request">The request, for its route and for the message of a refusal; null if it has no keys.</param>
    public async Task<TResponse> CallAsync<TResponse>(
        Rpc rpc,
        Func<Endpoint, CallOptions, AsyncUnaryCall<TResponse>> call,
        CancellationToken cancellationToken,
        bool requireLeader = true,
        IMessage? request = null)
    {
        using var trace = _telemetry.Begin(rpc);
        try
        {
            var progress = new Progress(rpc, trace, requireLeader, cancellationToken) { Key = RouteTable.KeyOf(request) };
            return await RetryAsync(call, progress, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            // Traces do not include keys.
            trace.Fail(denied);
            throw DeniedAccess.Explain(denied, _userName, request);
        }
        catch (Exception failure)
        {
            trace.Fail(failure);
            throw;
        }
    }

    /// <summary>Returns the batcher for a write. Servers refuse batches that span partitions.</summary>
    public WriteBatcher WritesOf(Endpoint endpoint, IMessage request) =>
        endpoint.WritesOf(_leaders?.Routes.Find(RouteTable.KeyOf(request)).Partition ?? 0);

    private ResiliencePipeline Build(TimeProvider time, TimeSpan requestTimeout, TimeSpan? attemptTimeout)
    {
        var builder = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddTimeout(requestTimeout)
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = attempt => ValueTask.FromResult(ShouldRetry(attempt.Outcome.Exception, attempt.AttemptNumber + 1)),
                MaxRetryAttempts = int.MaxValue,
                DelayGenerator = static attempt =>
                    ValueTask.FromResult<TimeSpan?>(Backoff.Spread(Backoff.GetLimit(RetryDelay, RetryDelayMax, attempt.AttemptNumber))),
            });
        return (attemptTimeout is { } limit ? builder.AddTimeout(limit) : builder).Build();
    }

    private async Task<TResponse> RetryAsync<TResponse>(
        Func<Endpoint, CallOptions, AsyncUnaryCall<TResponse>> call, Progress progress, CancellationToken cancellationToken)
    {
        try
        {
            return await (progress.Rpc.IsWrite ? _write : _repeatable).Value.ExecuteAsync(
                static (work, token) => new ValueTask<TResponse>(work.self.AttemptAsync(work.call, work.progress, token)),
                (self: this, call, progress),
                cancellationToken).ConfigureAwait(false);
        }
        catch (RetryException failure)
        {
            // The same text as below, so that logs which leave out repetitions have it once.
            throw new UnavailableException(
                $"No server could serve in time: {progress.LastFailure ?? _endpoints.LastFailure ?? "no response"}", failure);
        }
        catch (TimeoutRejectedException late)
        {
            throw progress.IsUnderWay && progress.Rpc.IsWrite
                ? new OutcomeUnknownException("No response to a write before the timeout; it may have been applied.", late)
                : new UnavailableException($"No server could serve in time: {progress.LastFailure ?? "no response"}", late);
        }
    }

    /// <summary>Returns whether another attempt follows. During a long outage, one for each endpoint is enough.</summary>
    private bool ShouldRetry(Exception? failure, int attempts) => failure switch
    {
        RetryException { IsLast: true } => false,
        RetryException or TimeoutRejectedException => attempts < _endpoints.All.Count || !_endpoints.IsOutageKnown,
        _ => false,
    };

    private async Task<TResponse> AttemptAsync<TResponse>(
        Func<Endpoint, CallOptions, AsyncUnaryCall<TResponse>> call, Progress progress, CancellationToken cancellationToken)
    {
        // The time can end together with a pause. A write that begins then is never sent, but would count as under way.
        cancellationToken.ThrowIfCancellationRequested();
        if (!_endpoints.TryBegin())
        {
            throw new RetryException(null) { IsLast = true };
        }

        progress.BeganAt = _time.GetTimestamp();
        _ = _zones?.SearchIfDueAsync();
        var endpoint = _endpoints.Choose(preferred: FindLeader(progress));
        progress.Trace.Attempt(endpoint.Address);
        for (var isRenewed = false; ; isRenewed = true)
        {
            CallHeaders? headers = null;
            progress.IsUnderWay = false;
            try
            {
                headers = await _authenticator.HeadersAsync(endpoint, cancellationToken).ConfigureAwait(false);
                progress.IsUnderWay = true;
                using var running = call(endpoint, new CallOptions(progress.Select(headers), cancellationToken: cancellationToken));
                var response = await running.ResponseAsync.ConfigureAwait(false);
                _endpoints.ReportAnswer(endpoint);
                if (progress.NeedsLeader)
                {
                    endpoint.OnServed();
                }

                return response;
            }
            catch (Exception error) when (
                error is RpcException or OperationCanceledException && cancellationToken.IsCancellationRequested)
            {
                if (!progress.IsCancelled)
                {
                    ReportFailure(endpoint, progress, "no response in time");
                }

                throw new OperationCanceledException("The call was cancelled.", error, cancellationToken);
            }
            catch (RpcException error) when (
                !isRenewed && headers is not null && CallFailure.IsTokenRejected(error.Status) && _authenticator.Forget(headers))
            {
                // The server rejected the token before it processed the request. Retry with a new one.
            }
            catch (RpcException error)
            {
                throw Classify(error, endpoint, progress);
            }
        }
    }

    /// <summary>Only the default partition is on every member. So reads of the others also go to their leader.</summary>
    private Endpoint? FindLeader(Progress progress) =>
        _leaders is not null && (progress.Rpc.PrefersLeader || (progress.NeedsLeader && _leaders.Routes.Find(progress.Key).Partition != 0))
            ? _leaders.Find(progress.Key)
            : null;

    private Exception Classify(RpcException error, Endpoint endpoint, Progress progress)
    {
        var kind = CallFailure.KindOf(error);
        if (kind is FailureKind.Refused or FailureKind.Faulted)
        {
            _endpoints.ReportAnswer(endpoint);
        }
        else
        {
            ReportFailure(endpoint, progress, CallFailure.ReasonOf(error));
        }

        progress.IsUnderWay &= kind is FailureKind.Interrupted or FailureKind.Faulted;
        if (progress.IsUnderWay && progress.Rpc.IsWrite)
        {
            return new OutcomeUnknownException(
                $"The response to a write was lost; it may have been applied. {endpoint.Address}: {CallFailure.ReasonOf(error)}", error);
        }

        return kind is FailureKind.NotDone or FailureKind.Interrupted
            ? new RetryException(error)
            : CallFailure.Refusal(error.Status, error);
    }

    private void ReportFailure(Endpoint endpoint, Progress progress, string reason)
    {
        progress.LastFailure = $"{endpoint.Address}: {reason}";
        _endpoints.ReportFailure(endpoint, reason, _time.GetElapsedTime(progress.BeganAt));
        _leaders?.Forget(endpoint);
    }

    /// <summary>An attempt failed and a retry may succeed. Never leaves this class.</summary>
    private sealed class RetryException(Exception? cause) : Exception(cause?.Message, cause)
    {
        /// <summary>Gets a value that indicates whether the call ends, because a retry would only wait.</summary>
        public bool IsLast { get; init; }
    }

    /// <summary>The progress of one operation. Attempts are sequential, so it needs no lock.</summary>
    private sealed class Progress(Rpc rpc, OperationTrace trace, bool requireLeader, CancellationToken callersToken)
    {
        public Rpc Rpc => rpc;

        public OperationTrace Trace => trace;

        public bool NeedsLeader => requireLeader;

        public Key Key { get; init; }

        /// <summary>Gets a value that indicates whether the caller cancelled the call, which says nothing about the endpoint.</summary>
        public bool IsCancelled => callersToken.IsCancellationRequested;

        /// <summary>Gets or sets the timestamp at which the present attempt began.</summary>
        public long BeganAt { get; set; }

        /// <summary>Gets or sets a value that indicates whether a request may have been sent and applied.</summary>
        public bool IsUnderWay { get; set; }

        public string? LastFailure { get; set; }

        public Metadata? Select(CallHeaders headers) => requireLeader ? headers.LeaderRequired : headers.Any;
    }
}
