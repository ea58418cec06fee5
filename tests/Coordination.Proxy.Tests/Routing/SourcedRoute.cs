using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;

namespace Coordination.Proxy.Tests.Routing;

/// <summary>Where a route comes from.</summary>
public enum RouteSource
{
    /// <summary>The service's name is the path.</summary>
    Default,

    /// <summary>The instances declare the path.</summary>
    Metadata,

    /// <summary>The document declares the path and all settings.</summary>
    Document,
}

/// <summary>A route from one source to a new service. A test gives each setting as metadata and as JSON for the document.</summary>
internal sealed class SourcedRoute(SharedProxy shared, RouteSource source)
{
    private readonly string _segment = $"r{Guid.NewGuid():N}";

    public string Path => $"/{_segment}";

    public string Service => source == RouteSource.Default ? _segment : $"by-{_segment}";

    /// <summary>Gets or sets the settings as metadata, each as <c>KEY=VALUE</c> without <c>proxy.</c>.</summary>
    public string[] Metadata { get; set; } = [];

    /// <summary>Gets the additional fields of the route in the document.</summary>
    public string RouteJson { get; init; } = "";

    /// <summary>Gets or sets the fields of the service in the document.</summary>
    public string ServiceJson { get; set; } = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Declares the route and registers the instances.</summary>
    public Task DeclareAsync(params Backend[] backends) => DeclareAsync([.. backends.Select(backend => backend.Of(Service))]);

    /// <inheritdoc cref="DeclareAsync(Backend[])"/>
    public async Task DeclareAsync(IReadOnlyList<ServiceInstance> instances)
    {
        var root = shared.Store.Client.Root;
        if (source == RouteSource.Document)
        {
            await new ConfigurationDocument(root, $"config/{SharedProxy.DocumentName}").PublishAsync(
                $$"""
                { "routes": [ { "name": "{{_segment}}", "service": "{{Service}}", "path": "{{Path}}", {{RouteJson}} } ],
                  "services": { "{{Service}}": { {{ServiceJson}} } } }
                """,
                Token);
        }

        var pairs = source switch { RouteSource.Default => Metadata, RouteSource.Metadata => [.. Metadata, $"path={Path}"], _ => [] };
        var metadata = pairs.Select(static pair => pair.Split('=', 2))
            .ToDictionary(static pair => $"proxy.{pair[0]}", static pair => pair[1]);
        foreach (var instance in instances)
        {
            await new ServiceRegistry(root).RegisterForLeaseAsync(instance with { Metadata = metadata }, LeaseId.None, Token);
        }

        var id = source == RouteSource.Document ? $"document/{_segment}" : null;
        await shared.Proxy.Until(config =>
            config.Routes.Any(route => route.ClusterId == Service && route.RouteId == (id ?? route.RouteId)));
        await shared.Proxy.UntilDestinations(Service, instances.Count(static one => !one.IsDraining));
    }

    /// <summary>Returns the whole response for a target below the route's path.</summary>
    public Task<string> Get(string rest = "/", params string[] headers) =>
        RawHttp.Get(shared.Proxy.Client.BaseAddress!, Path + rest, headers);

    /// <summary>Returns the bodies of some requests, one after another.</summary>
    public async Task<List<string>> GetBodies(int count, params string[] headers)
    {
        List<string> bodies = [];
        while (bodies.Count < count)
        {
            bodies.Add(RawHttp.BodyOf(await Get("/", headers)));
        }

        return bodies;
    }
}
