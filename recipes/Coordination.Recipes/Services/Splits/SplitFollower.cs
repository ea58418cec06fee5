using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Follows the rollouts of a registry and the splits in the document <c>proxy</c>, for members and applications.
/// A user without permission for one of them works without it. Runs on the thread pool; any thread can read.
/// </summary>
internal sealed partial class SplitFollower(CoordinationNamespace store, string registryPrefix, TimeProvider time, ILogger logger)
{
    private const string Document = "proxy";

    /// <summary>The time between two attempts without permission. Each attempt is an entry in the server's audit log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(5);

    /// <summary>Limits the delay of the instances if the splits are in a partition that does not respond.</summary>
    private static readonly TimeSpan FirstReadMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly ChangeSignal _changed = new();
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ServiceSplits _current = ServiceSplits.None;
    private List<RolloutSplit>? _rollouts;
    private List<(string Service, IReadOnlyList<SplitShare> Shares)>? _document;

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
        RepeatAsync("the rollouts", FollowRolloutsAsync, () => _rollouts ??= [], cancellationToken),
        RepeatAsync($"the splits of the document '{Document}'", FollowSplitsAsync, () => _document ??= [], cancellationToken));

    /// <summary>Waits for the first read and passes it to a copy, so that a new process knows of a rollback.</summary>
    public async Task LoadAsync(RegistryCopy copy, CancellationToken cancellationToken)
    {
        await _loaded.Task.WaitAsync(FirstReadMax, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        _loaded.TrySetResult();
        copy.UpdateSplits(_ => _current);
    }

    /// <summary>Passes each change to a copy, until it is cancelled.</summary>
    public async Task UpdateAsync(RegistryCopy copy, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = _changed.Next;
            copy.UpdateSplits(_ => _current);
            await next.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private Task RepeatAsync(string what, Func<Action, CancellationToken, Task> follow, Action skip, CancellationToken cancellationToken)
    {
        var loop = new RetryLoop($"follow {what}", advice: "", logger, time);
        var isLogged = false;
        return loop.RunAsync(
            async token =>
            {
                try
                {
                    await follow(loop.Reset, token).ConfigureAwait(false);
                }
                catch (Exception refusal) when (refusal is RequestRefusedException or ObjectDisposedException)
                {
                    Update(skip);
                    if (!isLogged && refusal is RequestRefusedException)
                    {
                        isLogged = true;
                        Log.Refused(logger, what, refusal.Message);
                    }

                    await Task.Delay(Backoff.Spread(RefusedPause), time, token).ConfigureAwait(false);
                }
            },
            cancellationToken);
    }

    private async Task FollowRolloutsAsync(Action answered, CancellationToken cancellationToken)
    {
        var prefix = new RolloutKeys(registryPrefix).Prefix;
        await foreach (var change in PrefixFeed.FollowAsync(store, prefix, cancellationToken).ConfigureAwait(false))
        {
            answered();
            var rollouts = RolloutSplit.FindAll(prefix, change.Keys.KeyValues);
            Update(() => _rollouts = rollouts);
        }
    }

    /// <summary>A user who may not read the document follows the copy that the proxies write.</summary>
    private async Task FollowSplitsAsync(Action answered, CancellationToken cancellationToken)
    {
        try
        {
            await FollowDocumentAsync(answered, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            var prefix = DocumentSplits.PrefixOf(registryPrefix);
            await foreach (var change in PrefixFeed.FollowAsync(store, prefix, cancellationToken).ConfigureAwait(false))
            {
                answered();
                var splits = change.Keys.Find(prefix + Document) is { } copy ? DocumentSplits.Find(copy.Value.Bytes) : [];
                Update(() => _document = splits ?? _document ?? []);
            }
        }
    }

    private async Task FollowDocumentAsync(Action answered, CancellationToken cancellationToken)
    {
        await foreach (var found in NamedConfiguration.FollowAsync(store, Document, cancellationToken).ConfigureAwait(false))
        {
            answered();
            var splits = DocumentSplits.Find(found);
            Update(() => _document = splits ?? _document ?? []);
        }
    }

    private void Update(Action change)
    {
        lock (_lock)
        {
            change();
            _current = _current.With(_document ?? [], _rollouts ?? []);
            if (_document is not null && _rollouts is not null)
            {
                _loaded.TrySetResult();
            }
        }

        _changed.Raise();
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7683, Level = LogLevel.Information,
            Message = "cannot read {What}, so they are ignored; docs/operations/rollouts.md lists the permissions. {Reason}")]
        public static partial void Refused(ILogger logger, string what, string reason);
    }
}
