using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Finds the draining instances of one registry that this proxy still uses: those in the plan, and deregistered ones until their last
/// request or TCP connection has ended. One caller.
/// </summary>
internal sealed class DrainingInstances(string registry, RegistryNames names, IProxyStateLookup state, ConnectionCounts connections)
{
    /// <summary>Limits the size of a report. Further instances stop without waiting for their requests.</summary>
    private const int InstancesMax = 2_000;

    private readonly SortedDictionary<string, Usage> _instances = new(StringComparer.Ordinal);

    /// <summary>Gets the instances as <c>SERVICE/ID</c>, sorted.</summary>
    public IEnumerable<string> Names => _instances.Keys;

    /// <summary>Gets a value that indicates whether an instance waits for the end of its requests, which no event announces.</summary>
    public bool HasDeregistered => _instances.Values.Any(static usage => usage.IsDeregistered);

    /// <summary>Follows the plan that YARP has applied.</summary>
    public void Update(RegistrySnapshot snapshot)
    {
        foreach (var (name, usage) in _instances.ToList())
        {
            var instance = snapshot.Services.GetValueOrDefault(usage.Service)?.GetValueOrDefault(usage.Id);
            usage.IsDeregistered = instance is null;
            if (instance is { IsDraining: false })
            {
                // It was undrained, or another process has taken its id.
                _instances.Remove(name);
            }
        }

        foreach (var (service, instances) in snapshot.Services)
        {
            if (names.Split(service) is var origin && origin.Registry == registry)
            {
                foreach (var instance in instances.Values.Where(static instance => instance.IsDraining))
                {
                    Add(DrainReport.NameOf(origin.Service, instance.Id), service, instance.Id);
                }
            }
        }
    }

    /// <summary>Removes the deregistered instances without requests.</summary>
    public void RemoveIdle()
    {
        foreach (var (name, _) in _instances.Where(entry => entry.Value.IsDeregistered && !entry.Value.Destinations.Any(IsBusy)).ToList())
        {
            _instances.Remove(name);
        }
    }

    private void Add(string name, string service, string id)
    {
        if (!_instances.TryGetValue(name, out var usage))
        {
            if (_instances.Count >= InstancesMax)
            {
                return;
            }

            _instances[name] = usage = new Usage(service, id);
        }

        if (state.TryGetCluster(service, out var cluster) && cluster.Destinations.TryGetValue(id, out var destination))
        {
            usage.Destinations.Add(destination);
        }
    }

    private bool IsBusy(DestinationState destination) => destination.ConcurrentRequestCount > 0 || connections.Of(destination).Value > 0;

    private sealed record Usage(string Service, string Id)
    {
        /// <summary>Gets YARP's objects for the instance. They keep counting its requests after YARP has removed them.</summary>
        public HashSet<DestinationState> Destinations { get; } = [];

        public bool IsDeregistered { get; set; }
    }
}
