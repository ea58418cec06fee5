using System.Collections.Immutable;

namespace Coordination.Proxy;

/// <summary>
/// Closes the protected services for which the document in force has no adequate rule. The registry of an instance decides: the mark of
/// another site only withholds that site's instances. The planner creates one for each change of the document or of a mark.
/// </summary>
internal sealed class ProtectionPlanner
{
    private readonly ILookup<string, RouteDeclaration> _routes;
    private readonly ImmutableDictionary<string, ServicePolicy>.Builder _services;
    private readonly Dictionary<string, List<ProtectedPath>> _omitted = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<Refusal> _refusals;
    private readonly List<(string Service, ProtectedPath Path)> _protected = [];
    private readonly HashSet<string> _closed = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _withheld = new(StringComparer.OrdinalIgnoreCase);

    /// <param name="document">The document in force.</param>
    /// <param name="name">The name of the proxy's document.</param>
    /// <param name="known">The marks.</param>
    /// <param name="sites">The names of the other sites.</param>
    /// <param name="isDenied">Whether the proxy may not read its document, so that the one in force can be outdated.</param>
    public ProtectionPlanner(ProxyDocument document, string name, KnownProtection known, IReadOnlyList<string> sites, bool isDenied = false)
    {
        _routes = document.Routes.ToLookup(static route => route.Service, StringComparer.OrdinalIgnoreCase);
        (_services, _refusals) = (document.Services.ToBuilder(), [.. document.Refusals]);
        var own = known.Get(string.Empty, name);
        foreach (var paths in ByService(own.Derived.Where(IsOmitted)))
        {
            KeepOmitted(paths.Key, paths);
            if (paths.Where(static path => path.Refused).ToList() is [_, ..] refused)
            {
                Report(paths.Key, own, ProtectedPath.DescribeOmitted(refused));
            }
        }

        foreach (var paths in ByService(isDenied ? document.ProtectedPaths : []))
        {
            Close(paths.Key, paths, own, "this proxy cannot update its access rules. Check --configuration and the proxy's permissions.");
        }

        CheckOwn(own, document);
        foreach (var mark in known.Marks)
        {
            ProtectedPath[] required = [.. mark == own ? mark.GetNewer() : mark.GetNewer().Concat(mark.Derived)];
            foreach (var paths in ByService(required.Where(path => !AddsNothing(path, required))))
            {
                CheckOther(mark, paths, sites.Contains(mark.Registry));
            }

            // SERVICE@SITE leads to the instances to which the local service fails over.
            foreach (var paths in ByService(mark.Registry.Length == 0 ? mark.GetNewer().Concat(mark.Derived) : []))
            {
                foreach (var site in sites)
                {
                    Require(RegistryState.Qualify(paths.Key, site), paths, mark, isReported: false);
                    if (paths.Key.EndsWith(RegistryState.Qualify(string.Empty, site), StringComparison.OrdinalIgnoreCase))
                    {
                        CheckFailover(paths.Key[..^(site.Length + 1)], site, paths, mark);
                    }
                }
            }
        }

        var all = _protected.ToLookup(static one => one.Service, static one => one.Path, StringComparer.OrdinalIgnoreCase);
        var headers = KeepIdentityHeaders(own);
        Document = document with
        {
            Services = _services.ToImmutable(),
            Refusals = _refusals,
            Routes = [.. document.Routes.Select(route => Restrict(route, all[route.Service], headers[route.Service]))],
        };
    }

    /// <summary>Gets the document with these restrictions.</summary>
    public ProxyDocument Document { get; }

    /// <summary>Returns whether a service may fail over to a site.</summary>
    public bool AllowsFailover(string service, string site) => !_withheld.Contains(RegistryState.Qualify(service, site));

    /// <summary>An omitted rule closes only its path, so that the rest of a public site keeps serving.</summary>
    private void KeepOmitted(string service, IEnumerable<ProtectedPath> paths)
    {
        Protect(service, paths);
        _omitted[service] = [.. _omitted.GetValueOrDefault(service, []), .. paths];
    }

    /// <summary>Keeps the paths that both documents omit, and returns those that need a rule in this one.</summary>
    private IEnumerable<ProtectedPath> TakeOmitted(string service, IEnumerable<ProtectedPath> paths)
    {
        var routes = new ServiceRoutes([.. _routes[service]]);
        var areOmitted = paths.ToLookup(path => IsOmitted(path) && routes.Omits(path));
        KeepOmitted(service, areOmitted[true]);
        return areOmitted[false];
    }

    /// <summary>The proxy's own document must have the same rules as its last accepted version.</summary>
    private void CheckOwn(KnownMark own, ProxyDocument document)
    {
        var inForce = document.ProtectedPaths.ToLookup(static one => one.Service, static one => one.Hash, StringComparer.OrdinalIgnoreCase);
        foreach (var paths in ByService(own.Derived.Where(path => !IsOmitted(path) && !AddsNothing(path, own.Derived))))
        {
            var missing = paths.Where(path => !inForce[paths.Key].Contains(path.Hash)).ToList();
            if (missing.Exists(static path => path is { Pending: false } and ({ Hash: not null } or { Lost: true } or { Omitted: true })))
            {
                Close(
                    paths.Key, paths, own,
                    "its access rules were removed, or lost in a restore. Publish a new version with the rules. To open the service, "
                    + "give its routes \"access\": { \"public\": true }, or set \"expose\": true for it.");
            }
            else if (missing.Count > 0 && (paths.All(static path => path.Pending)
                || missing.Exists(static path => !path.Pending || path.Uncertain) || FindUncovered(paths.Key, missing) is not null))
            {
                Close(paths.Key, paths, own, "a rejected version has new access rules for it. Correct the document and publish it.");
            }
            else
            {
                Protect(paths.Key, missing);
            }
        }

        // The default routes that a rejected version hides must not appear in its place.
        if (own.Publication is { Accepted: null, Document: var rejected })
        {
            var hidden = rejected.Services.Where(static one => one.Value.Expose == false).Select(static one => one.Key);
            foreach (var service in hidden)
            {
                _services[service] = _services.GetValueOrDefault(service, ServicePolicy.Default) with { Expose = false };
            }
        }
    }

    /// <summary>The rules of other documents can differ, since networks and issuers do. Each protected path needs some rule.</summary>
    private void CheckOther(KnownMark mark, IGrouping<string, ProtectedPath> paths, bool isSite)
    {
        Require(RegistryState.Qualify(paths.Key, mark.Registry), paths, mark, isReported: !isSite);
        if (isSite)
        {
            CheckFailover(paths.Key, mark.Registry, paths, mark);
        }
    }

    /// <summary>A service may fail over to the protected instances of a site only if it has rules for their paths.</summary>
    private void CheckFailover(string service, string site, IEnumerable<ProtectedPath> paths, KnownMark mark)
    {
        if (FindUncovered(service, TakeOmitted(service, paths)) is { } reason)
        {
            _withheld.Add(RegistryState.Qualify(service, site));
            Report(service, mark, $"its instances in the site {site} get no requests, because {reason}");
        }
        else
        {
            Protect(service, paths);
        }
    }

    private void Require(string service, IEnumerable<ProtectedPath> paths, KnownMark mark, bool isReported)
    {
        if (FindUncovered(service, TakeOmitted(service, paths)) is { } reason)
        {
            Close(service, paths, mark, isReported || _routes.Contains(service) ? reason : null);
        }
        else
        {
            Protect(service, paths);
        }
    }

    private string? FindUncovered(string service, IEnumerable<ProtectedPath> paths)
    {
        var routes = new ServiceRoutes([.. _routes[service]]);
        return paths.FirstOrDefault(path => !routes.Covers(path)) is { } open
            ? $"its path {open.Path}/ is protected, and this proxy has no access rule for it. Add one to this proxy's document, or check "
                + "--configuration and the permission to read the document."
            : null;
    }

    private void Close(string service, IEnumerable<ProtectedPath> paths, KnownMark mark, string? reason)
    {
        Protect(service, paths);
        _services[service] = _services[service] with { MirrorAccess = null };
        if (_closed.Add(service) && reason is not null)
        {
            Report(service, mark, $"it gets no requests, because {reason}");
        }
    }

    private void Protect(string service, IEnumerable<ProtectedPath> paths)
    {
        var routes = new ServiceRoutes([.. _routes[service]]);
        foreach (var path in paths)
        {
            // A mirror reaches all paths, also those to which no route leads.
            var policy = _services.GetValueOrDefault(service, ServicePolicy.Default);
            _services[service] = policy with
            {
                Expose = false,
                ProtectedPorts = [.. (policy.ProtectedPorts ?? []).Union([path.Port])],
                MirrorAccess = routes.HasRuleFor(path) ? policy.MirrorAccess : null,
            };
            _protected.Add((service, path));
        }
    }

    /// <summary>Returns the identity headers of each service in all marks. A mirror only removes the headers of the current rule.</summary>
    private ILookup<string, string> KeepIdentityHeaders(KnownMark own)
    {
        var headers = _protected.Concat(own.Derived.Where(static path => !path.Pending).Select(static path => (path.Service, Path: path)))
            .SelectMany(static one => one.Path.Headers?.Split(',') ?? [], static (one, name) => (one.Service, Name: name))
            .ToLookup(static one => one.Service, static one => one.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var service in headers.Where(service => _services.ContainsKey(service.Key)))
        {
            var current = _routes[service.Key].SelectMany(static route => AccessCheck.GetIdentityHeaders(route.Rules.Access));
            if (service.Except(current, StringComparer.OrdinalIgnoreCase).Any())
            {
                _services[service.Key] = _services[service.Key] with { MirrorAccess = null };
            }
        }

        return headers;
    }

    private RouteDeclaration Restrict(RouteDeclaration route, IEnumerable<ProtectedPath> paths, IEnumerable<string> headers)
    {
        if (_closed.Contains(route.Service))
        {
            return route.With(RouteProtection.Closed);
        }

        var omitted = _omitted.GetValueOrDefault(route.Service, []);
        if (omitted.Count > 0 && route.Rules.Protection is not { IsClosed: true })
        {
            route = route.With(new ServiceRoutes([.. _routes[route.Service]]).GetProtection(route, omitted));
        }

        if (route.Rules.Protection is not { } own)
        {
            return route;
        }

        // Only the instances show whether two names are the same port.
        var routes = new ServiceRoutes([.. _routes[route.Service]]);
        var reached = paths.Except(omitted)
            .Where(path => ServiceRoutes.AdmitsStrangers(route) && !routes.Covers(path, alias: route.Rules.Port ?? string.Empty));
        return route.With(own with
        {
            IdentityHeaders = [.. own.IdentityHeaders.Union(headers)],
            ReservedPorts = [.. own.ReservedPorts.Union(reached.Select(static path => path.Port))],
        });
    }

    private void Report(string service, KnownMark mark, string reason) => _refusals.Add(
        new Refusal($"service {service}", $"the document {RegistryState.Qualify(mark.Document, mark.Registry)}", reason)
        {
            Service = service,
        });

    /// <summary>Returns whether a rejected version only repeats the accepted routes of a service, or an omitted rule.</summary>
    private static bool AddsNothing(ProtectedPath path, IEnumerable<ProtectedPath> all) => path.Pending && all.Any(other =>
        !other.Pending && (other.Service, other.Port, other.Path) == (path.Service, path.Port, path.Path)
        && (IsOmitted(other) ? other is { Refused: true, Shared: false } : path.Hash is not null && path.Hash == other.Hash));

    private static bool IsOmitted(ProtectedPath path) => path is { Omitted: true, Lost: false };

    private static IEnumerable<IGrouping<string, ProtectedPath>> ByService(IEnumerable<ProtectedPath> paths) =>
        paths.GroupBy(static path => path.Service, StringComparer.OrdinalIgnoreCase);
}
