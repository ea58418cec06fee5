using Coordination.Proxy;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the discovery proxy to an application that has a client.</summary>
public static class CoordinationBuilderProxyExtensions
{
    /// <summary>
    /// Adds a reverse proxy that routes requests to the registered services. It uses the endpoints, user, TLS settings, timeouts, namespace
    /// and zone of the host's client. Call <see cref="CoordinationProxyExtensions.MapCoordinationProxy"/> to route requests to it.
    /// </summary>
    /// <param name="coordination">The result of <c>AddCoordination</c>.</param>
    /// <param name="configure">Changes the options of the proxy; null for no changes.</param>
    /// <returns>YARP's builder, to add transforms and policies.</returns>
    /// <example><code>
    /// builder.Services.AddCoordination("127.0.0.1:2379").AddProxy();
    /// app.MapCoordinationProxy();
    /// </code></example>
    public static IReverseProxyBuilder AddProxy(this CoordinationBuilder coordination, Action<CoordinationProxyOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(coordination);
        coordination.Services.AddOptions<CoordinationProxyOptions>().Configure<CoordinationClient>(UseCluster)
            .PostConfigure<CoordinationClient>(UseConnectionSettings);
        return coordination.Services.AddCoordinationProxy(options => configure?.Invoke(options));
    }

    private static void UseCluster(CoordinationProxyOptions proxy, CoordinationClient client)
    {
        var shared = client.Options;
        foreach (var endpoint in client.Endpoints)
        {
            proxy.Coordinators.Add(endpoint);
        }

        proxy.Namespace = shared.Namespace.ToString();
        (proxy.UserName, proxy.Password) = (shared.User?.Name, shared.User?.Password);
        proxy.Zone = client.Zone;
    }

    /// <summary>Runs last, so that a function of the application adds to these settings instead of replacing them.</summary>
    private static void UseConnectionSettings(CoordinationProxyOptions proxy, CoordinationClient client)
    {
        var (shared, own) = (client.Options, proxy.ConfigureClient);
        proxy.ConfigureClient = options =>
        {
            // The client's endpoints no longer have the CA of their connection setting, which applies to that cluster only.
            var isSameCluster = options.Endpoints.Intersect(client.Endpoints).Any();
            if (options.Tls is null && !options.Endpoints.All(EndpointAddress.IsPlain))
            {
                (options.Tls, options.ReloadTls) = (isSameCluster ? shared.TlsInUse : shared.Tls, shared.ReloadTls);
            }

            (options.RequestTimeout, options.AttemptTimeout) = (shared.RequestTimeout, shared.AttemptTimeout);
            (options.ConnectTimeout, options.DiscoverMembers) = (shared.ConnectTimeout, shared.DiscoverMembers);
            own?.Invoke(options);
        };
    }
}
