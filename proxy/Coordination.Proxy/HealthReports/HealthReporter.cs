using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Collects the instances that are unhealthy according to probes, requests and circuits, and reports them in their registries. One loop; an
/// unavailable registry does not delay other ones.
/// </summary>
internal sealed partial class HealthReporter(
    IProxyStateLookup state, InstanceGuard guard, RegistrySet registries, ProxyIdentity self, IOptions<CoordinationProxyOptions> options,
    TimeProvider time, ILogger<HealthReporter> logger) : BackgroundService
{
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan WriteMax = TimeSpan.FromSeconds(5);

    private readonly OwnReports _reports = new(time);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!options.Value.SharesObservations)
        {
            return;
        }

        var writers = registries.Writable.ToDictionary(
            registry => registry.Name, registry => new ReportWriter(registry, registries.Names, self), StringComparer.Ordinal);
        var writes = registries.Writable.ToDictionary(registry => registry.Name, _ => Task.CompletedTask, StringComparer.Ordinal);
        try
        {
            while (true)
            {
                await Task.Delay(Step, time, stoppingToken);
                var reports = UpdateReports();
                foreach (var (name, writer) in writers.Where(writer => writes[writer.Key].IsCompleted))
                {
                    FailureReport[] own = [.. reports.Where(report => registries.Names.Split(report.Service).Registry == name)];
                    writes[name] = WriteAsync(writer, own, stoppingToken);
                }
            }
        }
        finally
        {
            await Task.WhenAll(writes.Values);
            foreach (var writer in writers.Values)
            {
                await writer.DisposeAsync();
            }
        }
    }

    /// <summary>Returns the current reports.</summary>
    private List<FailureReport> UpdateReports()
    {
        List<FailureReport> unhealthy = [];
        var count = 0;
        foreach (var cluster in state.GetClusters().Where(static one => ClusterPolicy.IsIn(one.Model.Config.Metadata))
            .Where(one => !registries.Names.IsSite(registries.Names.Split(one.ClusterId).Registry)))
        {
            // A draining instance is about to stop, so its failures are expected. Other sites have their own proxies.
            foreach (var destination in cluster.DestinationsState.AllDestinations
                .Where(member => !DrainingReserve.IsDraining(member) && !RemoteInstances.IsRemote(member)))
            {
                count++;
                if (FindReason(destination) is { } reason)
                {
                    unhealthy.Add(new FailureReport(cluster.ClusterId, destination.DestinationId, reason));
                }
            }
        }

        var wasProxySuspect = _reports.IsProxySuspect;
        _reports.Update(unhealthy, count);
        if (_reports.IsProxySuspect && !wasProxySuspect)
        {
            Log.ProxySuspect(logger, unhealthy.Count, count);
        }

        return [.. _reports.All];
    }

    private string? FindReason(DestinationState destination) =>
        destination.Health.Active == DestinationHealth.Unhealthy ? "probe"
        : destination.Health.Passive == DestinationHealth.Unhealthy ? "requests"
        : guard.LimiterOf(destination).IsBroken ? "breaker"
        : null;

    private async Task WriteAsync(ReportWriter writer, IReadOnlyCollection<FailureReport> reports, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(WriteMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await writer.WriteAsync(reports, either.Token);
        }
        catch (CoordinationException failure)
        {
            Log.CannotWrite(logger, failure.Message);
        }
        catch (OperationCanceledException)
        {
            // The next round tries again.
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7071, Level = LogLevel.Debug, Message = "cannot write health reports: {Reason}")]
        public static partial void CannotWrite(ILogger logger, string reason);

        [LoggerMessage(
            EventId = 7072, Level = LogLevel.Warning,
            Message = "{Unhealthy} of {Instances} instances look unhealthy from here; assuming that this proxy is the problem and not "
                + "reporting them")]
        public static partial void ProxySuspect(ILogger logger, int unhealthy, int instances);
    }
}
