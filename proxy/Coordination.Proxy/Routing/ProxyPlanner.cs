using System.Collections.Immutable;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Turns the state of the registries into a plan. Unchanged parts are the same objects as in the previous plan. One thread.
/// </summary>
internal sealed class ProxyPlanner(RegistryNames names, IOptions<CoordinationProxyOptions>? options = null)
{
    private readonly RouteAssembler _assembler = new();
    private ImmutableDictionary<string, Planned> _services = ImmutableDictionary.Create<string, Planned>(StringComparer.OrdinalIgnoreCase);
    private StoredDocument? _stored;
    private KnownProtection? _marks;
    private bool _isDenied;
    private ProtectionPlanner? _protection;
    private RouteOwnership? _ownership;
    private ProxyDocument _document = ProxyDocument.Empty;
    private ImmutableSortedDictionary<string, RolloutSplit> _rollouts = RegistrySnapshot.Empty.Rollouts;
    private SiteSet _sites = SiteSet.None;

    public ProxyPlan Plan(RegistrySnapshot snapshot)
    {
        if (!ReferenceEquals(_stored, snapshot.Document) || _marks != snapshot.Protection || _isDenied != snapshot.IsDocumentDenied)
        {
            var name = options?.Value.ConfigurationName ?? ProxyDocument.NameDefault;
            _protection = new ProtectionPlanner(
                ProxyDocument.ReadInForce(snapshot.Document), name, snapshot.Protection, names.Sites, snapshot.IsDocumentDenied);
            (_stored, _marks, _document) = (snapshot.Document, snapshot.Protection, _protection.Document);
            _isDenied = snapshot.IsDocumentDenied;
        }

        _rollouts = snapshot.Rollouts;
        _sites = names.SitesOf(snapshot.Registries, TimeSpan.Zero);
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

        // A service that only other sites have gets its routes here, so that it follows the same rules as a local one.
        foreach (var name in _sites.Services.Where(name => !services.ContainsKey(name) && names.Split(name).Registry.Length == 0))
        {
            services[name] = PlanService(name, [], false, inDocument);
        }

        foreach (var (qualified, removed) in snapshot.RemovedServices)
        {
            if (names.Split(qualified) is var (name, site) && names.IsSite(site) && !services.ContainsKey(name)
                && SiteSet.GetOffered(removed.Instances) is { IsEmpty: false } offered)
            {
                services[name] = PlanService(name, [offered], true, inDocument);
            }
        }

        foreach (var name in inDocument.Where(name => !services.ContainsKey(name)))
        {
            services[name] = PlanService(name, [RegistryState.NoInstances], false, inDocument);
        }

        _services = services.ToImmutable();
        ServicePlan[] plans = [.. _services.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => pair.Value.Plan)];
        refusals.AddRange(plans.SelectMany(plan => plan.Refusals));
        refusals.AddRange(ProtectedPorts.FindRefusals(_document, options?.Value.TcpRoutes ?? []));
        refusals.AddRange(snapshot.MarkRefusal is { } unstored ? [unstored] : []);
        _ownership = _ownership?.IsFor(snapshot.Owners, _document) == true ? _ownership : new(snapshot.Owners, _document);
        var declarations = _ownership.Filter(plans.SelectMany(plan => plan.Routes), refusals).Concat(_document.Routes.Select(
            route => ProtectedPorts.CloseIfShared(route, _services.GetValueOrDefault(route.Service)?.Plan.Cluster, refusals))).ToList();
        refusals.AddRange(_document.Certificates?.FindRefusals(declarations) ?? []);
        var routes = _assembler.Assemble(declarations.Concat(RouteReservations.Of(snapshot.Owners, declarations)), refusals);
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
        string name, ImmutableSortedDictionary<string, ServiceInstance>[] instances, bool isRemoved, HashSet<string> inDocument)
    {
        var origin = names.Split(name);
        var remote = Array.FindAll(_sites.Find(name), site => _protection!.AllowsFailover(name, site.Site));

        // A route of SERVICE@SITE would bypass the access rules of the local service, and would lead to the other site's leader.
        var isHidden = options?.Value.DocumentRoutesOnly == true || names.IsSite(origin.Registry);
        var input = new ServiceInput(
            name, origin, instances, isRemoved, _document.Services.GetValueOrDefault(name, ServicePolicy.Default),
            inDocument.Contains(name), isHidden, _rollouts.GetValueOrDefault(name), remote, _sites.LocalStatus);
        return _services.TryGetValue(name, out var planned) && planned.Input.IsSame(input)
            ? planned
            : new Planned(input, ServicePlanner.Plan(input));
    }

    private sealed record Planned(ServiceInput Input, ServicePlan Plan);
}
