using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// Closes the other ways to a service that has a route with access rules. Such a service is called protected. It has no default route and
/// no routes from its instances, and each of its routes in the document must declare its access. If a declaration with access rules was
/// rejected, all routes of the service refuse requests. Used once for each version of the document.
/// </summary>
internal sealed class ProtectedServices(string source, List<Refusal> refusals)
{
    /// <summary>The fields of access rules. The inner ones identify rules that are misplaced, or whose "access" is misspelled.</summary>
    private static readonly string[] AccessFields = ["access", "networks", "deny", "jwt", "forward"];

    private readonly HashSet<string> _closed = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Closes the services for which a rejected part of the document has access rules.</summary>
    /// <param name="part">The rejected JSON.</param>
    /// <param name="service">The service that the part configures; null to find it in the field "service".</param>
    public void NoteRejected(JsonElement part, string? service = null)
    {
        if (!HasAccessField(part))
        {
            return;
        }

        service ??= part.ValueKind != JsonValueKind.Object ? null : part.EnumerateObject()
            .Where(static field => IsNamed(field, "service") && field.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number)
            .Select(static field => field.Value.ToString()).LastOrDefault();
        if (service is not null)
        {
            _closed.Add(service.Trim());
            return;
        }

        foreach (var child in ChildrenOf(part))
        {
            NoteRejected(child);
        }
    }

    /// <summary>Returns the document with the restrictions for its protected services.</summary>
    public ProxyDocument Apply(ProxyDocument document)
    {
        var routes = document.Routes.ToLookup(static route => route.Service, StringComparer.OrdinalIgnoreCase);
        var names = document.Routes.Where(IsRestricted).Select(static route => route.Service)
            .Concat(_closed).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var services = document.Services.ToBuilder();
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            var policy = services.GetValueOrDefault(name, ServicePolicy.Default);
            if (_closed.Contains(name))
            {
                Refuse($"service {name}", name, "a declaration with access rules for it was rejected, so it gets no requests at all.");
            }
            else if (policy.Expose == true)
            {
                Refuse($"service {name}", name, "expose cannot be true, because the service has a route with access rules.");
            }

            var ports = routes[name].Where(IsRestricted).Select(static route => route.Rules.Port ?? string.Empty);
            services[name] = policy with { Expose = false, ProtectedPorts = [.. ports.DefaultIfEmpty(string.Empty).Distinct()] };
        }

        return document with
        {
            Services = services.ToImmutable(),
            Routes = [.. document.Routes.Select(route => names.Contains(route.Service) ? Protect(route, routes[route.Service]) : route)],
        };
    }

    private RouteDeclaration Protect(RouteDeclaration route, IEnumerable<RouteDeclaration> all)
    {
        var others = all.Where(other => IsRestricted(other) && TextOf(other.Rules.Access) != TextOf(route.Rules.Access)).ToList();
        var error = _closed.Contains(route.Service) ? null : FindError(route, others);
        if (error is not null)
        {
            Refuse($"route {route.Name}", route.Service, $"{error} Until then, the route refuses all requests.");
        }

        // Hosts, headers and methods are ignored on purpose: the client chooses them, and the instance may not distinguish them.
        var removed = InstancePathOf(route).Length == 0 ? route.Path.TrimEnd('/') : string.Empty;
        var reserved = others.Select(InstancePathOf)
            .Where(path => path.StartsWith($"{InstancePathOf(route)}/", StringComparison.OrdinalIgnoreCase)).Select(path => removed + path);
        var headers = all.SelectMany(static other => AccessCheck.GetIdentityHeaders(other.Rules.Access));
        var protection = new RouteProtection(
            error is not null || _closed.Contains(route.Service), [.. headers.Distinct(StringComparer.OrdinalIgnoreCase)],
            [.. reserved.Distinct(StringComparer.OrdinalIgnoreCase)]);
        return route with { Rules = route.Rules with { Protection = protection } };
    }

    private static string? FindError(RouteDeclaration route, List<RouteDeclaration> others)
    {
        if (route.Rules.Access is null)
        {
            return $"the service '{route.Service}' has a route with access rules, so this route needs \"access\" too. "
                + "Write \"access\": { \"public\": true } if it is open on purpose.";
        }

        // "strip" is true by default, so /shop/public/x and /shop/x would both arrive as /x.
        var twin = others.Find(other => other.Rules.Port == route.Rules.Port && InstancePathOf(other).Length == 0
            && !other.Path.Equals(route.Path, StringComparison.OrdinalIgnoreCase));
        return IsRestricted(route) || route.Methods.Count > 0 || InstancePathOf(route).Length > 0 || twin is null
            ? null
            : $"it is public, and reaches the same paths of the instances as the protected route '{twin.Name}'. "
                + "Set \"strip\": false on the route with the longer path.";
    }

    /// <summary>Returns the prefix of all paths that instances receive by a route; empty if they can receive any path.</summary>
    private static string InstancePathOf(RouteDeclaration route) => route.IsStripped ? string.Empty : route.Path.TrimEnd('/');

    private static bool IsRestricted(RouteDeclaration route) => AccessCheck.IsRestricted(route.Rules.Access);

    private static string TextOf(AccessEntry? access) => JsonSerializer.Serialize(access!, DocumentJson.Default.AccessEntry);

    private static bool HasAccessField(JsonElement part) =>
        (part.ValueKind == JsonValueKind.Object && part.EnumerateObject().Any(field => AccessFields.Any(name => IsNamed(field, name))))
        || ChildrenOf(part).Any(HasAccessField);

    /// <summary>Compares the bytes, because a name that is not valid Unicode cannot be read as text.</summary>
    private static bool IsNamed(JsonProperty field, string name) => Ascii.EqualsIgnoreCase(JsonMarshal.GetRawUtf8PropertyName(field), name);

    private static IEnumerable<JsonElement> ChildrenOf(JsonElement part) => part.ValueKind switch
    {
        JsonValueKind.Object => part.EnumerateObject().Select(static field => field.Value),
        JsonValueKind.Array => part.EnumerateArray(),
        _ => [],
    };

    private void Refuse(string subject, string service, string reason) =>
        refusals.Add(new Refusal(subject, source, reason) { Service = service });
}
