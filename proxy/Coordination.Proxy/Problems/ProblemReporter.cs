using System.Diagnostics.Metrics;
using Coordination.Formats;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy;

namespace Coordination.Proxy;

/// <summary>
/// Logs failing services, and keeps a <see cref="ProxyReport"/> in the first registry for the doctor and the console. The key is written
/// only when the problems change. The log has its own loop, so it also works without the store.
/// </summary>
internal sealed partial class ProblemReporter(
    RegistrySet registries, AppliedConfig applied, IProxyStateLookup state, ServiceFailures failures, ProblemView view, ProxyIdentity self,
    ProxyPresence presence,
    IMeterFactory meters, IOptions<CoordinationProxyOptions> options, TimeProvider time, ILogger<ProblemReporter> logger)
    : BackgroundService
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>The time between two writes in which only the figures of failing services differ.</summary>
    private static readonly TimeSpan FiguresInterval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(15);

    private readonly ChangeSignal _measured = new();
    private volatile IReadOnlyList<FailingService> _failing = [];

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        view.AddMetrics(meters.Create(ProxyMetrics.MeterName));
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(MeasureAsync(stoppingToken), options.Value.PublishesStatus ? PublishAsync(stoppingToken) : Task.CompletedTask);

    private static string WithoutFigures(ProxyReport report) =>
        (report with { Failing = report.Failing?.Select(static one => new FailingService(one.Service, 0, 0, null)).ToList() }).Write();

    private static async Task<bool> DiffersAsync(ServedRegistry registry, string key, string value, CancellationToken stoppingToken)
    {
        try
        {
            return (await registry.Root.KeyValues.GetAsync(key, cancellationToken: stoppingToken)).KeyValue?.Value.ToString() != value;
        }
        catch (CoordinationException)
        {
            // The follower of the registry logs outages.
            return false;
        }
    }

    private async Task MeasureAsync(CancellationToken stoppingToken)
    {
        var log = new FailureLog(logger, time);

        // A TCP port stays open, and its connections fail, after its service has lost the last registration.
        var ofPorts = options.Value.TcpRoutes.Select(static route => TcpSelection.Find(route.Service)!.Service).ToHashSet();
        while (true)
        {
            await Task.Delay(Interval, time, stoppingToken);
            _failing = failures.Read(
                service => state.TryGetCluster(service, out _) || ofPorts.Contains(service) || service == ServiceFailures.NoService);
            log.Write(_failing);
            _measured.Raise();
        }
    }

    private async Task PublishAsync(CancellationToken stoppingToken)
    {
        await ReportKeys.WaitUntilLiveAsync(applied, registries.All[0], stoppingToken);
        while (true)
        {
            await KeepAsync(registries.All[0], stoppingToken);
        }
    }

    /// <summary>Keeps the key until the store has another value. A restore can bring back an earlier report with its lease.</summary>
    private async Task KeepAsync(ServedRegistry registry, CancellationToken stoppingToken)
    {
        var prefix = ProxyReport.PrefixOf(registry.Prefix);
        var (written, checkedAt, hasChanged) = (view.Report(_failing), time.GetTimestamp(), false);
        await using var key = await ReportKeys.CreateAsync(
            registry, prefix + self.Id, TimeToLive, written.Write(), reason => Log.Refused(logger, prefix, reason), stoppingToken);
        await using var expected = presence.Announce(registry, stoppingToken);
        while (true)
        {
            var next = _measured.Next;
            var (report, isDue) = (view.Report(_failing), time.GetElapsedTime(checkedAt) >= FiguresInterval);
            if (isDue ? report.Write() != written.Write() : WithoutFigures(report) != WithoutFigures(written))
            {
                (written, checkedAt, hasChanged) = (report, time.GetTimestamp(), true);
                key.Set(report.Write());
            }
            else if (isDue)
            {
                checkedAt = time.GetTimestamp();
                if (hasChanged && await DiffersAsync(registry, prefix + self.Id, written.Write(), stoppingToken))
                {
                    return;
                }
            }

            await next.WaitAsync(stoppingToken);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7074, Level = LogLevel.Information,
            Message = "the doctor and the console cannot check this proxy, because it may not write below {Prefix}: {Reason}")]
        public static partial void Refused(ILogger logger, string prefix, string reason);
    }
}
