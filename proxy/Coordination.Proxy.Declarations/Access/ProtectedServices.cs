using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// Closes the other ways to a service that has a route with access rules. Such a service is called protected. It has no default route and
/// no routes from its instances, and each of its routes in the document must declare its access. Used once for each version.
/// </summary>
internal sealed class ProtectedServices(string source, List<Refusal> refusals)
{
    private readonly List<ProtectedPath> _intended = [];
    private readonly List<string> _hidden = [];

    /// <summary>Closes the services for which a rejected part of the document has access rules.</summary>
    /// <param name="part">The rejected JSON.</param>
    /// <param name="service">The service that the part configures; null to find it in the part.</param>
    public void NoteRejected(JsonElement part, string? service = null) => _intended.AddRange(AccessSyntax.FindIntended(part, service));

    /// <summary>Keeps <c>"expose": false</c> in force, even if the settings are invalid or a later entry replaces them.</summary>
    public void NoteSettings(JsonElement settings, string service)
    {
        if (AccessSyntax.HidesService(settings))
        {
            _hidden.Add(service.Trim());
        }
    }

    /// <summary>Returns the document with the restrictions for its protected services.</summary>
    public ProxyDocument Apply(ProxyDocument document)
    {
        var closed = _intended.Select(static path => path.Service).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var all = document.Routes.GroupBy(static route => route.Service, StringComparer.OrdinalIgnoreCase)
            .Where(routes => closed.Contains(routes.Key) || routes.Any(static route => route.IsRestricted))
            .ToDictionary(static routes => routes.Key, static routes => new ServiceRoutes([.. routes]), StringComparer.OrdinalIgnoreCase);
        ProtectedPath[] paths = [.. all.Values.SelectMany(static routes => routes.GetProtectedPaths()), .. _intended];
        var services = document.Services.ToBuilder();
        foreach (var name in _hidden)
        {
            services[name] = services.GetValueOrDefault(name, ServicePolicy.Default) with { Expose = false };
        }

        foreach (var ports in paths.GroupBy(static path => path.Service, static path => path.Port, StringComparer.OrdinalIgnoreCase))
        {
            var name = ports.Key;
            var policy = services.GetValueOrDefault(name, ServicePolicy.Default);
            if (closed.Contains(name))
            {
                Refuse($"service {name}", name, "a declaration with access rules for it was rejected, so it gets no requests at all.");
            }
            else if (policy.Expose == true)
            {
                Refuse($"service {name}", name, "expose cannot be true, because the service has a route with access rules.");
            }

            var rule = closed.Contains(name) ? null : all[name].FindOnlyRule();
            services[name] = policy with { Expose = false, ProtectedPorts = [.. ports.Distinct()], MirrorAccess = rule };
        }

        return document with
        {
            Services = services.ToImmutable(),
            ProtectedPaths = paths,
            Routes =
            [
                .. document.Routes.Select(route => closed.Contains(route.Service) ? route.With(RouteProtection.Closed)
                    : all.TryGetValue(route.Service, out var routes) ? routes.IncludeHead(Protect(route, routes))
                    : route),
            ],
        };
    }

    private RouteDeclaration Protect(RouteDeclaration route, ServiceRoutes routes)
    {
        if (routes.FindConflict(route) is not { } conflict)
        {
            return route.With(routes.GetProtection(route));
        }

        Refuse($"route {route.Name}", route.Service, $"{conflict} Until then, the route refuses all requests.");
        return route.With(RouteProtection.Closed);
    }

    private void Refuse(string subject, string service, string reason) =>
        refusals.Add(new Refusal(subject, source, reason) { Service = service });
}
