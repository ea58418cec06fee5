namespace Coordination.Server.Metrics;

/// <summary>The load of a node during one <see cref="NodeHistory.Interval"/>.</summary>
/// <param name="Writes">The writes in a second.</param>
/// <param name="Reads">The reads in a second.</param>
/// <param name="LatencyMs">The mean duration of calls that read or write keys; null without calls.</param>
/// <param name="SizeBytes">The size of the state at the end.</param>
internal readonly record struct NodeSample(double Writes, double Reads, double? LatencyMs, long SizeBytes);
