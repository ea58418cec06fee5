namespace Coordination.Recipes;

/// <summary>
/// A health check that the process of an instance runs periodically. The registration runs it, one call at a time, and publishes the
/// result. Use each object for only one registration.
/// </summary>
public abstract class HealthCheck
{
    /// <summary>Gets the interval between two checks, from 1 millisecond to 49 days.</summary>
    /// <value>The default is 10 seconds.</value>
    public TimeSpan Interval
    {
        get;
        init => field = DurationLimits.Check(value, DurationLimits.TimerMin, DurationLimits.TimerMax, nameof(Interval));
    } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the timeout of one check, from 1 millisecond to 49 days. A check that times out is critical.</summary>
    /// <value>The default is 5 seconds.</value>
    public TimeSpan Timeout
    {
        get;
        init => field = DurationLimits.Check(value, DurationLimits.TimerMin, DurationLimits.TimerMax, nameof(Timeout));
    } = TimeSpan.FromSeconds(5);

    /// <summary>Runs the check once. An exception counts as critical.</summary>
    /// <param name="cancellationToken">Cancelled after the timeout, and when the registration ends.</param>
    public abstract Task<HealthReport> CheckAsync(CancellationToken cancellationToken);

    /// <summary>Runs the check once, and turns timeouts and exceptions into a result.</summary>
    internal async Task<HealthReport> ReportAsync(TimeProvider time, ClientScope scope, CancellationToken stop)
    {
        using var timer = new CancellationTokenSource(Timeout, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timer.Token);
        try
        {
            return await scope.RunAsync(CheckAsync, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new HealthReport(InstanceHealth.Critical, "No response in time.");
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            return new HealthReport(InstanceHealth.Critical, failure.Message);
        }
    }

    private protected static async Task<HealthReport> ProbeAsync(Probe probe, Uri server, CancellationToken cancellationToken)
    {
        ProbeResult result;
        try
        {
            result = await Prober.Default.RunAsync(probe, server, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (Prober.IsFailure(failure))
        {
            result = ProbeResult.Failed(failure);
        }

        return new HealthReport(result.Health ?? InstanceHealth.Critical, result.Text);
    }
}
