using Coordination.Client.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using HostStatus = Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace Coordination.Recipes;

/// <summary>Runs the health checks of a .NET host for its registration.</summary>
internal sealed class HostHealthCheck(HealthCheckService checks, Func<HealthCheckRegistration, bool>? predicate) : HealthCheck
{
    public static readonly TimeSpan IntervalDefault = TimeSpan.FromSeconds(5);

    /// <summary>The default name of the check of the store.</summary>
    private const string Store = "coordination";

    /// <summary>Runs the checks. The note lists only their names, because descriptions can contain secrets and change often.</summary>
    public override async Task<HealthReport> CheckAsync(CancellationToken cancellationToken)
    {
        // Enforce the timeout even if a check ignores the token.
        var report = await checks.CheckHealthAsync(predicate ?? IsOfInstance, cancellationToken)
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        var names = string.Join(", ", report.Entries.Where(entry => entry.Value.Status == report.Status).Select(static entry => entry.Key));
        return report.Status switch
        {
            HostStatus.Healthy => new HealthReport(InstanceHealth.Passing),
            HostStatus.Degraded => new HealthReport(InstanceHealth.Warning, $"degraded: {names}"),
            _ => new HealthReport(InstanceHealth.Critical, $"unhealthy: {names}"),
        };
    }

    private static bool IsOfInstance(HealthCheckRegistration check) =>
        check.Name != Store && check.Factory != CoordinationHealthCheck.Factory;
}
