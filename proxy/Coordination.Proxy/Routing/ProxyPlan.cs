using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>All routes and clusters for YARP, and the rejected declarations. Immutable.</summary>
/// <param name="Snapshot">The state of the registries that the plan was made from.</param>
/// <param name="DocumentVersion">The version of the configuration document in force; 0 for none.</param>
/// <param name="Routes">YARP's routes.</param>
/// <param name="Clusters">YARP's clusters, one for each service.</param>
/// <param name="Refusals">The rejected declarations, sorted.</param>
internal sealed record ProxyPlan(
    RegistrySnapshot Snapshot,
    long DocumentVersion,
    IReadOnlyList<RouteConfig> Routes,
    IReadOnlyList<ClusterConfig> Clusters,
    IReadOnlyList<Refusal> Refusals)
{
    /// <summary>Gets the redirect to HTTPS and HSTS; null for none.</summary>
    public HttpsPolicy? Https { get; init; }

    public static ProxyPlan Empty { get; } = new(RegistrySnapshot.Empty, 0, [], [], []);

    /// <summary>Gets the document's settings of automatic certificates; null for none.</summary>
    public CertificateSettings? Certificates { get; init; }
}
