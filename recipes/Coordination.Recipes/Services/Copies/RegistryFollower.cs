using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes;

/// <summary>
/// Keeps a <see cref="RegistryCopy"/> up to date with one watch. The store checks a permission only when a watch begins, and a watch
/// notices a data loss only when it reconnects. Therefore the follower of a whole registry also asks the store for its identity regularly.
/// After a failure or a data loss, it reads everything again. Runs on the thread pool.
/// </summary>
internal sealed partial class RegistryFollower(RegistryCopy copy, CoordinationNamespace store, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan StoreCheckInterval = TimeSpan.FromSeconds(2);

    /// <summary>Another site is stale if it does not respond for this time. An election in its cluster takes less.</summary>
    private static readonly TimeSpan SiteAnswerMax = TimeSpan.FromSeconds(5);

    /// <summary>Gets the only service to follow; null for all.</summary>
    public string? Service { get; init; }

    /// <summary>Gets a value that indicates whether only <see cref="RegistryState.IsDrained"/> is followed.</summary>
    public bool SkipsServices { get; init; }

    /// <summary>Gets how long the instances of another site stay while it does not respond; null if the registry is no such site.</summary>
    public TimeSpan? StaleKeep { get; init; }

    /// <summary>Gets what to do if the store refuses the user, for the log.</summary>
    public string Advice { get; init; } = string.Empty;

    /// <summary>Gets the function that creates the limit for the memory of the copy; null for that of the client.</summary>
    public Func<IFeedLimit>? Limits { get; init; }

    /// <summary>Gets the source of the copy's splits, which its owner runs; null if they are set in another way.</summary>
    public SplitFollower? Splits { get; init; }

    private string Label => Service is null ? $"the registry {copy.Current.Name}".TrimEnd() : $"the service {Service}";

    /// <summary>Returns the current state of a registry, without its splits, and does not follow it.</summary>
    public static async Task<RegistryState> ReadOnceAsync(CoordinationNamespace store, Key prefix, CancellationToken cancellationToken)
    {
        var once = new RegistryCopy(string.Empty, prefix, TimeSpan.Zero, TimeProvider.System, NullLogger.Instance);
        using var leases = new LeaseConfirmation(once, store, TimeProvider.System);
        await foreach (var change in PrefixFeed.FollowAsync(store, prefix, cancellationToken).ConfigureAwait(false))
        {
            await leases.ApplyAsync(change, isFirst: true, cancellationToken).ConfigureAwait(false);
            break;
        }

        return once.Current;
    }

    /// <summary>Follows the registry until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => StaleKeep is { } keep
        ? Task.WhenAll(RepeatAsync(Label, FollowAsync, cancellationToken), DropStaleAsync(keep, cancellationToken))
        : RepeatAsync(Label, FollowAsync, cancellationToken);

    /// <summary>Runs a follower of this store until it is cancelled, and restarts it when it fails or the store has lost data.</summary>
    /// <param name="what">What it follows, for the log.</param>
    /// <param name="follow">The follower. It calls the action when the store has responded.</param>
    /// <param name="cancellationToken">Stops the follower.</param>
    public Task RepeatAsync(string what, Func<Action, CancellationToken, Task> follow, CancellationToken cancellationToken)
    {
        var loop = new RetryLoop($"follow {what}", Advice, logger, time);
        return loop.RunAsync(
            async token =>
            {
                using var either = CancellationTokenSource.CreateLinkedTokenSource(copy.DataLossToken, token);
                try
                {
                    await follow(loop.Reset, either.Token).ConfigureAwait(false);
                }
                catch (OperationCanceledException) when (either.IsCancellationRequested)
                {
                    // The loop ends, or reads everything again.
                }
            },
            cancellationToken);
    }

    /// <summary>Reads the identity of the store. If it has lost data, all followers are cancelled, and restart.</summary>
    public async Task CheckStoreAsync(CancellationToken cancellationToken)
    {
        var known = copy.Current.Store;
        var identity = await store.KeyValues.IdentifyAsync(copy.Prefix, cancellationToken).ConfigureAwait(false);
        if (copy.UpdateStore(identity, known))
        {
            Log.LostData(logger, Label, identity.Revision);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task FollowAsync(Action answered, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var keeping = EndKeepingAsync(end.Token);
        using var leases = new LeaseConfirmation(copy, store, time);
        List<Task> parts = [leases.RunAsync(end.Token)];
        try
        {
            if (Service is null && !SkipsServices)
            {
                await CheckInTimeAsync(end.Token).ConfigureAwait(false);
                parts.Add(CheckStoreRegularlyAsync(end.Token));
            }

            if (Splits is not null)
            {
                parts.Add(Splits.UpdateAsync(copy, end.Token));
            }

            parts.Add(WatchAsync(leases, answered, end.Token));
            await Task.WhenAny(parts).Unwrap().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // Waits for the watch first, whose next change would hide the failure.
            await EndAsync().ConfigureAwait(false);
            if (failure is not UnavailableException)
            {
                copy.RecordFailure(failure);
            }

            MarkStale();
            throw;
        }
        finally
        {
            await EndAsync().ConfigureAwait(false);
        }

        async Task EndAsync()
        {
            await end.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll([keeping, .. parts]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WatchAsync(LeaseConfirmation leases, Action answered, CancellationToken cancellationToken)
    {
        var isFirst = true;
        var prefix = SkipsServices ? copy.Prefix.Append(SiteSet.DrainedKey)
            : Service is null ? copy.Prefix
            : copy.Prefix.Append($"{Service}/");
        var feed = PrefixFeed.FollowAsync(store, prefix, cancellationToken, limits: Limits);
        await foreach (var change in feed.ConfigureAwait(false))
        {
            if (change.HasLostData)
            {
                Log.LostData(logger, Label, change.Revision);
                copy.RecordDataLoss();
                return;
            }

            if (isFirst && Splits is not null)
            {
                await Splits.LoadAsync(copy, cancellationToken).ConfigureAwait(false);
            }

            await leases.ApplyAsync(change, isFirst, cancellationToken).ConfigureAwait(false);
            isFirst = false;
            answered();
        }
    }

    private async Task CheckStoreRegularlyAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(StoreCheckInterval, time, cancellationToken).ConfigureAwait(false);
            try
            {
                if (!await CheckInTimeAsync(cancellationToken).ConfigureAwait(false))
                {
                    // The watch of a stale site may hang. A new one reads everything again, which ends the staleness.
                    return;
                }
            }
            catch (CoordinationException failure) when (failure is not RequestRefusedException && StaleKeep is null)
            {
                // The store is away. The watch continues when it is back.
            }
        }
    }

    /// <summary>Returns false if another site has responded late. It waits for the end of the call, whose error names the cause.</summary>
    private async Task<bool> CheckInTimeAsync(CancellationToken cancellationToken)
    {
        var check = CheckStoreAsync(cancellationToken);
        try
        {
            var limit = StaleKeep is null ? Timeout.InfiniteTimeSpan : SiteAnswerMax;
            await check.WaitAsync(limit, time, CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            MarkStale();
            await check.ConfigureAwait(false);
            return false;
        }
    }

    private void MarkStale()
    {
        if (StaleKeep is { } keep && copy.MarkStale())
        {
            Log.Stale(logger, copy.Current.Name, keep);
        }
    }

    private async Task DropStaleAsync(TimeSpan keep, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var update in copy.UpdatesAsync(cancellationToken).ConfigureAwait(false))
            {
                if (update.State is { StaleSince: { } since, Services.IsEmpty: false })
                {
                    var rest = since + keep - time.GetUtcNow();
                    await Task.Delay(rest > TimeSpan.Zero ? rest : TimeSpan.Zero, time, cancellationToken).ConfigureAwait(false);
                    if (copy.DropStale(since))
                    {
                        Log.StaleDropped(logger, update.State.Name, keep);
                    }
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The follower stops.
        }
    }

    private async Task EndKeepingAsync(CancellationToken cancellationToken)
    {
        if (copy.Current.KeepsUntil is { } end)
        {
            var rest = end - time.GetUtcNow();
            await Task.Delay(rest > TimeSpan.Zero ? rest : TimeSpan.Zero, time, cancellationToken).ConfigureAwait(false);
            Log.KeepTimeEnded(logger, copy.Current.Kept.Count, Label);
            copy.EndKeeping(end);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7004, Level = LogLevel.Error,
            Message = "the store of {Registry} has come back without data that it had acknowledged, at revision {Revision}; the lost "
                + "instances are kept for a while")]
        public static partial void LostData(ILogger logger, string registry, long revision);

        [LoggerMessage(
            EventId = 7006, Level = LogLevel.Warning,
            Message = "removed {Instances} instances of {Registry} that the store had lost and that did not register again")]
        public static partial void KeepTimeEnded(ILogger logger, int instances, string registry);

        [LoggerMessage(
            EventId = 7800, Level = LogLevel.Warning,
            Message = "the site {Site} is stale; its instances are kept for {Keep}, for services without a usable instance elsewhere")]
        public static partial void Stale(ILogger logger, string site, TimeSpan keep);

        [LoggerMessage(
            EventId = 7801, Level = LogLevel.Warning,
            Message = "removed the instances of the site {Site}, which has been stale for {Keep}")]
        public static partial void StaleDropped(ILogger logger, string site, TimeSpan keep);
    }
}
