using Coordination.Silo.Serving;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Runtime;
using Orleans.Runtime.Services;

namespace Coordination.Orleans.Embedded;

/// <summary>
/// Stops the application if its silo cannot reach the store while other silos can. Such a silo passes Orleans' probes, so it would keep
/// getting grains that cannot read their states. If no silo reaches the store, all keep running. Thread-safe.
/// </summary>
internal sealed class CutOffDetector(IServiceProvider services)
{
    /// <summary>Five failed probes take at least 15 seconds, which is much longer than an election.</summary>
    private const int FailuresMax = 5;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    private volatile bool _hasAccess;
    private volatile Task _watching = Task.CompletedTask;

    /// <summary>Gets a value that indicates whether the store has responded to the latest probe. False after the probes end.</summary>
    public bool HasAccess => _hasAccess && !_watching.IsCompleted;

    /// <summary>Probes the store until the silo or the application stops.</summary>
    public void Start(CancellationToken siloStopped)
    {
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        _watching = Task.Run(() => WatchAsync(siloStopped, stopping), stopping);
    }

    private static async Task<bool> ProbeAsync(CoordinationClient client)
    {
        using var limit = new CancellationTokenSource(ProbeTimeout);
        try
        {
            await client.KeyValues.GetAsync(CoordinationProviderOptions.PrefixDefault, cancellationToken: limit.Token)
                .ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException)
        {
            // A refusal, for example for lack of memory, is a response.
            return failure is CoordinationException { Error: not (CoordinationError.Unavailable or CoordinationError.OutcomeUnknown) };
        }
    }

    private async Task WatchAsync(CancellationToken siloStopped, CancellationToken stopping)
    {
        var node = services.GetRequiredService<EmbeddedNode>();
        using var timer = new PeriodicTimer(ProbeInterval);
        using var onStop = siloStopped.Register(timer.Dispose);
        var failures = 0;
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false))
        {
            _hasAccess = await ProbeAsync(node.Client).ConfigureAwait(false);
            var reason = _hasAccess ? null : await FindReasonAsync(node).ConfigureAwait(false);
            failures = reason is null ? 0 : failures + 1;
            if (failures == FailuresMax)
            {
                node.Stop($"it cannot reach a majority of the members, {reason}");
                return;
            }
        }
    }

    /// <summary>Returns what shows that the outage concerns only this silo; null if nothing does.</summary>
    private async Task<string?> FindReasonAsync(EmbeddedNode node) =>
        await FindSiloWithAccessAsync().ConfigureAwait(false) is { } other
            ? $"but the silo {other} can. Check the firewall and the certificates"
            : node.SeedsHaveOtherCluster && node.Hosting is null
                ? "and the seeds now lead to another cluster, as after a restore. Start this process again"
                : null;

    private async Task<SiloAddress?> FindSiloWithAccessAsync()
    {
        var self = services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        var others = services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.Members.Values
            .Where(other => other.Status == SiloStatus.Active && !other.SiloAddress.Equals(self)).Select(static other => other.SiloAddress);
        var silos = new OtherSilos(services);
        return (await Task.WhenAll(others.Select(silos.AskAsync)).ConfigureAwait(false)).OfType<SiloAddress>().FirstOrDefault();
    }

    private sealed class OtherSilos(IServiceProvider services) : GrainServiceClient<IStoreAccessService>(services)
    {
        /// <summary>Returns the silo if it has access.</summary>
        public async Task<SiloAddress?> AskAsync(SiloAddress silo)
        {
            try
            {
                return await GetGrainService(silo).HasAccessAsync().WaitAsync(ProbeTimeout).ConfigureAwait(false) ? silo : null;
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // The silo is down or runs an earlier release, or a call filter of the application has thrown.
                return null;
            }
        }
    }
}
