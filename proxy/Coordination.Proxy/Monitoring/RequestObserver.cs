using System.Diagnostics;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Counts the requests of services, and then writes the proxy's error response. Both are one step, because each asynchronous step costs a
/// request an allocation. Only the program has <c>edge</c>. Any thread.
/// </summary>
internal sealed class RequestObserver(
    ProxyMetrics metrics, InstanceFigures requests, RequestHistory history, ServiceFailures failures,
    EdgeErrorResponses? edge = null)
{
    /// <summary>Returns the middleware around all other steps of a route.</summary>
    public RequestDelegate Wrap(ClusterState cluster, RequestDelegate next)
    {
        var pending = metrics.GetPending(cluster);
        return context => InvokeAsync(context, next, pending);
    }

    private async Task InvokeAsync(HttpContext context, RequestDelegate next, PendingRequests pending)
    {
        var begin = Stopwatch.GetTimestamp();
        pending.Add();
        try
        {
            await next(context);
        }
        catch (Exception failure) when (failure is not BadHttpRequestException
            && !context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested)
        {
            // The server sets this status only after the request was counted.
            context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            throw;
        }
        finally
        {
            Count(context, Stopwatch.GetElapsedTime(begin));
            pending.Remove();
        }

        if ((ErrorResponse.Find(context) ?? (edge is null ? null : EdgeErrorResponses.FindMissing(context))) is { } answer)
        {
            await ErrorResponses.WriteAsync(context, answer);
        }
    }

    private void Count(HttpContext context, TimeSpan elapsed)
    {
        var recorder = AttemptRecorder.Find(context);
        var proxied = recorder?.Proxied ?? context.GetReverseProxyFeature();
        var (service, status) = (proxied.Cluster.Config.ClusterId, context.Response.StatusCode);
        var outcome = CallOutcomes.OfStatus(status);
        metrics.OnEnded(service, status, elapsed);
        if ((recorder is not { IsComplete: true } || ErrorResponses.IsGrpc(context.Request)) && HiddenFailure.Find(context) is { } hidden)
        {
            // The console's figures must show the same errors as the verdict.
            outcome = CallOutcome.ServerError;
            metrics.OnHiddenFailure(service, hidden);
            failures.CountError(service, hidden.Cause);
        }
        else
        {
            failures.Count(service, context);
        }

        requests.Count(service, proxied.ProxiedDestination?.DestinationId, outcome, elapsed);
        history.Count(outcome);
        ProxyTraces.Describe(context, proxied);
    }
}
