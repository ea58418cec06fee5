using System.Diagnostics.Metrics;
using Coordination.Discovery;
using Coordination.Partitioning.Requests;
using Coordination.Server.Metrics;

namespace Coordination.Server.Discovery;

/// <summary>Runs health checks of registered instances while the member serves clients.</summary>
internal sealed class CheckHost(
    NodeOptions options, NodeIdentity identity, RegistryHost registry, TimeProvider time, IMeterFactory meters, ILogger<CheckHost> logger)
    : BackgroundService
{
    private readonly HealthChecker _checker = new(
        registry.Client, identity.MemberId.ToString("x", System.Globalization.CultureInfo.InvariantCulture), () => registry.Content,
        new NetworkProbe(new CheckNetworks(options.CheckNetworks)), time, logger);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        meters.Create(NodeMetrics.MeterName).CreateObservableGauge(
            "coordination_checks_in_doubt", () => _checker.IsDoubtful ? 1 : 0, null,
            "1 while most health checks time out, so that this member suspects its own network and ignores the timeouts.");
        return _checker.RunAsync(stoppingToken);
    }
}
