namespace Coordination.Benchmarks.Proxies;

/// <summary>The results of one run of a load generator.</summary>
/// <param name="Requests">The number of completed requests.</param>
/// <param name="PerSecond">Completed requests per second.</param>
/// <param name="Median">The median latency, in microseconds.</param>
/// <param name="Percentile99">The 99th percentile of the latency, in microseconds.</param>
internal sealed record LoadRun(double Requests, double PerSecond, double Median, double Percentile99);
