using System.Diagnostics.Metrics;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Network;
using Coordination.Transport;
using Coordination.Transport.Links;

namespace Coordination.Server.Metrics;

/// <summary>The traffic with other members, by etcd's names.</summary>
internal sealed class PeerMetrics
{
    /// <summary>etcd's buckets for round trips, in seconds.</summary>
    private static readonly double[] RoundTripBuckets =
        [0.0001, 0.0002, 0.0004, 0.0008, 0.0016, 0.0032, 0.0064, 0.0128, 0.0256, 0.0512, 0.1024, 0.2048, 0.4096, 0.8192, 1.6384, 3.2768];

    private readonly Meter _meter;
    private readonly PeerNetwork _network;

    /// <summary>Starts to measure.</summary>
    public PeerMetrics(IMeterFactory meters, ReplicaNetwork replicas, NodeIdentity identity, PrometheusExporter exporter)
    {
        _meter = meters.Create(NodeMetrics.MeterName);
        _network = replicas.Network;
        Counter("etcd_network_peer_sent_bytes_total", "Bytes sent to other members.", "To", static peer => peer.TrafficSent);
        Counter(
            "etcd_network_peer_received_bytes_total", "Bytes received from other members.", "From", static peer => peer.TrafficReceived);
        Counter(
            "etcd_network_peer_sent_failures_total", "Dropped messages, broken connections and failed attempts to connect.", "To",
            static peer => peer.SendFailures);
        Counter(
            "etcd_network_peer_received_failures_total", "Streams that ended because their content could not be read.", "From",
            static peer => peer.ReceiveFailures);

        var self = new MemberId(identity.MemberId).ToString();
        IEnumerable<Measurement<long>> Observe(Func<LinkStatus, long> read) => _network.GetStatus().Select(peer =>
            new Measurement<long>(read(peer), new("Local", self), new("Remote", peer.Peer.ToString())));
        _meter.CreateObservableGauge(
            "etcd_network_active_peers", () => Observe(static peer => peer.ConnectedSince is null ? 0 : 1), null,
            "Whether the member is connected: 1 or 0.");
        _meter.CreateObservableGauge("etcd_network_known_peers", () => Observe(static _ => 1), null, "The other members: 1 for each.");
        _meter.CreateObservableCounter(
            "etcd_network_disconnected_peers_total", () => Observe(static peer => peer.Disconnections), null,
            "Connections to the member that broke.");

        var roundTrips = _meter.CreateHistogram(
            "etcd_network_peer_round_trip_time_seconds", null, "Round-trip times to other members, in seconds.", null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = RoundTripBuckets });
        _network.RoundTripMeasured = (peer, duration) => roundTrips.Record(duration.TotalSeconds, new KeyValuePair<string, object?>(
            "To", peer.ToString()));
        exporter.KeepOnly("To", member => _network.GetStatus().Any(peer => peer.Peer.ToString() == member));
    }

    private void Counter(string name, string help, string label, Func<LinkStatus, long> read) => _meter.CreateObservableCounter(
        name,
        () => _network.GetStatus().Select(peer => new Measurement<long>(
            read(peer), new KeyValuePair<string, object?>(label, peer.Peer.ToString()))),
        null, help);
}
