using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Waits for the proxies while an instance drains. Each proxy adds a draining instance to its <see cref="DrainReport"/>, and removes it
/// once it is deregistered and has no pending requests. The instance must deregister between these steps, because proxies still use a
/// draining instance if it is the only one. Store failures end a wait without an exception.
/// </summary>
internal sealed partial class ProxyDrain(CoordinationNamespace store, string registryPrefix, string service, string id, TimeProvider time)
{
    private readonly string _prefix = DrainReport.PrefixOf(registryPrefix);
    private readonly string _instance = DrainReport.NameOf(service, id);
    private readonly ILogger _logger = store.LoggerFactory.CreateLogger<ServiceRegistration>();

    /// <summary>The proxies that had not reached the expected state when the last wait ended.</summary>
    private string[] _pending = [];

    /// <summary>Waits until all proxies list the instance. Returns false if there is nothing more to wait for.</summary>
    /// <remarks>A proxy that takes longer than its report lives is cut off, or cannot read the instance.</remarks>
    public async Task<bool> AwaitNoticeAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await WaitAsync(isListed: true, timeout < DrainReport.TimeToLive ? timeout : DrainReport.TimeToLive, cancellationToken)
            .ConfigureAwait(false) > 0;

    /// <summary>Waits until no proxy lists the instance.</summary>
    public async Task AwaitLastRequestAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        _pending = [];
        await WaitAsync(isListed: false, timeout, cancellationToken).ConfigureAwait(false);
        if (_pending.Length > 0)
        {
            Log.StillUsed(_logger, _instance, string.Join(", ", _pending));
        }
    }

    /// <summary>Returns the number of proxies that list the instance at the end of the wait.</summary>
    private async Task<int> WaitAsync(bool isListed, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var timer = new CancellationTokenSource(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timer.Token);
        var listing = 0;
        try
        {
            await foreach (var change in PrefixFeed.FollowAsync(store, _prefix, limit.Token).ConfigureAwait(false))
            {
                var proxies = change.Keys.KeyValues.ToLookup(
                    report => DrainReport.Lists(report.Value, _instance), report => report.Key.ToString()[_prefix.Length..]);
                listing = proxies[true].Count();
                _pending = [.. proxies[!isListed]];
                if (_pending.Length == 0)
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The time is up.
        }
        catch (CoordinationException failure)
        {
            Log.CannotRead(_logger, _instance, _prefix, failure.Message);
        }

        return listing;
    }

    private static partial class Log
    {
        [LoggerMessage(
            7420, LogLevel.Warning, "The drain timeout of {Instance} is over, but these proxies still have requests for it: {Proxies}.")]
        public static partial void StillUsed(ILogger logger, string instance, string proxies);

        [LoggerMessage(
            7421, LogLevel.Information,
            "{Instance} drains without waiting for proxies, because it cannot read the keys below {Prefix}. {Reason}")]
        public static partial void CannotRead(ILogger logger, string instance, string prefix, string reason);
    }
}
