using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Follows the reports of other proxies in each registry. While a registry is unavailable, its last reports stay. Old reports are harmless,
/// because proxies check reported instances themselves.
/// </summary>
internal sealed partial class ReportFollower(
    RegistrySet registries, RegistryView view, ReceivedReports reports, ProxyIdentity self, IOptions<CoordinationProxyOptions> options,
    ILogger<ReportFollower> logger) : BackgroundService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => options.Value.SharesObservations
        ? Task.WhenAll(registries.Writable.Select(registry => new Backoff(RetryPause, TimeProvider.System).RunAsync(
            token => FollowAsync(registry, token), failure => Log.CannotFollow(logger, registry.Label, failure.Message), stoppingToken)))
        : Task.CompletedTask;

    private async Task FollowAsync(ServedRegistry registry, CancellationToken cancellationToken)
    {
        // If the store loses data, the next attempt reads everything again.
        using var either = CancellationTokenSource.CreateLinkedTokenSource(view.DataLossToken(registry.Name), cancellationToken);
        await using var cache = await registry.Root.OpenCacheAsync(KeyRange.Prefix(registry.ObservedPrefix), either.Token);
        var seen = cache.Current;
        Show(registry, seen);
        await foreach (var update in cache.UpdatesAsync(seen, either.Token))
        {
            Show(registry, update.Snapshot);
        }
    }

    private void Show(ServedRegistry registry, CacheSnapshot snapshot) => reports.Reset(
        registry.Name,
        snapshot.KeyValues.Select(key => ReportDocument.FindKey(registry.ObservedPrefix, key.Key))
            .OfType<(string Service, string Id, string Proxy)>().Where(report => report.Proxy != self.Id));

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7070, Level = LogLevel.Debug, Message = "cannot read the health reports of other proxies in {Registry}: {Reason}")]
        public static partial void CannotFollow(ILogger logger, string registry, string reason);
    }
}
