namespace Coordination.Ctl.Connections;

/// <summary>A value of a metric.</summary>
/// <param name="Labels">The values of its labels, by name.</param>
/// <param name="Value">The value.</param>
internal sealed record MetricSample(IReadOnlyDictionary<string, string> Labels, double Value)
{
    /// <summary>Gets the value of a label; empty if it is missing.</summary>
    public string this[string label] => Labels.GetValueOrDefault(label, "");
}
