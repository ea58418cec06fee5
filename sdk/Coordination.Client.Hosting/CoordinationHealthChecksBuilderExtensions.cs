using Coordination.Client;
using Coordination.Client.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the health check of the cluster.</summary>
public static class CoordinationHealthChecksBuilderExtensions
{
    /// <summary>
    /// Adds a health check that sends a linearizable read with the registered <see cref="CoordinationClient"/>. It is healthy when the
    /// cluster has a leader and a majority, and accepts the client's user. An unhealthy result takes up to
    /// <see cref="CoordinationClientOptions.AttemptTimeout"/>.
    /// </summary>
    /// <param name="builder">The health checks of the host.</param>
    /// <param name="name">The name of the health check.</param>
    /// <param name="failureStatus">The status to report when the cluster does not respond; null for unhealthy.</param>
    /// <param name="tags">The tags of the health check.</param>
    public static IHealthChecksBuilder AddCoordination(
        this IHealthChecksBuilder builder,
        string name = "coordination",
        HealthStatus? failureStatus = null,
        params IEnumerable<string> tags)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(name, CoordinationHealthCheck.Factory, failureStatus, tags));
    }

    /// <inheritdoc cref="AddCoordination(IHealthChecksBuilder, string, HealthStatus?, IEnumerable{string})"/>
#pragma warning disable RS0026 // Both methods do the same. C# 12 can call only this one without a list of tags.
    public static IHealthChecksBuilder AddCoordination(
        this IHealthChecksBuilder builder, string name = "coordination", HealthStatus? failureStatus = null, params string[] tags) =>
        builder.AddCoordination(name, failureStatus, (IEnumerable<string>)tags);
#pragma warning restore RS0026
}
