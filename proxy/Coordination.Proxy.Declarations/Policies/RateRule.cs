namespace Coordination.Proxy;

/// <summary>A rate limit.</summary>
/// <param name="PerSecond">The average rate; at least one request an hour.</param>
/// <param name="Burst">The number of requests that may arrive at the same time, at least 1.</param>
/// <param name="By">Counts requests with the same key separately; null to count all together.</param>
internal sealed record RateRule(double PerSecond, int Burst, HashKey? By);
