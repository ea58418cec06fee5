using System.Runtime.CompilerServices;
using Coordination.Discovery;
using Microsoft.Extensions.Hosting;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Runs the <see cref="InstanceChecks"/>, and marks instances that fail as unhealthy. Instances that other proxies report are probed
/// immediately and then at least every 5 seconds, by a TCP connection if no check is declared. So a failed instance is found before it
/// costs a request here, and no instance is removed because of a report alone. One loop starts the probes; up to <see cref="ProbesMax"/>
/// run concurrently.
/// </summary>
internal sealed class InstanceProber(IProxyStateLookup state, IDestinationHealthUpdater health, ReceivedReports reports, TimeProvider time)
    : BackgroundService
{
    public const int ProbesMax = 256;

    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly ConditionalWeakTable<DestinationState, Probes[]> _probes = [];
    private readonly SemaphoreSlim _places = new(ProbesMax);

    /// <summary>Returns the error of the first check whose last probe failed; null for none.</summary>
    public string? FindFault(DestinationState destination) =>
        _probes.TryGetValue(destination, out var all) ? Array.Find(all, static probes => probes.Fault is not null)?.Fault : null;

    /// <summary>Starts the probes that are due. Only the loop calls this.</summary>
    public void Tick(CancellationToken cancellationToken)
    {
        var reported = reports.All;
        foreach (var cluster in state.GetClusters())
        {
            var policy = ClusterPolicy.Of(cluster.Model.Config);
            foreach (var destination in cluster.DestinationsState.AllDestinations)
            {
                var isReported = reported.Count > 0 && reported.ContainsKey((cluster.ClusterId, destination.DestinationId));
                if (FindChecks(policy, destination, isReported) is [_, ..] checks)
                {
                    StartDue(new ProbeTarget(cluster, destination, isReported), checks, cancellationToken);
                }
                else
                {
                    Forget(cluster, destination);
                }
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            Tick(stoppingToken);
            await Task.Delay(Step, time, stoppingToken);
        }
    }

    private static CheckDefinition[] FindChecks(ServicePolicy policy, DestinationState destination, bool isReported)
    {
        var declared = InstanceChecks.Find(policy, destination.Model.Config);
        return declared.Length == 0 && isReported && policy.EjectAfter != 0 ? InstanceChecks.GetFallback(policy) : declared;
    }

    private void StartDue(ProbeTarget target, CheckDefinition[] checks, CancellationToken cancellationToken)
    {
        var address = target.Destination.Model.Config.Address;
        if (!_probes.TryGetValue(target.Destination, out var all) || !AreCurrent(all, address, checks))
        {
            all = CreateProbes(address, checks);
            _probes.AddOrUpdate(target.Destination, all);
        }

        foreach (var probes in all)
        {
            // If the maximum number of probes is running, the instance is probed later.
            if (probes.IsDue(target.IsReported) && _places.Wait(TimeSpan.Zero, CancellationToken.None))
            {
                probes.Start(target.IsReported);
                _ = ProbeAsync(target, all, probes, cancellationToken);
            }
        }
    }

    /// <summary>Results from another address or other checks do not count.</summary>
    private static bool AreCurrent(Probes[] all, string address, CheckDefinition[] checks)
    {
        var areCurrent = all.Length == checks.Length && all[0].Address == address;
        for (var place = 0; areCurrent && place < all.Length; place++)
        {
            areCurrent = all[place].Check == checks[place];
        }

        return areCurrent;
    }

    private Probes[] CreateProbes(string address, CheckDefinition[] checks) =>
        [.. checks.Select(check => new Probes(address, check, time))];

    private async Task ProbeAsync(ProbeTarget target, Probes[] all, Probes probes, CancellationToken cancellationToken)
    {
        var (cluster, destination, isReported) = target;
        try
        {
            probes.Fault = await InstanceProbe.FindFaultAsync(probes.Check, cluster, destination, time, cancellationToken);

            // The checks of an instance can end at the same time.
            lock (all)
            {
                if (probes.Streak.Count(probes.Fault is null, isReported) is { } isHealthy
                    && (!isHealthy || Array.TrueForAll(all, static other => other.Streak.IsHealthy == true))
                    && destination.Model.Config.Address == probes.Address && _probes.TryGetValue(destination, out var now) && now == all)
                {
                    var found = isHealthy ? DestinationHealth.Healthy : DestinationHealth.Unhealthy;
                    health.SetActive(cluster, [new NewActiveDestinationHealth(destination, found)]);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The host stops, or the proxy cannot create connections. Neither says anything about the instance.
        }
        finally
        {
            probes.End();
            _places.Release();
        }
    }

    /// <summary>Clears the health of an instance that is no longer probed.</summary>
    private void Forget(ClusterState cluster, DestinationState destination)
    {
        if (destination.Health.Active != DestinationHealth.Unknown
            && _probes.TryGetValue(destination, out var all) && !Array.Exists(all, static probes => probes.IsUnderWay)
            && _probes.Remove(destination))
        {
            health.SetActive(cluster, [new NewActiveDestinationHealth(destination, DestinationHealth.Unknown)]);
        }
    }

    private readonly record struct ProbeTarget(ClusterState Cluster, DestinationState Destination, bool IsReported);

    /// <summary>The probes of one check at one address.</summary>
    private sealed class Probes(string address, CheckDefinition check, TimeProvider time)
    {
        private long? _startedAt;
        private bool _wasReported;
        private volatile bool _isUnderWay;

        public string Address => address;

        public CheckDefinition Check => check;

        public bool IsUnderWay => _isUnderWay;

        public ProbeStreak Streak { get; } = new(time, check.Failures, check.Successes);

        public string? Fault { get; set; }

        /// <summary>Returns whether the next probe is due. Only the loop calls this.</summary>
        public bool IsDue(bool isReported)
        {
            var longest = isReported ? InstanceChecks.Default.Interval : TimeSpan.MaxValue;
            var interval = check.Interval < longest ? check.Interval : longest;
            return !_isUnderWay && (_startedAt is not { } at || (isReported && !_wasReported) || time.GetElapsedTime(at) >= interval);
        }

        public void Start(bool isReported)
        {
            _startedAt = time.GetTimestamp();
            _wasReported = isReported;
            _isUnderWay = true;
        }

        public void End() => _isUnderWay = false;
    }
}
