namespace Coordination.Proxy;

/// <summary>Settings of an instance's circuit breaker.</summary>
/// <param name="Failures">The share of failed requests, above 0 and up to 1, that opens the circuit.</param>
/// <param name="Window">The time over which requests are counted.</param>
/// <param name="Requests">The minimum number of requests in that time.</param>
/// <param name="Time">How long the circuit stays open the first time.</param>
internal sealed record BreakerPolicy(double Failures, TimeSpan Window, int Requests, TimeSpan Time)
{
    public const int RequestsDefault = 20;

    public static readonly TimeSpan WindowDefault = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan TimeDefault = TimeSpan.FromSeconds(5);
}
