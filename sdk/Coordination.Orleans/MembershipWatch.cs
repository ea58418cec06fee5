using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Watches the membership for a silo. It loads each new version immediately, and deletes the key with which other silos ask whether
/// its process still runs. It ends the silo if the store has lost the membership that the silo knows.
/// </summary>
internal sealed partial class MembershipWatch(
    ProviderStore store, SiloAddress self, IClusterMembershipService membership, IFatalErrorHandler fatal, ILogger logger)
{
    /// <summary>Whether the store has listed this silo. It stays false with a different clustering provider.</summary>
    private bool _wasListed;

    /// <summary>Gets the pause after which an interrupted watch is started again.</summary>
    public static TimeSpan RetryDelay { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Loads the versions until it is cancelled. Never throws.</summary>
    public Task LoadVersionsAsync(CancellationToken stopping) =>
        FollowAsync(MembershipSnapshot.VersionKey(store.Prefix), _ => RefreshAsync(stopping), stopping);

    /// <summary>Answers the questions until it is cancelled. Never throws.</summary>
    public Task AnswerQuestionsAsync(CancellationToken stopping) => FollowAsync(
        MembershipSnapshot.QuestionKey(store.Prefix, self),
        question => question is null ? Task.CompletedTask : store.KeyValues.DeleteAsync(question.Key, cancellationToken: stopping),
        stopping);

    /// <summary>Orleans ignores older versions. So after a restore, this silo and new ones would activate the same grains.</summary>
    private async Task RefreshAsync(CancellationToken stopping)
    {
        // The read is linearizable, so it has at least the version that was known before it.
        var known = membership.CurrentSnapshot.Version.Value;
        var stored = await store.ReadMembershipAsync(stopping).ConfigureAwait(false);
        if (stored.Version.Version >= known && stored.Entries.Any(entry => entry.Item1.SiloAddress.Equals(self)))
        {
            _wasListed = true;
            await membership.Refresh(new MembershipVersion(stored.Version.Version), stopping).ConfigureAwait(false);
        }
        else if (_wasListed && !stopping.IsCancellationRequested)
        {
            _wasListed = false;
            fatal.OnFatalException(
                this, $"The membership in {store.Prefix} was restored or deleted, so grains could be active twice. Restart this silo.");
        }
    }

    /// <summary>A failure means that the store is away. Orleans' own probes and periodic reads do not depend on this watch.</summary>
    private Task FollowAsync(Key key, Func<KeyValue?, Task> handle, CancellationToken stopping) =>
        new Backoff(RetryDelay, TimeProvider.System)
            .RunAsync(token => WatchAsync(key, handle, token), failure => LogInterrupted(logger, failure.Message), stopping);

    /// <summary>Handles the present value of a key, and each later one; null if the key is absent.</summary>
    private async Task WatchAsync(Key key, Func<KeyValue?, Task> handle, CancellationToken stopping)
    {
        var now = await store.KeyValues.GetAsync(key, cancellationToken: stopping).ConfigureAwait(false);
        await handle(now.KeyValue).ConfigureAwait(false);
        var options = new WatchOptions { StartRevision = now.Revision + 1, IsUrgent = true };
        var batches = store.Client.Watches.WatchAsync(key, options, stopping);
        await foreach (var batch in batches.ConfigureAwait(false))
        {
            if (batch.Events is [.., var last])
            {
                await handle(last.Kind == WatchEventKind.Put ? last.KeyValue : null).ConfigureAwait(false);
            }
        }
    }

    [LoggerMessage(EventId = 43, Level = LogLevel.Debug, Message = "the watch of the membership was interrupted ({Reason})")]
    private static partial void LogInterrupted(ILogger logger, string reason);
}
