using Microsoft.Extensions.Hosting;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Removes kept data when it is no longer needed. Instances that a registry lost are probed every <see cref="Step"/>; they are removed when
/// they fail, or share their address for too long. Services without instances are removed after their own time. One loop.
/// </summary>
internal sealed partial class KeptInstanceChecker(
    RegistryView view, IProxyStateLookup state, TimeProvider time, ILogger<KeptInstanceChecker> logger) : BackgroundService
{
    public const int FailuresMax = 2;

    public static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private const int ProbesMax = 16;

    private readonly Dictionary<(string Service, string Id), int> _failures = [];

    private Dictionary<(string Service, string Id), long> _sharedSince = [];

    /// <summary>Runs one step.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        view.DropRemovedServices();
        DropShared();
        foreach (var status in view.Registries.Where(static status => status.Kept.Count > 0))
        {
            await CheckKeptAsync(status, cancellationToken);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            await Task.Delay(Step, time, stoppingToken);
            await CheckAsync(stoppingToken);
        }
    }

    /// <summary>
    /// A probe proves nothing at the address of another service. So such an instance is kept only as long as by readers that do not probe.
    /// </summary>
    private void DropShared()
    {
        Dictionary<(string Service, string Id), long> sharedSince = [];
        foreach (var status in view.Registries)
        {
            List<(string Service, string Id)> gone = [];
            foreach (var instance in ReusedAddresses.FindShared(status))
            {
                var since = _sharedSince.GetValueOrDefault(instance, time.GetTimestamp());
                if (time.GetElapsedTime(since) < RegistryCopy.KeepDefault)
                {
                    sharedSince[instance] = since;
                }
                else
                {
                    gone.Add(instance);
                    Log.Gone(logger, instance.Service, instance.Id, "another service is registered at its address");
                }
            }

            if (gone.Count > 0)
            {
                view.CopyOf(status.Name).Drop(gone);
            }
        }

        _sharedSince = sharedSince;
    }

    private async Task CheckKeptAsync(RegistryState status, CancellationToken cancellationToken)
    {
        List<(string Service, string Id)> gone = [];
        await Parallel.ForEachAsync(
            status.Kept,
            new ParallelOptions { MaxDegreeOfParallelism = ProbesMax, CancellationToken = cancellationToken },
            async (instance, token) =>
            {
                var fault = await FindFaultAsync(instance, token);
                lock (_failures)
                {
                    _failures[instance] = fault is null ? 0 : _failures.GetValueOrDefault(instance) + 1;
                    if (_failures[instance] >= FailuresMax)
                    {
                        _failures.Remove(instance);
                        gone.Add(instance);
                        Log.Gone(logger, instance.Service, instance.Id, fault!);
                    }
                }
            });
        if (gone.Count > 0)
        {
            view.CopyOf(status.Name).Drop(gone);
        }
    }

    /// <summary>Returns the problem of an instance; null if it is healthy, or if it gets no requests.</summary>
    private async Task<string?> FindFaultAsync((string Service, string Id) instance, CancellationToken cancellationToken)
    {
        if (!state.TryGetCluster(instance.Service, out var cluster)
            || !cluster.Destinations.TryGetValue(instance.Id, out var destination))
        {
            return null;
        }

        var policy = ClusterPolicy.Of(cluster.Model.Config);
        var check = InstanceChecks.Find(policy, destination.Model.Config) is [var first, ..]
            ? first
            : InstanceChecks.GetFallback(policy)[0];
        return await InstanceProbe.FindFaultAsync(check, cluster, destination, time, cancellationToken);
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7005, Level = LogLevel.Warning, Message = "removed {Service}/{Instance}, which its registry had lost: {Fault}")]
        public static partial void Gone(ILogger logger, string service, string instance, string fault);
    }
}
