using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>Follows the rollouts of the first registry, and updates the view and the counters. One loop writes; any thread reads.</summary>
internal sealed partial class RolloutFollower(RegistryView view, RolloutCounters counters, ILogger<RolloutFollower> logger)
{
    private volatile IReadOnlyList<StoredRollout> _current = [];

    public IReadOnlyList<StoredRollout> Current => _current;

    /// <summary>Gets the signal that <see cref="Current"/> has changed.</summary>
    public ChangeSignal Changed { get; } = new();

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(ServedRegistry registry, RegistryFollower follower, CancellationToken cancellationToken)
    {
        view.ExpectRollouts();
        var keys = new RolloutKeys(registry.Prefix);
        return follower.RepeatAsync($"the rollouts below {keys.Prefix}", FollowAsync, cancellationToken);

        async Task FollowAsync(Action answered, CancellationToken token)
        {
            try
            {
                await follower.CheckStoreAsync(token);
                await foreach (var change in PrefixFeed.FollowAsync(registry.Root, keys.Prefix, token))
                {
                    answered();
                    if (change.Changes.Any(static key => key.After is null))
                    {
                        // Throws if the store has lost data, so that the view keeps the splits.
                        await follower.CheckStoreAsync(token);
                    }

                    Show(keys, change);
                }
            }
            catch (RequestRefusedException)
            {
                // A proxy without this permission must still start.
                view.ExpectRollouts(isExpected: false);
                throw;
            }
        }
    }

    private void Show(RolloutKeys keys, PrefixChange change)
    {
        List<StoredRollout> rollouts = [];
        foreach (var key in change.Keys.KeyValues)
        {
            var service = key.Key.ToString()[keys.Prefix.Length..];
            if (Rollout.Find(key.Value.Bytes.Span) is { } rollout)
            {
                rollouts.Add(new StoredRollout(service, key, keys.CountsOf(service), rollout));
            }
            else if (change.Changes.Any(changed => changed.Key == key.Key))
            {
                Log.Unreadable(logger, key.Key);
            }
        }

        view.SetRollouts(rollouts.Select(static stored => RolloutSplit.Find(stored.Service, stored.Rollout)).OfType<RolloutSplit>());
        counters.Update(rollouts);
        _current = rollouts;
        Changed.Raise();
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7680, Level = LogLevel.Warning,
            Message = "ignored the rollout in {Key}, because it cannot be read; remove it with 'coordctl rollout SERVICE --clear'")]
        public static partial void Unreadable(ILogger logger, Key key);
    }
}
