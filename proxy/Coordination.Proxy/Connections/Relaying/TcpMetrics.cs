using System.Diagnostics.Metrics;

namespace Coordination.Proxy;

/// <summary>Metrics of TCP forwarding. Any thread.</summary>
internal sealed class TcpMetrics
{
    private readonly Counter<long> _connections;
    private readonly UpDownCounter<long> _underWay;
    private readonly Counter<long> _refused;
    private readonly Counter<long> _bytes;

    public TcpMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(ProxyNames.Meter);
        _connections = meter.CreateCounter<long>(
            "coordination_proxy_tcp_connections_total", null, "Forwarded connections; without a service, they go to the store.");
        _underWay = meter.CreateUpDownCounter<long>(
            "coordination_proxy_tcp_connections_under_way", null, "Open forwarded connections.");
        _refused = meter.CreateCounter<long>(
            "coordination_proxy_tcp_connections_refused_total", null, "Connections that no target accepted.");
        _bytes = meter.CreateCounter<long>(
            "coordination_proxy_tcp_bytes_total", null, "Forwarded bytes: 'in' from clients, 'out' to clients.");
    }

    public void OnBegun(KeyValuePair<string, object?> service)
    {
        _connections.Add(1, service);
        _underWay.Add(1, service);
    }

    public void OnEnded(KeyValuePair<string, object?> service) => _underWay.Add(-1, service);

    public void OnRefused(KeyValuePair<string, object?> service) => _refused.Add(1, service);

    public void OnBytes(KeyValuePair<string, object?> service, KeyValuePair<string, object?> direction, int count) =>
        _bytes.Add(count, service, direction);

    /// <summary>Returns the label of a port.</summary>
    public static KeyValuePair<string, object?> Label(RelayListener listener) => new("service", listener.Service ?? string.Empty);

    public static KeyValuePair<string, object?> In { get; } = new("direction", "in");

    public static KeyValuePair<string, object?> Out { get; } = new("direction", "out");
}
