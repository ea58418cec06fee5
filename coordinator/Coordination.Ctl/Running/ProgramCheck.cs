using System.Net;
using System.Runtime.Versioning;
using Coordination.Discovery;
using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>
/// Repeats the health check of a program after its first success. The syntax is that of server-side checks. Not thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ProgramCheck : HealthCheck
{
    private readonly CheckDefinition _definition;
    private readonly Prober _prober;
    private HealthReport _report = new(InstanceHealth.Passing);
    private int _contradictions;

    public ProgramCheck(RunSettings settings, ServiceInstance instance)
    {
        var definition = _definition = settings.Check!;
        _prober = new Prober(
            ProbeConnector.CreateClient(NetworkProbe.CreateTlsOptions(definition.VerifiesCertificate)), Dns.GetHostAddressesAsync);
        Server = new UriBuilder(definition.Scheme, definition.Address ?? instance.Address, definition.Port ?? instance.Port).Uri;
        Interval = definition.Interval;

        // The probe has its own timeout, so that a silent program counts as one failure.
        Timeout = DurationLimits.TimerMax;
    }

    public Uri Server { get; }

    /// <summary>Gets the action that runs when the check becomes critical, or passes again.</summary>
    public Action<HealthReport>? Changed { get; init; }

    /// <summary>Returns the health, which changes after the configured number of failures or successes in a row.</summary>
    public override async Task<HealthReport> CheckAsync(CancellationToken cancellationToken)
    {
        var result = await ProbeAsync(cancellationToken);
        var isFailed = result.Health == InstanceHealth.Critical;
        var isChange = isFailed != (_report.Health == InstanceHealth.Critical);
        if (!isChange || ++_contradictions >= (isFailed ? _definition.Failures : _definition.Successes))
        {
            (_report, _contradictions) = (result, 0);
            if (isChange)
            {
                Changed?.Invoke(result);
            }
        }

        return _report;
    }

    /// <summary>Probes the program once.</summary>
    public async Task<HealthReport> ProbeAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_definition.Timeout);
        ProbeResult result;
        try
        {
            result = await _prober.RunAsync(_definition.Probe, Server, limit.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException || Prober.IsFailure(failure))
        {
            cancellationToken.ThrowIfCancellationRequested();
            result = limit.IsCancellationRequested ? ProbeResult.TimedOut(_definition.Timeout) : ProbeResult.Failed(failure);
        }

        return new HealthReport(result.Health ?? InstanceHealth.Critical, result.Health == InstanceHealth.Passing ? null : result.Text);
    }
}
