using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Sends failed requests again, to another instance if possible. This requires that a retry is safe, that the response has not started, and
/// that the service has retry budget. The rest of the pipeline runs again for each attempt. Each failed attempt counts for outlier
/// ejection. Any thread.
/// </summary>
internal sealed class RetryMiddleware(
    RetryBudgets budgets, OutlierEjection outliers, TimeProvider time, ProxyMetrics metrics)
{
    public const int RetriesDefault = 2;

    /// <summary>The pause before failed instances are tried again; it doubles each time.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(800);

    /// <summary>Returns the middleware for a service.</summary>
    public RequestDelegate Wrap(ClusterState cluster, ServicePolicy policy, RequestDelegate next)
    {
        var service = new ServiceAttempts(cluster, policy, next, budgets.Of(cluster), outliers, time);
        return context => InvokeAsync(context, new AttemptRecorder(context.GetReverseProxyFeature(), service));
    }

    private async Task InvokeAsync(HttpContext context, AttemptRecorder recorder)
    {
        var policy = recorder.Service.Policy;
        context.Features[typeof(AttemptRecorder)] = recorder;
        recorder.Service.Budget.Deposit();
        InitialHeaders.Note(context);
        var body = Observe(context);
        List<DestinationState>? tried = null;
        var begin = policy.Timeout is null ? 0 : InstanceSelection.Find(context)?.Began ?? time.GetTimestamp();
        for (var retries = policy.Retries ?? RetriesDefault; ; retries--)
        {
            var left = TimeLeft(policy, begin);
            if (left == TimeSpan.Zero)
            {
                SetTimedOut(context);
                return;
            }

            var (next, timeMax) = (recorder.Service.Send, Shorter(left, policy.TryTimeout));
            try
            {
                await (timeMax == Timeout.InfiniteTimeSpan ? next(context) : TryAsync(context, next, timeMax));
            }
            finally
            {
                recorder.End(context);
            }

            var proxied = recorder.Proxied;
            if (InstanceGuard.IsGuarded(policy) && context.Features.Get<RejectedAttempt>() is { Destination: var full })
            {
                // The instance reached its limit in the meantime, so it got no request. Trying another one is no retry.
                context.Features.Set<RejectedAttempt>(null);
                tried ??= [];
                tried.Add(full);
                if (tried.Count >= InstanceSelection.GetAvailable(context).Count)
                {
                    return;
                }

                retries++;
                await ResetAsync(context, proxied, tried);
                continue;
            }

            // The next attempt of a request for the leader may have to wait for another one; see RoleMiddleware.
            if (!IsRepeatable(context, body) || InstanceSelection.Find(context)?.LeaderToken is not null)
            {
                return;
            }

            tried ??= [];
            if (proxied.ProxiedDestination is { } failed)
            {
                tried.Add(failed);
            }

            if (IsUnsent(context) && HasOthers(context, tried))
            {
                // No connection was made, so no instance has more load: trying the next one needs no budget.
                retries++;
            }
            else if (retries <= 0 || !recorder.Service.Budget.TryWithdraw())
            {
                return;
            }

            metrics.OnRetry(proxied.Cluster.Config.ClusterId);
            await ResetAsync(context, proxied, tried);
        }
    }

    /// <summary>Returns whether the last attempt has failed, and sending the request again is safe.</summary>
    public static bool IsRepeatable(HttpContext context) => IsRepeatable(context, context.Request.Body as ObservedBody);

    /// <summary>Returns whether the last attempt has made no connection.</summary>
    public static bool IsUnsent(HttpContext context) =>
        context.Features.Get<IForwarderErrorFeature>() is { } failure && RetryRules.IsUnsent(failure.Error, failure.Exception);

    /// <summary>Removes the result of the last attempt.</summary>
    public static void ClearAttempt(HttpContext context)
    {
        InitialHeaders.Restore(context);
        context.Features.Set<IForwarderErrorFeature>(null);
        context.Features.Set<ErrorResponse>(null);
        AttemptRecorder.Find(context)?.Response = null;
        context.GetReverseProxyFeature().ProxiedDestination = null;
    }

    private static ObservedBody? Observe(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
        {
            return null;
        }

        var reader = context.Request.Body is RequestBody ? null : context.Request.BodyReader;
        var body = new ObservedBody(context.Request.Body, context.Request.ContentLength, reader);
        context.Request.Body = body;

        // Only HTTP/1.1 connections need it, and an AsyncLocal slows down every await. gRPC is always HTTP/2.
        if (context.Request.ContentType != "application/grpc")
        {
            body.Enter();
        }

        return body;
    }

    /// <summary>Runs one attempt with a time limit. The forwarder treats a timeout like a cancellation by the client.</summary>
    private async Task TryAsync(HttpContext context, RequestDelegate next, TimeSpan timeMax)
    {
        using var attempt = Attempt.Begin(context, timeMax, time);
        context.Features.Set(attempt);
        await next(context);
        if (attempt.IsTimedOut && !context.Response.HasStarted)
        {
            SetTimedOut(context);
        }
    }

    private static void SetTimedOut(HttpContext context)
    {
        if (InstanceResponse.Find(context) is not null)
        {
            // The attempt had response headers, but no body yet.
            InitialHeaders.Restore(context);
        }

        ErrorResponse.Set(
            context, StatusCodes.Status504GatewayTimeout, ProxyError.ResponseTimeout,
            $"The service '{context.GetReverseProxyFeature().Cluster.Config.ClusterId}' did not respond in time.");
    }

    private static bool IsRepeatable(HttpContext context, ObservedBody? body)
    {
        if (context.Response.HasStarted || context.RequestAborted.IsCancellationRequested
            || context.Features.Get<IForwarderErrorFeature>() is not { } failure)
        {
            return false;
        }

        var isTimedOut = context.Features.Get<Attempt>() is { IsTimedOut: true };
        var error = isTimedOut ? ForwarderError.RequestTimedOut : failure.Error;

        // The body is read as soon as there is a connection. An unread body means that nothing was sent.
        return (isTimedOut && body is { IsUnread: true })
            || RetryRules.IsSafe(context.Request.Method, body?.IsUnread ?? true, error, failure.Exception);
    }

    private static bool HasOthers(HttpContext context, List<DestinationState> tried) =>
        InstanceSelection.GetAvailable(context).Any(destination => !tried.Contains(destination));

    /// <summary>
    /// Resets the request for the next attempt, with the available instances that have not failed it. If there are none, all instances are
    /// used after a pause. A session cookie no longer selects an instance that failed.
    /// </summary>
    private async Task ResetAsync(HttpContext context, IReverseProxyFeature proxied, List<DestinationState> tried)
    {
        var (available, policy) = (InstanceSelection.GetAvailable(context), ClusterPolicy.Of(proxied.Cluster.Config));
        if (policy.Split is not null && context.Features.Get<IForwarderErrorFeature>() is not null && !IsUnsent(context))
        {
            // The request itself can be at fault, which is no reason to use a version with the weight 0.
            available = available.Where(one => TrafficSplit.HasShare(policy, one)).ToArray() is [_, ..] weighted ? weighted : available;
        }

        ClearAttempt(context);
        var others = available.Where(destination => !tried.Contains(destination)).ToArray();
        proxied.AvailableDestinations = others.Length > 0 ? others : available;
        if (others.Length == 0)
        {
            await Task.Delay(Backoff.Spread(Backoff.GetLimit(Pause, PauseMax, tried.Count)), time, context.RequestAborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private TimeSpan TimeLeft(ServicePolicy policy, long begin)
    {
        if (policy.Timeout is not { } limit)
        {
            return Timeout.InfiniteTimeSpan;
        }

        var left = limit - time.GetElapsedTime(begin);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private static TimeSpan Shorter(TimeSpan left, TimeSpan? tryMax) =>
        tryMax is null ? left : left == Timeout.InfiniteTimeSpan || tryMax < left ? tryMax.Value : left;
}
