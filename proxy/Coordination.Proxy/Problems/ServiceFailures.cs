using System.Collections.Concurrent;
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

    private readonly ConcurrentDictionary<string, ErrorWindow> _windows = new(StringComparer.Ordinal);
    private volatile bool _isCounting;

    /// <summary>Counts a completed request by its status.</summary>
    public void Count(string service, HttpContext context)
    {
        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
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
        _windows.GetOrAdd(service, static _ => new ErrorWindow()).CountError(cause);
        _isCounting = true;
    }

    public void CountSuccess(string service)
    {
        if (_isCounting && _windows.TryGetValue(service, out var window))
        {
            window.CountSuccess();
        }
    }

    /// <summary>Ends a reading, and returns the failing services by name. An error that is counted at this moment can be lost.</summary>
    /// <param name="exists">Returns whether the proxy still has a service.</param>
    public IReadOnlyList<FailingService> Read(Func<string, bool> exists)
    {
        List<FailingService> failing = [];
        foreach (var (service, window) in _windows)
        {
            var figures = window.Read(service);
            if (window.IsClean || !exists(service))
            {
                _windows.TryRemove(service, out _);
            }
            else if (figures is not null)
            {
                failing.Add(figures);
            }
        }

        _isCounting = !_windows.IsEmpty;
        return [.. failing.OrderBy(static one => one.Service, StringComparer.Ordinal)];
    }

    private static string CauseOf(HttpContext context)
    {
        var instance = context.Features.Get<IReverseProxyFeature>()?.ProxiedDestination?.DestinationId;
        return (ErrorResponse.Find(context) ?? ErrorResponse.FindSet(context)) is { } own
            ? $"status {own.Status} from the proxy: {own.Text}"
            : $"status {context.Response.StatusCode} from {(instance is null ? "the proxy" : $"instance {instance}")}";
    }
}
