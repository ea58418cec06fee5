using System.Globalization;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Watches the membership for a silo. It loads each new version immediately, and deletes the key with which other silos ask whether
/// its process still runs.
/// </summary>
internal sealed partial class MembershipWatch(ProviderStore store, SiloAddress self, IClusterMembershipService membership, ILogger logger)
{
    /// <summary>Gets the pause after which an interrupted watch is started again.</summary>
    public static TimeSpan RetryDelay { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Loads the versions until it is cancelled. Never throws.</summary>
    public Task LoadVersionsAsync(CancellationToken stopping) =>
        FollowAsync(MembershipSnapshot.VersionKey(store.Prefix), version => RefreshAsync(version, stopping), stopping);

    /// <summary>Answers the questions until it is cancelled. Never throws.</summary>
    public Task AnswerQuestionsAsync(CancellationToken stopping) => FollowAsync(
        MembershipSnapshot.QuestionKey(store.Prefix, self),
        question => store.KeyValues.DeleteAsync(question.Key, cancellationToken: stopping), stopping);

    private Task RefreshAsync(KeyValue version, CancellationToken stopping) =>
        membership.Refresh(new MembershipVersion(long.Parse(version.Value.ToString(), CultureInfo.InvariantCulture)), stopping).AsTask();

    /// <summary>A failure means that the store is away. Orleans' own probes and periodic reads do not depend on this watch.</summary>
    private Task FollowAsync(Key key, Func<KeyValue, Task> handle, CancellationToken stopping) =>
        new Backoff(RetryDelay, TimeProvider.System)
            .RunAsync(token => WatchAsync(key, handle, token), failure => LogInterrupted(logger, failure.Message), stopping);

    /// <summary>Handles the present value of a key, and each later one.</summary>
    private async Task WatchAsync(Key key, Func<KeyValue, Task> handle, CancellationToken stopping)
    {
        var now = await store.KeyValues.GetAsync(key, cancellationToken: stopping).ConfigureAwait(false);
        await (now.KeyValue is { } present ? handle(present) : Task.CompletedTask).ConfigureAwait(false);
        var options = new WatchOptions { StartRevision = now.Revision + 1, IsUrgent = true };
        var batches = store.Client.Watches.WatchAsync(key, options, stopping);
        await foreach (var batch in batches.ConfigureAwait(false))
        {
            await (batch.Events is [.., { Kind: WatchEventKind.Put } put] ? handle(put.KeyValue) : Task.CompletedTask)
                .ConfigureAwait(false);
        }
    }

    [LoggerMessage(EventId = 43, Level = LogLevel.Debug, Message = "the watch of the membership was interrupted ({Reason})")]
    private static partial void LogInterrupted(ILogger logger, string reason);
}
