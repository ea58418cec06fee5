using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.DataProtection;

/// <summary>
/// Restores the key ring after the store has lost its data. Otherwise a new instance would create another ring, and could not read existing
/// cookies. Keys that were deleted on purpose are not restored.
/// </summary>
internal sealed partial class KeyRingKeeper(CoordinationNamespace store, string prefix, ILogger<KeyRingKeeper> logger) : BackgroundService
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    public IReadOnlyCollection<KeyValue> Known { get; private set; } = [];

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => new Backoff(PauseMin, PauseMax, TimeProvider.System)
        .RunAsync(FollowAsync, failure => LogFailed(logger, prefix, failure.Message), stoppingToken);

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        // An empty store can reject the user for a while, which ends the watch.
        var isFirst = true;
        await foreach (var change in PrefixFeed.FollowAsync(store, prefix, cancellationToken).ConfigureAwait(false))
        {
            KeyValue[] lost = isFirst || change.HasLostData ? [.. Known.Where(key => change.Keys.Find(key.Key) is null)] : [];
            foreach (var key in lost)
            {
                await store.KeyValues.When(Condition.Missing(key.Key)).Then(Operation.Put(key.Key, key.Value))
                    .CommitAsync(cancellationToken).ConfigureAwait(false);
                LogWritten(logger, key.Key);
            }

            (Known, isFirst) = ([.. change.Keys.KeyValues, .. lost], false);
        }
    }

    [LoggerMessage(EventId = 7411, Level = LogLevel.Warning, Message = "The store had lost {Key} of Data Protection. It is written again.")]
    private static partial void LogWritten(ILogger logger, Key key);

    [LoggerMessage(EventId = 7412, Level = LogLevel.Warning, Message = "Cannot follow the key ring {Prefix}; retrying. {Reason}")]
    private static partial void LogFailed(ILogger logger, string prefix, string reason);
}
