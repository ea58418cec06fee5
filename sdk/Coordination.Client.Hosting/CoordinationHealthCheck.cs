using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coordination.Client.Hosting;

/// <summary>Reports healthy while the cluster answers linearizable reads, which takes a leader and a majority.</summary>
internal sealed class CoordinationHealthCheck(CoordinationClient client) : IHealthCheck
{
    /// <summary>Also identifies the check's registrations, which can have any name.</summary>
    public static readonly Func<IServiceProvider, IHealthCheck> Factory =
        static services => new CoordinationHealthCheck(services.GetRequiredService<CoordinationClient>());

    /// <summary>The key to read. It does not have to exist.</summary>
    private static readonly Key Probed = "health";

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // A probe of Kubernetes does not wait for the retries that bridge an outage.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(client.AttemptTimeout);
        try
        {
            await client.KeyValues.GetAsync(Probed, new ReadOptions { KeysOnly = true }, limit.Token).ConfigureAwait(false);
            return HealthCheckResult.Healthy("The cluster answers.");
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return HealthCheckResult.Healthy("The cluster answers; the user may not read the key of this check.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new HealthCheckResult(
                context.Registration.FailureStatus, $"No server could serve within {client.AttemptTimeout.TotalSeconds} s.");
        }
        catch (CoordinationException failure)
        {
            // Without the exception, since ASP.NET Core would log its stack trace with each probe during an outage.
            return new HealthCheckResult(context.Registration.FailureStatus, failure.Message);
        }
    }
}
