using System.Collections.Immutable;

namespace Coordination.Proxy;

/// <summary>What the instances of a service and the document declare for it.</summary>
/// <param name="Policy">Its settings.</param>
/// <param name="Routes">The routes that its instances declare, or its default route; not those of the document.</param>
internal sealed record ServiceDeclaration(ServicePolicy Policy, IReadOnlyList<RouteDeclaration> Routes)
{
    /// <summary>Reads the declarations. A pure function.</summary>
    /// <param name="service">The name of the service in the proxy.</param>
    /// <param name="origin">Its name in its registry, and the registry's name.</param>
    /// <param name="instances">All its instances.</param>
    /// <param name="documentPolicy">Its settings in the document.</param>
    /// <param name="hasDocumentRoutes">Whether the document has routes to it, which replace its default route.</param>
    /// <param name="refusals">Receives the errors.</param>
    public static ServiceDeclaration Read(
        string service, (string Service, string Registry) origin, IReadOnlyList<ServiceInstance> instances, ServicePolicy documentPolicy,
        bool hasDocumentRoutes, List<Refusal> refusals)
    {
        var majority = MajorityMetadata.Of(instances, documentPolicy);
        var source = majority.Representative is { } representative ? $"instance {service}/{representative.Id}" : "the document";
        var metadata = MetadataKeys.Normalize(majority.Representative?.Metadata ?? ImmutableDictionary<string, string>.Empty);
        if (majority.Others.Count > 0)
        {
            refusals.Add(new Refusal(
                $"service {service}", source,
                "its instances have different 'proxy.' metadata. Those of the majority apply; "
                + $"ignored: {RouteConflict.Join(majority.Others)}."));
        }

        foreach (var unknown in metadata.Keys.Except(MetadataKeys.All))
        {
            refusals.Add(new Refusal($"service {service}", source, $"'{unknown}' is unknown to this proxy."));
        }

        var entry = MetadataReader.ReadService(metadata, out var errors);
        refusals.AddRange(errors.Select(error => new Refusal($"service {service}", source, error)));
        var policy = PolicyReader.Read(entry, service, source, refusals).OverriddenBy(documentPolicy);
        var routes = policy.Expose == false
            ? []
            : FindRoutes(service, origin, metadata, source, majority.Representative is not null && !hasDocumentRoutes, refusals);

        // gRPC needs HTTP/2. If it has a port of its own, the main one can be without.
        var isGrpc = metadata.ContainsKey(MetadataKeys.Grpc) && !metadata.ContainsKey(MetadataKeys.GrpcPort);
        policy = policy with
        {
            Http = policy.Http ?? (isGrpc ? UpstreamProtocol.Http2 : null),
            Role = policy.Role ?? (ServiceLeader.HasElection(instances) ? InstanceRole.Leader : null),
        };
        return new ServiceDeclaration(policy, routes);
    }

    private static IReadOnlyList<RouteDeclaration> FindRoutes(
        string service, (string Service, string Registry) origin, IReadOnlyDictionary<string, string> metadata, string source, bool hasOwn,
        List<Refusal> refusals)
    {
        var entry = MetadataReader.ReadRoute(metadata, out var errors);
        if (errors.Count > 0)
        {
            refusals.Add(new Refusal($"route {service}", source, string.Join(' ', errors)) { Service = service });
            return [];
        }

        if (entry is null && !hasOwn)
        {
            return [];
        }

        if (entry is null && !DeclarationCheck.IsSegment(origin.Service))
        {
            const string Reason = "the name of the service cannot be in a path: declare a route.";
            refusals.Add(new Refusal($"route {service}", source, Reason) { Service = service });
            return [];
        }

        // The default route is read like a declared one, so that both have the same defaults.
        var ownPath = $"/{origin.Service}";
        var declared = entry ?? new RouteEntry();
        declared = declared is { Path: null, Hosts: null, Headers: null, Grpc: null } ? declared with { Path = ownPath } : declared;
        return [.. RouteReader.Read(declared, service, service, entry is null ? "its name" : source, refusals).Select(route => route with
        {
            Registry = origin.Registry,
            HasOwnPath = string.Equals(route.Path, ownPath, StringComparison.OrdinalIgnoreCase),
        })];
    }
}
