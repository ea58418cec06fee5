using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Server;

namespace Coordination.Proxy.Tests.Monitoring;

/// <summary>Compares the dashboards and alerts of the repository, and those of etcd, with the metrics that the servers have.</summary>
public sealed partial class DashboardTests
{
    /// <summary>These exist only in proxies that have certificates or other sites, unlike the one of this test.</summary>
    private static readonly string[] Optional =
    [
        "coordination_proxy_certificate_expiry_seconds", "coordination_proxy_acme_lifetime_left_ratio", "coordination_proxy_acme_failures",
        "coordination_proxy_site_stale",
    ];

    private static readonly string[] Dashboards = ["cluster", "partitions", "recipes", "proxy"];

    /// <summary>The metrics in the queries of etcd's own dashboard and alerts (<c>contrib/mixin</c> in its repository).</summary>
    private static readonly string[] OfEtcd =
    [
        "etcd_server_has_leader", "grpc_server_started_total", "grpc_server_handled_total", "etcd_mvcc_db_total_size_in_bytes",
        "etcd_disk_wal_fsync_duration_seconds_bucket", "etcd_disk_backend_commit_duration_seconds_bucket", "process_resident_memory_bytes",
        "etcd_network_client_grpc_received_bytes_total", "etcd_network_client_grpc_sent_bytes_total",
        "etcd_network_peer_received_bytes_total", "etcd_network_peer_sent_bytes_total", "etcd_server_leader_changes_seen_total",
        "etcd_network_peer_round_trip_time_seconds_bucket", "etcd_network_peer_sent_failures_total", "grpc_server_handling_seconds_bucket",
        "etcd_server_proposals_failed_total", "etcd_server_quota_backend_bytes", "etcd_mvcc_db_total_size_in_use_in_bytes",
    ];

    [Fact]
    public async Task Dashboards_and_alerts_use_existing_metrics()
    {
        var known = await ReadMetricsAsync();
        var files =
            Dashboards.Select(static name => $"deploy/monitoring/grafana/{name}.json").Append("deploy/monitoring/prometheus/alerts.yml");
        string[] used =
        [
            .. files.SelectMany(static path => Metric().Matches(RepositoryFile.Read(path))).Select(static match => match.Value).Distinct(),
        ];

        Assert.True(used.Length > 30, $"Only {used.Length} metrics were found.");
        Assert.Empty(used.Concat(OfEtcd).Except(known).Except(Optional));
    }

    /// <summary>Returns the names that Prometheus gives the metrics of a coordinator and a proxy.</summary>
    private static async Task<HashSet<string>> ReadMetricsAsync()
    {
        HashSet<string> names = [];
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                lock (names)
                {
                    names.Add(instrument is Histogram<double> or Histogram<long> ? $"{instrument.Name}_bucket" : instrument.Name);
                }
            },
        };
        listener.Start();
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            static options => options with
            {
                ListenClientUrls = [new Uri("http://127.0.0.1:0"), new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { GenerateCertificate = true },
                MetricsDetail = MetricsDetail.Extensive,
            },
            null, TestContext.Current.CancellationToken);
        await using var proxy = await TestProxy.StartAsync(node.ClientUrl);
        lock (names)
        {
            return [.. names];
        }
    }

    /// <summary>Finds the names of metrics, but not those of gRPC's labels.</summary>
    [GeneratedRegex(@"\b(?!grpc_(service|method|type|code)\b)(etcd|grpc|process|coordination)_\w+")]
    private static partial Regex Metric();
}
