using System.Diagnostics.Metrics;

namespace Coordination.Server.Listening.Ports;

/// <summary>The metrics of shared ports. Kestrel counts the connections that it accepts from them.</summary>
internal sealed class ListeningMetrics
{
    public const string MeterName = "Coordination.Server.Listening";

    private readonly UpDownCounter<int> _silent;
    private readonly Counter<long> _dropped;

    public ListeningMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(MeterName);
        _silent = meter.CreateUpDownCounter<int>(
            "coordination.port.silent_connections", "{connection}", "Accepted connections whose protocol is not known yet.");
        _dropped = meter.CreateCounter<long>(
            "coordination.port.dropped_connections", "{connection}", "Connections that closed before a server accepted them.");
    }

    public void OnAccepted() => _silent.Add(1);

    public void OnHandedOver() => _silent.Add(-1);

    public void OnDropped(DropReason reason)
    {
        _silent.Add(-1);
        _dropped.Add(1, new KeyValuePair<string, object?>("reason", reason.ToString()));
    }
}
