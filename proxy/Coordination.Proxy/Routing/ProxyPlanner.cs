using System.Collections.Immutable;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>
/// Turns the state of the registries into a plan. Unchanged parts are the same objects as in the previous plan. One thread.
/// </summary>
internal sealed class ProxyPlanner(RegistryNames names, IOptions<CoordinationProxyOptions>? options = null)
{
    private readonly RouteAssembler _assembler = new();
    private ImmutableDictionary<string, Planned> _services = ImmutableDictionary.Create<string, Planned>(StringComparer.OrdinalIgnoreCase);
    private StoredDocument? _stored;
    private ProxyDocument _document = ProxyDocument.Empty;
    private ImmutableSortedDictionary<string, RolloutSplit> _rollouts = RegistrySnapshot.Empty.Rollouts;

    public ProxyPlan Plan(RegistrySnapshot snapshot)
    {
        if (!ReferenceEquals(_stored, snapshot.Document))
        {
            _stored = snapshot.Document;
            _document = ProxyDocument.ReadInForce(snapshot.Document);
        }

        _rollouts = snapshot.Rollouts;
        List<Refusal> refusals = [.. _document.Refusals, .. UnreadableRefusals.Of(snapshot)];
        var services = _services.Clear().ToBuilder();
        var inDocument = _document.Routes.Where(route => route.Rules.Redirect is null)
            .Select(route => route.Service).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var service in snapshot.Services.GroupBy(service => service.Key, StringComparer.OrdinalIgnoreCase))
        {
            // YARP and request paths are case-insensitive, so these names are one service.
            services[service.Key] = PlanService(service.Key, [.. service.Select(variant => variant.Value)], false, inDocument);
            if (service.Count() > 1)
            {
                refusals.Add(new Refusal(
                    $"service {service.Key}", "its name",
                    $"its instances are registered as {string.Join(" and ", service.Select(variant => variant.Key))}, which is one service "
                    + "here: use one name."));
            }
        }

        foreach (var (name, removed) in snapshot.RemovedServices.Where(service => !services.ContainsKey(service.Key)))
        {
            services[name] = PlanService(name, [removed.Instances], true, inDocument);
        }

        foreach (var name in inDocument.Where(name => !services.ContainsKey(name)))
        {
            services[name] = PlanService(name, [RegistryState.NoInstances], false, inDocument);
        }

        _services = services.ToImmutable();
        ServicePlan[] plans = [.. _services.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => pair.Value.Plan)];
        refusals.AddRange(plans.SelectMany(plan => plan.Refusals));
        refusals.AddRange(ProtectedPorts.FindRefusals(_document, options?.Value.TcpRoutes ?? []));
        var declarations = plans.SelectMany(plan => plan.Routes).Concat(_document.Routes);
        var routes = _assembler.Assemble(declarations, refusals);
        return new ProxyPlan(
            snapshot, _document.Version, routes, [.. plans.Select(plan => plan.Cluster)],
            [.. refusals.OrderBy(refusal => refusal.ToString(), StringComparer.Ordinal)])
        {
            Certificates = _document.Certificates,
            Https = _document.Https,
        };
    }

    /// <summary>Returns the plan of a service; the previous one if its input has not changed.</summary>
    private Planned PlanService(
        string name, IReadOnlyList<ImmutableSortedDictionary<string, ServiceInstance>> instances, bool isDeparted,
        HashSet<string> inDocument) =>
        _services.TryGetValue(name, out var planned) && planned.Plan.Cluster.ClusterId == name
        && planned.Instances.SequenceEqual(instances, ReferenceEqualityComparer.Instance) && ReferenceEquals(planned.Document, _document)
        && planned.Rollout == _rollouts.GetValueOrDefault(name)
            ? planned
            : new Planned(instances, _document, _rollouts.GetValueOrDefault(name), MakePlan(
                name, [.. instances.SelectMany(variant => variant.Values)], isDeparted, inDocument.Contains(name)));

    private ServicePlan MakePlan(string name, IReadOnlyList<ServiceInstance> instances, bool isDeparted, bool hasDocumentRoutes)
    {
        var policy = _document.Services.GetValueOrDefault(name, ServicePolicy.Default);
        policy = options?.Value.DocumentRoutesOnly == true ? policy with { Expose = false } : policy;
        policy = _rollouts.GetValueOrDefault(name)?.ApplyTo(policy) ?? policy;
        var plan = ServicePlanner.Plan(name, names.Split(name), instances, policy, hasDocumentRoutes);
        return isDeparted ? WithoutInstances(plan) : plan;
    }

    /// <summary>
    /// Returns the plan of a service without instances. Its order is at least 0, so that it does not take requests from available services.
    /// </summary>
    private static ServicePlan WithoutInstances(ServicePlan plan) => new(
        plan.Cluster with { Destinations = ImmutableDictionary<string, DestinationConfig>.Empty },
        [.. plan.Routes.Select(route => route with { IsRemoved = true, Order = Math.Max(route.Order, 0) })],
        []);

    /// <summary>The plan of a service with its input.</summary>
    private sealed record Planned(
        IReadOnlyList<ImmutableSortedDictionary<string, ServiceInstance>> Instances, ProxyDocument Document, RolloutSplit? Rollout,
        ServicePlan Plan);
}
