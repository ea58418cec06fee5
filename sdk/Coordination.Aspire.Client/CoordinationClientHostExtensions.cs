using Coordination.Client;
using Coordination.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds the client to the services of an Aspire application.</summary>
public static class CoordinationClientHostExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="CoordinationClient"/> for the servers of a connection string, with a health check, and adds its
    /// traces and metrics to OpenTelemetry. The section <c>Coordination</c> of the configuration can have other settings.
    /// </summary>
    /// <param name="builder">The host.</param>
    /// <param name="connectionName">
    /// The name of the connection string: URLs of the cluster's members, separated by commas. In an Aspire application, it is the name of
    /// the coordinator.
    /// </param>
    /// <param name="configure">Changes the settings; null for no changes.</param>
    public static void AddCoordinationClient(
        this IHostApplicationBuilder builder, string connectionName, Action<CoordinationSettings>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        builder.Services.AddCoordination(builder.Configuration.GetSection("Coordination")).Configure(settings =>
        {
            if (builder.Configuration.GetConnectionString(connectionName) is { Length: > 0 } endpoints)
            {
                SettingsReader.ReplaceEndpoints(
                    settings, endpoints.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
            }

            configure?.Invoke(settings);
        });
        builder.Services.AddHealthChecks().AddCoordination(connectionName);
        builder.Services.AddOpenTelemetry()
            .WithTracing(static traces => traces.AddSource(ClientTelemetry.Name))
            .WithMetrics(static metrics => metrics.AddMeter(ClientTelemetry.Name));
    }
}
