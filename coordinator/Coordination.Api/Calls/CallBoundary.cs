using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>
/// Surrounds every call. It counts the call, checks the method's name and the presence of a leader, and logs slow calls. It contains the
/// only broad catch of the API: an exception without a status is a bug in this server, so it is logged, and the call ends with an internal
/// error. Refusals of partitions get their status here.
/// </summary>
internal sealed partial class CallBoundary(
    LeaderMonitor leaders, ClientVersions versions, CallerIdentification callers, AccessMetrics metrics, UserLimits limits,
    AuditLog audit, WitnessCalls witness, EtcdServiceOptions options, TimeProvider time, IHostApplicationLifetime lifetime,
    ClientMemory memory, OverloadGate gate, LongBypass bypass, ApplicationAccounts accounts, KeyUses uses, ILogger<CallBoundary> logger)
{
    public const string RequireLeaderHeader = "hasleader";

    private readonly long _slow = (long)(options.WarningUnaryRequestDuration.TotalSeconds * time.TimestampFrequency);

    /// <summary>Gets the memory for all clients.</summary>
    public ClientMemory Memory => memory;

    public OverloadGate Gate => gate;

    /// <summary>Gets the limits of users.</summary>
    public UserLimits Limits => limits;

    /// <summary>Gets a value that indicates whether the audit log, the limits or dev mode read the messages of calls.</summary>
    public bool NeedsMessages => audit.IsOn || limits.IsOn || uses.Listener is not null;

    /// <summary>Carries out a call of one message in and one out that came through the framework.</summary>
    public async Task<TResponse> UnaryAsync<TRequest, TResponse>(
        MethodBinding binding, Func<TRequest, Caller, ValueTask<TResponse>> method, TRequest request, ServerCallContext context)
    {
        CheckName(binding, context);
        return await UnaryAsync(binding, method, request, context.GetHttpContext().Features).ConfigureAwait(false);
    }

    /// <summary>Carries out a call of one message in and one out.</summary>
    public async ValueTask<TResponse> UnaryAsync<TRequest, TResponse>(
        MethodBinding binding, Func<TRequest, Caller, ValueTask<TResponse>> method, TRequest request, IFeatureCollection features)
    {
        var (call, code) = (Open(binding, request, features), StatusCode.OK);
        try
        {
            call = call with { Caller = await IdentifyAsync(binding, features).ConfigureAwait(false) };
            Admit(ref call, request);
            var response = await method(request, call.Caller!).ConfigureAwait(false);
            await SucceedAsync(call, response).ConfigureAwait(false);
            return response;
        }
        catch (Exception failure)
        {
            var status = ClientRefusals.Complete(await FailAsync(call, failure).ConfigureAwait(false), failure, request, features);
            code = status.StatusCode;
            throw new RpcException(status);
        }
        finally
        {
            Close(call, code);
        }
    }

    /// <summary>
    /// Begins a unary call. This method and the next five are the steps of <c>UnaryAsync</c>, which lock streams run without a task.
    /// Without <see cref="NeedsMessages"/>, their messages can be null.
    /// </summary>
    public OpenCall Open(MethodBinding binding, object? request, IFeatureCollection features)
    {
        var began = time.GetTimestamp();
        var headers = features.GetRequiredFeature<IHttpRequestFeature>().Headers;
        versions.OnUnary(headers);
        uses.OnCall(request, headers);
        var call = new OpenCall(binding, began, audit.Begin(binding.FullName, request, features));
        binding.Counters.OnStarted();
        return call;
    }

    public ValueTask<Caller> IdentifyAsync(MethodBinding binding, IFeatureCollection features)
    {
        witness.Check(binding.FullName);
        if (NeedsLeader(features.GetRequiredFeature<IHttpRequestFeature>().Headers) && !leaders.HasLeader)
        {
            throw EtcdErrors.Refuse(EtcdErrors.NoLeader);
        }

        return binding.SignsIn ? new(callers.Describe(features)) : callers.IdentifyAsync(features);
    }

    /// <summary>Counts a call for its <see cref="OpenCall.Caller"/>.</summary>
    /// <exception cref="RpcException">The user has reached a limit.</exception>
    public void Admit(ref OpenCall call, object? request)
    {
        call.Record?.Caller = call.Caller;
        call = call with { Account = accounts.Find(call.Caller!.User) };
        call.Account?.OnRequest();
        if (limits.IsOn && !call.Binding.IsCarrier)
        {
            limits.Admit(call.Caller!, request);
        }
    }

    public ValueTask SucceedAsync(in OpenCall call, object? response)
    {
        if (!call.Binding.IsCarrier)
        {
            limits.OnMessage(call.Caller!, response);
        }

        return call.Record?.SucceedAsync(response) ?? ValueTask.CompletedTask;
    }

    public async ValueTask<Status> FailAsync(OpenCall call, Exception failure)
    {
        var status = (failure as RpcException)?.Status ?? Describe(failure, call.Binding.FullName, CancellationToken.None);
        await OnFailedAsync(status, call.Record).ConfigureAwait(false);
        return status;
    }

    public void Close(in OpenCall call, StatusCode code)
    {
        var (counters, took) = (call.Binding.Counters, time.GetTimestamp() - call.Began);
        counters.OnHandled(code);
        counters.AddTime(took);
        if (took > _slow || counters.IsTimed)
        {
            OnTook(call.Binding, time.GetElapsedTime(0, took), isSlow: took > _slow, code, call.Account);
        }
    }

    /// <summary>
    /// Carries out a call of one message in and one out that came through the framework, and ends for the same reasons as one with streams.
    /// </summary>
    public Task<TResponse> WaitAsync<TRequest, TResponse>(
        MethodBinding binding, Func<TRequest, Caller, CancellationToken, Task<TResponse>> method, TRequest request,
        ServerCallContext context)
        where TResponse : class =>
        WaitAsync(
            binding,
            (message, caller, ended) =>
            {
                CheckName(binding, context);
                return method(message, caller, ended);
            },
            request, context.GetHttpContext().Features, context.CancellationToken);

    /// <summary>Carries out a call of one message in and one out that ends for the same reasons as one with streams.</summary>
    public async Task<TResponse> WaitAsync<TRequest, TResponse>(
        MethodBinding binding, Func<TRequest, Caller, CancellationToken, Task<TResponse>> method, TRequest request,
        IFeatureCollection features, CancellationToken left)
        where TResponse : class
    {
        TResponse? response = null;
        await StreamAsync(
            binding,
            async (caller, ended) =>
            {
                var bypassed = bypass.Token;
                using var waiting = CancellationTokenSource.CreateLinkedTokenSource(ended, bypassed);
                try
                {
                    response = await method(request, caller, waiting.Token).ConfigureAwait(false);
                }
                catch (Exception stopped) when (stopped is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled }
                    && bypassed.IsCancellationRequested && !ended.IsCancellationRequested)
                {
                    throw EtcdErrors.Refuse(Refusals.TimedOut);
                }

                limits.OnMessage(caller, response);
            },
            features, left, request).ConfigureAwait(false);
        return response!;
    }

    /// <summary>Carries out a call with streams that came through the framework.</summary>
    public Task StreamAsync(MethodBinding binding, Func<Caller, CancellationToken, Task> method, ServerCallContext context) =>
        StreamAsync(
            binding,
            (caller, ended) =>
            {
                CheckName(binding, context);
                return method(caller, ended);
            },
            context.GetHttpContext().Features, context.CancellationToken);

    /// <summary>
    /// Carries out a call with streams; its token ends when the client leaves, the server stops, or there has been no leader for too long
    /// and the client insists on one.
    /// </summary>
    /// <param name="binding">The method.</param>
    /// <param name="method">Carries out the call.</param>
    /// <param name="features">The features of the request.</param>
    /// <param name="left">Ends when the client leaves.</param>
    /// <param name="request">The message of the client, for the audit log; null if it sends a stream.</param>
    public async Task StreamAsync(
        MethodBinding binding, Func<Caller, CancellationToken, Task> method, IFeatureCollection features, CancellationToken left,
        object? request = null)
    {
        var headers = features.GetRequiredFeature<IHttpRequestFeature>().Headers;
        var began = time.GetTimestamp();
        var code = StatusCode.OK;
        versions.OnStream(headers);
        uses.OnCall(request, headers);
        var record = audit.Begin(binding.FullName, request, features);
        var lost = NeedsLeader(headers) ? leaders.Lost : CancellationToken.None;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(left, lifetime.ApplicationStopping, lost);
        var evicted = CancellationToken.None;
        binding.Counters.OnStarted();
        try
        {
            witness.Check(binding.FullName);
            if (NeedsLeader(headers) && leaders.IsLost)
            {
                throw EtcdErrors.Refuse(EtcdErrors.NoLeader);
            }

            var caller = await callers.IdentifyAsync(features).ConfigureAwait(false);
            record?.Caller = caller;
            if (limits.IsOn)
            {
                limits.Admit(caller, request);
            }

            using var account = new StreamAccount(accounts, limits, caller, CredentialClients.AddressOf(features));
            account.OpenCall(binding.Policy, binding.IsWatch);
            evicted = account.Evicted;
            using var eviction = evicted.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), ended);
            await method(caller, ended.Token).ConfigureAwait(false);
            if (record is not null)
            {
                await record.SucceedAsync(null).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            var status = evicted.IsCancellationRequested ? EtcdErrors.AccessWithdrawn
                : failure is RpcException refusal ? refusal.Status
                : lost.IsCancellationRequested && failure is not RefusedException ? EtcdErrors.NoLeader
                : Describe(failure, binding.FullName, ended.Token);
            status = ClientRefusals.Complete(status, failure, request, features);
            code = status.StatusCode;
            await OnFailedAsync(status, record).ConfigureAwait(false);
            throw new RpcException(status);
        }
        finally
        {
            binding.Counters.OnHandled(code);
            binding.Counters.OnTook(time.GetElapsedTime(began));
        }
    }

    /// <summary>Routes do not tell upper case from lower case, and names of methods do.</summary>
    private static void CheckName(MethodBinding binding, ServerCallContext context)
    {
        if (!string.Equals(context.Method, binding.FullName, StringComparison.Ordinal))
        {
            throw EtcdErrors.Refuse(UnknownCalls.Describe(context.Method));
        }
    }

    private static bool NeedsLeader(IHeaderDictionary headers) =>
        headers.TryGetValue(RequireLeaderHeader, out var value) && value == "true";

    private ValueTask OnFailedAsync(Status status, AuditedCall? record)
    {
        metrics.OnRefused(status);
        return record is null ? ValueTask.CompletedTask : record.FailAsync(status);
    }

    private void OnTook(MethodBinding binding, TimeSpan duration, bool isSlow, StatusCode code, ApplicationAccount? account)
    {
        binding.Counters.OnTook(duration);
        if (isSlow && account is not null)
        {
            LogSlowOfApplication(binding.FullName, duration.TotalMilliseconds, code, account.Name);
        }
        else if (isSlow)
        {
            LogSlow(binding.FullName, duration.TotalMilliseconds, code);
        }
    }

    private Status Describe(Exception failure, string method, CancellationToken ended)
    {
        if (failure is RefusedException refused)
        {
            return EtcdErrors.Of(refused.Refusal);
        }

        if (ended.IsCancellationRequested && failure is OperationCanceledException or IOException or InvalidOperationException)
        {
            // What a stream throws depends on where it was when the client left.
            return lifetime.ApplicationStopping.IsCancellationRequested
                ? EtcdErrors.Stopped
                : EtcdErrors.Canceled;
        }

        LogFailure(failure, method);
        return EtcdErrors.Unexpected;
    }

    [LoggerMessage(3010, LogLevel.Warning, "A call of {Method} took {Milliseconds:0} ms and ended with {Code}.")]
    private partial void LogSlow(string method, double milliseconds, StatusCode code);

    [LoggerMessage(
        3041, LogLevel.Warning, "A call of {Method} took {Milliseconds:0} ms and ended with {Code}. Its application is {Application}.")]
    private partial void LogSlowOfApplication(string method, double milliseconds, StatusCode code, string application);

    [LoggerMessage(3011, LogLevel.Error, "A call of {Method} failed by an error of this server.")]
    private partial void LogFailure(Exception failure, string method);
}
