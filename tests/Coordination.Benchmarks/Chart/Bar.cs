namespace Coordination.Benchmarks.Chart;

/// <summary>One bar of the README's chart: our rate divided by a peer's.</summary>
internal sealed record Bar(string Group, string Label, double Ratio);
