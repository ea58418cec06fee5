using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Coordination.Formats;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Finds the services whose requests or TCP connections fail. A service is counted only from its first error on, so while nothing fails, a
/// request costs one read of a field. Any thread counts; one caller reads.
/// </summary>
internal sealed class ServiceFailures
{
    /// <summary>The name for requests that fail without a service, such as those for the reserved route of an application.</summary>
    public const string NoService = "(no service)";

    public const int ReadingsMin = 5;
    public const int ReadingsMax = 100;
    public const int RequestsMin = 50;
    public const int ErrorsMin = 3;

    private readonly ConcurrentDictionary<string, (OutcomeWindow Window, StrongBox<string> Cause)> _services = new(StringComparer.Ordinal);
    private volatile bool _isCounting;

    /// <summary>Counts a completed request by its status.</summary>
    public void Count(string service, HttpContext context)
    {
        if (CallOutcomes.OfStatus(context.Response.StatusCode).IsFailure())
        {
            CountError(service, CauseOf(context));
        }
        else
        {
            CountSuccess(service);
        }
    }

    public void CountError(string service, string cause)
    {
        var known = _services.GetOrAdd(service, static _ => (new OutcomeWindow(ReadingsMax), new StrongBox<string>()));
        known.Cause.Value = cause;
        known.Window.Count(CallOutcome.ServerError);
        _isCounting = true;
    }

    public void CountSuccess(string service)
    {
        if (_isCounting && _services.TryGetValue(service, out var known))
        {
            known.Window.Count(CallOutcome.Success);
        }
    }

    /// <summary>Ends a reading, and returns the failing services by name. An error that is counted at this moment can be lost.</summary>
    /// <param name="exists">Returns whether the proxy still has a service.</param>
    public IReadOnlyList<FailingService> Read(Func<string, bool> exists)
    {
        List<FailingService> failing = [];
        foreach (var (service, (window, cause)) in _services)
        {
            var counts = EndReading(window);

            // The first reading begins with an error and can be very short, so its share says little.
            var isJudged = window.Slices.Count > 1 && counts.Errors >= ErrorsMin;
            if (counts.Errors == 0 || !exists(service))
            {
                _services.TryRemove(service, out _);
            }
            else if (isJudged && ProxyRules.IsFailing(counts.Requests, counts.Errors))
            {
                failing.Add(new FailingService(service, counts.Requests, counts.Errors, cause.Value));
            }
        }

        _isCounting = !_services.IsEmpty;
        return [.. failing.OrderBy(static one => one.Service, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Returns the requests of the last <see cref="ReadingsMin"/> readings. With little traffic it reaches further back, so that a few
    /// errors do not decide, and a rarely used service is still judged.
    /// </summary>
    private static OutcomeCounts EndReading(OutcomeWindow window)
    {
        window.EndSlice();
        var (readings, counts) = (0, OutcomeCounts.None);
        while (readings < window.Slices.Count && (readings < ReadingsMin || counts.Requests < RequestsMin))
        {
            counts = counts.Add(window.Slices[readings++]);
        }

        window.Keep(readings);
        return counts;
    }

    private static string CauseOf(HttpContext context)
    {
        var instance = context.Features.Get<IReverseProxyFeature>()?.ProxiedDestination?.DestinationId;
        return (ErrorResponse.Find(context) ?? ErrorResponse.FindSet(context)) is { } own
            ? $"status {own.Status} from the proxy: {own.Text}"
            : $"status {context.Response.StatusCode} from {(instance is null ? "the proxy" : $"instance {instance}")}";
    }
}
