using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Follows all registries independently, so that an unavailable one does not affect the rest, and passes their changes to the view. Also
/// follows the configuration document and the rollouts of the first registry.
/// </summary>
internal sealed partial class RegistryFollowers(
    RegistrySet registries, RegistryView view, RolloutFollower rollouts, IOptions<CoordinationProxyOptions> options, TimeProvider time,
    ILogger<RegistryFollowers> logger)
{
    private readonly LogThrottle _throttle = new(logger, time);

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(registries.All.SelectMany(registry => Follow(registry, cancellationToken)));

    private IEnumerable<Task> Follow(ServedRegistry registry, CancellationToken cancellationToken)
    {
        var follower = new RegistryFollower(view.CopyOf(registry.Name), registry.Root, time, logger)
        {
            StaleKeep = registries.Names.IsSite(registry.Name) ? options.Value.StaleKeep : null,
        };
        if (registry.Name == RegistryNames.First)
        {
            yield return rollouts.RunAsync(registry, follower, cancellationToken);
        }

        DefaultDocumentFollower? other = null;
        if (registry.Prefix == ServiceRegistry.PrefixDefault
            && (registry.Name != RegistryNames.First || options.Value.ConfigurationName != ProxyDocument.NameDefault))
        {
            other = new DefaultDocumentFollower(registry, view, time);
            yield return follower.RepeatAsync($"the access rules of {registry.Label}", other.RunAsync, cancellationToken);
        }

        yield return follower.RunAsync(cancellationToken);
        yield return new RetryLoop($"apply the changes of {registry.Label}", advice: "", logger, time)
            .RunAsync(token => UpdateViewAsync(registry, other, token), cancellationToken);
        if (registry.Name == RegistryNames.First && options.Value.ConfigurationName is { Length: > 0 } name)
        {
            var document = new DocumentFollower(registry.Root, name, view, follower, logger);
            yield return follower.RepeatAsync("the configuration document", document.RunAsync, cancellationToken);
            yield return new RetryLoop("store the list of protected services", advice: "", logger, time)
                .RunAsync(new MarkWriter(registry, name, view, time).RunAsync, cancellationToken);
        }
    }

    private async Task UpdateViewAsync(ServedRegistry registry, DefaultDocumentFollower? other, CancellationToken cancellationToken)
    {
        await foreach (var update in view.CopyOf(registry.Name).UpdatesAsync(cancellationToken))
        {
            if (other is not null && update.State.IsLive)
            {
                // Instances must not get routes before it is known which of them are protected.
                await other.WaitAsync(cancellationToken);
            }

            foreach (var service in view.Update(update).Where(_ => _throttle.Allows()))
            {
                Log.Ignored(logger, service);
            }

            if (update is { IsReload: true, State: { Keys: { } keys } state })
            {
                var count = state.Services.Values.Sum(static instances => instances.Count);
                Log.Following(logger, registry.Label, count, keys.Revision);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7011, Level = LogLevel.Information,
            Message = "following {Instances} instances of {Registry} from revision {Revision}")]
        public static partial void Following(ILogger logger, string registry, int instances, long revision);

        [LoggerMessage(
            EventId = 7013, Level = LogLevel.Warning, Message = "ignored {Service}: its name is that of a service in another registry")]
        public static partial void Ignored(ILogger logger, string service);
    }
}
