using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Keeps YARP's routes and clusters up to date while the host runs. It starts before the host listens, and delays the start until the
/// routes are known, for a limited time.
/// </summary>
internal sealed partial class DiscoveryService(
    RegistryFollowers following,
    PlanApplier applier,
    StatePersistence state,
    AppliedConfig applied,
    RegistryNames names,
    IOptions<CoordinationProxyOptions> options,
    TimeProvider time,
    ILogger<DiscoveryService> logger) : BackgroundService
{
    /// <summary>The longest wait for the store if the state file has routes.</summary>
    private static readonly TimeSpan StoreWaitMax = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await base.StartAsync(cancellationToken);
        try
        {
            await applied.Complete.WaitAsync(options.Value.StartupWait, time, cancellationToken);
            await WaitForStoreAsync(cancellationToken);
        }
        catch (TimeoutException)
        {
            if (applied.First.IsCompleted)
            {
                Log.StartsWithPart(logger, options.Value.StartupWait);
            }
            else
            {
                Log.StartsWithout(logger, options.Value.StartupWait);
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await applier.RestoreAsync();
        await Task.WhenAll(following.RunAsync(stoppingToken), applier.RunAsync(stoppingToken), state.RunAsync(stoppingToken));
    }

    /// <summary>The state file can lack a new access rule, so it is used only if the store fails or does not respond soon.</summary>
    private async Task WaitForStoreAsync(CancellationToken cancellationToken)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(options.Value.StartupWait < StoreWaitMax ? options.Value.StartupWait : StoreWaitMax);
        await applied.Changed.WaitUntilAsync(() => IsCurrent(applied.Plan.Snapshot), late.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Other sites do not count, because a proxy must start without the link to them.</summary>
    private bool IsCurrent(RegistrySnapshot snapshot)
    {
        var name = options.Value.ConfigurationName;
        return snapshot.Registries.Values.All(one => one.IsLive || one.Failure is not null || names.IsSite(one.Name))
            && (name.Length == 0 || snapshot.IsDocumentDenied || snapshot.Registries[RegistryNames.First].Failure is not null
                || snapshot.Protection.Get(RegistryNames.First, name).Publication is not null);
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7030, Level = LogLevel.Warning,
            Message = "the registry has not responded within {Wait}; requests get 503 until it does")]
        public static partial void StartsWithout(ILogger logger, TimeSpan wait);

        [LoggerMessage(
            EventId = 7031, Level = LogLevel.Warning,
            Message = "some registries have not responded within {Wait}; requests for unknown services get 503 until they do")]
        public static partial void StartsWithPart(ILogger logger, TimeSpan wait);
    }
}
