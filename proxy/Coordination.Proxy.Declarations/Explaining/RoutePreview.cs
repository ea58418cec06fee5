namespace Coordination.Proxy;

/// <summary>The routes that a proxy with one registry derives from its sources, by the same steps as its planner. Immutable.</summary>
internal sealed class RoutePreview
{
    /// <summary>The memory for each host of each route. A short entry with many hosts and gRPC services multiplies them.</summary>
    private const long HostBytes = 200;

    private readonly Dictionary<string, ServiceDeclaration> _services = new(StringComparer.OrdinalIgnoreCase);

    /// <param name="sources">The sources.</param>
    /// <param name="documentRoutesOnly">The proxy's setting of that name.</param>
    /// <param name="reserve">Reserves memory for the route table. It can throw.</param>
    public RoutePreview(RoutingSources sources, bool documentRoutesOnly = false, Action<long>? reserve = null)
    {
        Sources = sources;
        Document = new ProtectionPlanner(ProxyDocument.ReadInForce(sources.Document), sources.Name, sources.Protection, []).Document;
        Instances = sources.Registry.Services.Values.SelectMany(static service => service.Values)
            .ToLookup(static instance => instance.Service, StringComparer.OrdinalIgnoreCase);
        List<Refusal> refusals = [.. Document.Refusals];
        var inDocument = Document.Routes.Where(static route => route.Rules.Redirect is null).Select(static route => route.Service)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var name in Instances.Select(static service => service.Key).Union(inDocument, StringComparer.OrdinalIgnoreCase))
        {
            var policy = Document.Services.GetValueOrDefault(name, ServicePolicy.Default).With(FindRollout(name));
            _services[name] = ServiceDeclaration.Read(
                name, (name, string.Empty), [.. Instances[name]], documentRoutesOnly ? policy with { Expose = false } : policy,
                inDocument.Contains(name), refusals);
        }

        Wanted = [.. _services.Values.SelectMany(static service => service.Routes)];
        reserve?.Invoke(Wanted.Concat(Document.Routes).Sum(static route => HostBytes * route.Hosts.Count));
        var stopped = sources.Stopped.Where(one => !documentRoutesOnly && !Instances.Contains(one.Name))
            .SelectMany(one => ServiceDeclaration.Read(
                one.Name, (one.Name, string.Empty), [StoppedService.ToInstance(one.Name, one.Record)],
                Document.Services.GetValueOrDefault(one.Name, ServicePolicy.Default), inDocument.Contains(one.Name), []).Routes);
        Declared =
        [
            .. new RouteOwnership(sources.Owners, Document).Filter(Wanted.Concat(stopped.Select(StoppedService.Keep)), refusals),
            .. Document.Routes.Select(route => SharedPorts.Close(
                route, Instances[route.Service].Where(static one => one.Health < InstanceHealth.Critical), InstanceAddress.FindAt,
                refusals)),
        ];
        refusals.AddRange(Document.Certificates?.FindRefusals(Declared) ?? []);
        var reserved = RouteReservations.Of(sources.Owners, Declared);
        Routes = [.. RouteTable.Arrange(Declared.Concat(reserved), refusals).OrderBy(static used => used.Order)];
        Refusals = refusals;
    }

    public RoutingSources Sources { get; }

    /// <summary>Gets the document in force, with the restrictions of all marks.</summary>
    public ProxyDocument Document { get; }

    public ILookup<string, ServiceInstance> Instances { get; }

    /// <summary>Gets the routes of instances and the default routes, including those that their services may not declare.</summary>
    public IReadOnlyList<RouteDeclaration> Wanted { get; }

    /// <summary>Gets all valid routes, including those that lose a conflict.</summary>
    public IReadOnlyList<RouteDeclaration> Declared { get; }

    /// <summary>Gets the routes that are used, in the order in which they are matched.</summary>
    public IReadOnlyList<(RouteDeclaration Route, int Order)> Routes { get; }

    public IReadOnlyList<Refusal> Refusals { get; }

    public ServicePolicy GetPolicy(string service) => _services.GetValueOrDefault(service)?.Policy ?? ServicePolicy.Default;

    public RolloutSplit? FindRollout(string service) =>
        Sources.Rollouts.LastOrDefault(rollout => rollout.Service.Equals(service, StringComparison.OrdinalIgnoreCase));
}
