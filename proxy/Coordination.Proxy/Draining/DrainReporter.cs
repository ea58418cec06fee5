using Microsoft.Extensions.Options;
using Yarp.ReverseProxy;

namespace Coordination.Proxy;

/// <summary>
/// Keeps a <see cref="DrainReport"/> in each registry, so that a draining instance can wait until this proxy has no more requests for it.
/// It stops after the ports of the proxy, whose last requests still count. One loop for each registry.
/// </summary>
internal sealed partial class DrainReporter(
    RegistrySet registries, AppliedConfig applied, IProxyStateLookup state, ConnectionCounts connections, ProxyIdentity self,
    IOptions<CoordinationProxyOptions> options, ILogger<DrainReporter> logger) : BackgroundService
{
    /// <summary>The interval at which the pending requests of deregistered instances are counted.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    /// <summary>The time between two attempts of a proxy without permission. Each attempt is an entry in the server's audit log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => options.Value.PublishesStatus
        ? Task.WhenAll(registries.All.Select(registry => RunAsync(registry, stoppingToken)))
        : Task.CompletedTask;

    private async Task RunAsync(ServedRegistry registry, CancellationToken stoppingToken)
    {
        // The proxy must compare the store's revision with its state file before it writes, or it could hide a data loss.
        for (var next = applied.Changed.Next; !IsLive(registry); next = applied.Changed.Next)
        {
            await next.WaitAsync(stoppingToken);
        }

        var instances = new DrainingInstances(registry.Name, registries.Names, state, connections);
        await using var key = await CreateKeyAsync(registry, stoppingToken);
        string[] written = [];
        while (true)
        {
            var next = applied.Changed.Next;
            instances.Update(applied.Plan.Snapshot);
            do
            {
                if (!instances.Names.SequenceEqual(written))
                {
                    written = [.. instances.Names];
                    key.Set(new DrainReport(written).Write());
                }

                // The pause also lets a request reach YARP's counter if it chose its instance just before the change.
                await (instances.HasDeregistered ? Task.Delay(Step, stoppingToken) : next.WaitAsync(stoppingToken));
                instances.RemoveIdle();
            }
            while (!next.IsCompleted);
        }
    }

    private bool IsLive(ServedRegistry registry) => applied.Plan.Snapshot.Registries.GetValueOrDefault(registry.Name) is { IsLive: true };

    private async Task<KeptKey> CreateKeyAsync(ServedRegistry registry, CancellationToken stoppingToken)
    {
        var prefix = DrainReport.PrefixOf(registry.Prefix);
        for (var isLogged = false; ;)
        {
            var pause = RetryPause;
            try
            {
                var key = new KeptKey(registry.Root, prefix + self.Id, DrainReport.TimeToLive);
                await key.StartAsync(new DrainReport([]).Write(), stoppingToken);
                return key;
            }
            catch (RequestRefusedException refusal)
            {
                if (!isLogged)
                {
                    Log.Refused(logger, prefix, registry.Label, refusal.Message);
                }

                (isLogged, pause) = (true, RefusedPause);
            }
            catch (CoordinationException)
            {
                // The follower of the registry logs outages.
            }

            await Task.Delay(Backoff.Spread(pause), stoppingToken);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7422, Level = LogLevel.Information,
            Message = "draining instances do not wait for this proxy, because it may not write below {Prefix} in {Registry}: {Reason}")]
        public static partial void Refused(ILogger logger, string prefix, string registry, string reason);
    }
}
