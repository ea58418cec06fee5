using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes;

/// <summary>Reports the new registrations of all services to a caller that has no copy of the whole registry. It stores nothing.</summary>
internal sealed class ClaimWatch(CoordinationNamespace store, string prefix, Action<ServiceInstance> claimed, TimeProvider time)
{
    /// <summary>The largest registry that is watched. Every caller receives every change, so the load grows with its square.</summary>
    public const int KeysMax = 1_000;

    /// <summary>The time until a refused or too large registry is tried again.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    private readonly InstanceReader _reader = new(prefix, NullLogger.Instance);

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(ILogger logger, CancellationToken cancellationToken) =>
        new RetryLoop("follow the addresses of other services", advice: "", logger, time).RunAsync(
            async token =>
            {
                await FollowAsync(token).ConfigureAwait(false);
                await Task.Delay(Backoff.Spread(Pause), time, token).ConfigureAwait(false);
            },
            cancellationToken);

    /// <summary>Ends when the registry is too large, or if the user may read only some services.</summary>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            var range = KeyRange.Prefix(prefix);
            var (_, keys, _, revision) =
                await store.KeyValues.GetRangeAsync(range, new RangeOptions { CountOnly = true }, cancellationToken).ConfigureAwait(false);
            var options = new WatchOptions { StartRevision = revision + 1, WithPrevious = true };
            var batches = store.Watches.WatchRangeAsync(range, options, cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using (batches.ConfigureAwait(false))
            {
                while (keys <= KeysMax && await batches.MoveNextAsync().ConfigureAwait(false))
                {
                    foreach (var change in batches.Current.Events)
                    {
                        keys += change.Kind == WatchEventKind.Delete ? -1 : change.KeyValue.Version == 1 ? 1 : 0;
                        Report(change);
                    }
                }
            }
        }
        catch (Exception refusal) when (refusal is RequestRefusedException { Error: CoordinationError.PermissionDenied }
            or ObjectDisposedException)
        {
            // Failed connections still make an address suspect.
        }
    }

    /// <summary>A change of health or weight claims nothing.</summary>
    private void Report(WatchEvent change)
    {
        if (change.Kind == WatchEventKind.Put && _reader.Find(change.KeyValue) is { } instance
            && (_reader.Find(change.Previous) is not { } before || before.Lease != instance.Lease
                || HostPort.AllOf(instance).Except(HostPort.AllOf(before)).Any()))
        {
            claimed(instance);
        }
    }
}
