using Coordination.Orleans;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Orleans.Hosting;

/// <summary>Gives Orleans clients and silos a <see cref="CoordinationClient"/> whose calls are calls of the store's grains.</summary>
public static class GrainClientExtensions
{
    /// <summary>
    /// Adds a <see cref="CoordinationClient"/> that reaches the store over the connection of this Orleans client. The cluster must be that
    /// of a coordinator, or of silos with <c>UseEmbeddedCoordination</c>.
    /// </summary>
    /// <param name="builder">The Orleans client.</param>
    /// <param name="configure">Sets a user, a namespace or timeouts. Endpoints and TLS are those of the Orleans client.</param>
    public static IClientBuilder AddCoordinationClient(this IClientBuilder builder, Action<CoordinationClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        Add(builder.Services, configure);
        return builder;
    }

    /// <summary>
    /// Adds a <see cref="CoordinationClient"/> that reaches the store through the grains of this silo's cluster, which must use
    /// <c>UseEmbeddedCoordination</c>. It replaces the client that the silo had, and serves while the silo is active.
    /// </summary>
    /// <param name="builder">The silo.</param>
    /// <param name="configure">Sets a user, a namespace or timeouts.</param>
    public static ISiloBuilder AddCoordinationClient(this ISiloBuilder builder, Action<CoordinationClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        Add(builder.Services, configure);
        return builder;
    }

    private static void Add(IServiceCollection services, Action<CoordinationClientOptions>? configure)
    {
        GrainClient.AddTypes(services);
        services.Replace(ServiceDescriptor.Singleton(provider => GrainClient.Create(provider, configure)));
    }
}
