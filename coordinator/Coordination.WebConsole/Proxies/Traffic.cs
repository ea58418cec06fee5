using System.Globalization;
using Coordination.WebConsole.Components;

namespace Coordination.WebConsole.Proxies;

/// <summary>The requests of a service or a proxy, in a second. Figures of several proxies are added up.</summary>
public sealed class Traffic
{
    /// <summary>The share of failed requests from which they need attention.</summary>
    public const double ErrorsHigh = AttentionLimits.FailedShare;

    private readonly SortedDictionary<int, double> _durations = [];
    private double _requests;
    private double _errors;

    /// <summary>Gets the number of requests in a second; null if no proxy has measured it yet.</summary>
    public double? Requests { get; private set; }

    /// <summary>Gets the share of failed requests, from 0 to 1; null without requests.</summary>
    public double? Errors => _requests > 0 ? _errors / _requests : null;

    public bool IsFailing => Errors > ErrorsHigh;

    public static string WriteShare(double? share) =>
        share is null ? "–" : string.Create(CultureInfo.InvariantCulture, $"{share * 100:0.##} %");

    /// <summary>Returns the traffic of all services of some proxies.</summary>
    public static Traffic Of(IEnumerable<ProxyStatus> proxies) =>
        Of(proxies.SelectMany(static proxy => proxy.Services.Select(service => (proxy, service))));

    public static Traffic Of<T>(IEnumerable<(ProxyStatus Proxy, T Figures)> services)
        where T : ProxyFigures
    {
        var sum = new Traffic();
        foreach ((var proxy, var service) in services.Where(static entry => entry.Proxy.Seconds > 0))
        {
            sum._requests += service.Requests / proxy.Seconds;
            sum._errors += service.Errors / proxy.Seconds;
            sum.Requests = sum._requests;
            foreach ((var limit, var count) in service.Durations)
            {
                sum._durations[limit] = sum._durations.GetValueOrDefault(limit) + (count / proxy.Seconds);
            }
        }

        return sum;
    }

    /// <summary>Returns the requests that are not in some parts of this traffic, without their durations.</summary>
    public Traffic Without(IEnumerable<Traffic> parts)
    {
        var rest = new Traffic { _requests = _requests, _errors = _errors };
        foreach (var part in parts)
        {
            rest._requests = Math.Max(0, Math.Round(rest._requests - part._requests, 6));
            rest._errors = Math.Max(0, Math.Round(rest._errors - part._errors, 6));
        }

        rest.Requests = Requests is null ? null : rest._requests;
        return rest;
    }

    public string WriteDuration(double share) => FindDuration(share) is { } milliseconds ? $"{Format.Number(milliseconds)} ms" : "–";

    /// <summary>Returns the milliseconds within which a share of the requests completed; null without requests.</summary>
    public double? FindDuration(double share)
    {
        var left = _durations.Values.Sum() * share;
        foreach ((var limit, var count) in _durations)
        {
            left -= count;
            if (left <= 0)
            {
                return limit;
            }
        }

        return _durations.Count > 0 ? _durations.Keys.Last() : null;
    }
}
