using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Coordination.Recipes;

/// <summary>
/// One campaign with its own session, with support for priorities and handovers. The queue is still etcd's FIFO queue, so all clients agree
/// on the leader and epochs increase. A waiting candidate moves to the end of the queue when a preferred candidate is behind it. Clients
/// without this feature keep their positions. A background task watches the election until the session ends.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The sources have no timer and no handle, and their tokens outlive the campaign.")]
internal sealed class Candidacy(CoordinationNamespace store, Election election, LeaseSession session, int priority)
{
    private readonly CancellationTokenSource _handover = new();
    private readonly Key _handoverKey = election.Name.Append(SuccessionKeys.Handover);

    /// <summary>Cancelled to leave the current position in the queue.</summary>
    private volatile CancellationTokenSource _position = new();

    /// <summary>
    /// The create revision of the last key that this candidate deleted. The watch may not have reported the deletion yet.
    /// </summary>
    private long _leftRevision;

    public LeaseSession Session => session;

    /// <inheritdoc cref="Leadership.HandoverToken"/>
    public CancellationToken HandoverToken => _handover.Token;

    /// <summary>Cancels the <see cref="HandoverToken"/>.</summary>
    public void AskToResign() => store.Scope.Cancel(_handover);

    /// <summary>Waits until this candidate leads. Ends the session if that fails.</summary>
    /// <param name="acquire">Enters the queue and waits for its head. Leaves the queue when it is cancelled.</param>
    /// <param name="cancellationToken">Cancels the campaign.</param>
    /// <exception cref="LockLostException">The session was lost.</exception>
    public async Task<LockHandle> CampaignAsync(Func<CancellationToken, Task<LockHandle>> acquire, CancellationToken cancellationToken)
    {
        var waiting = WaitForHeadAsync(acquire);
        try
        {
            return await waiting.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            // Revokes the lease. That also deletes the candidate's key if an abandoned request creates it later.
            await session.DisposeAsync().ConfigureAwait(false);
            await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (waiting.IsCompletedSuccessfully)
            {
                await (await waiting.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
            }

            throw;
        }
    }

    private async Task<LockHandle> WaitForHeadAsync(Func<CancellationToken, Task<LockHandle>> acquire)
    {
        await PublishPriorityAsync().ConfigureAwait(false);
        _ = FollowAsync();
        while (true)
        {
            var position = _position = new CancellationTokenSource();
            try
            {
                return await acquire(position.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (position.IsCancellationRequested)
            {
                // Enter the queue again, behind the preferred candidate.
            }
        }
    }

    private async Task PublishPriorityAsync()
    {
        if (priority == 0)
        {
            return;
        }

        var key = election.Name.Append(SuccessionKeys.PriorityOf(session.Id.Value));
        var (text, options) = (priority.ToString(CultureInfo.InvariantCulture), new PutOptions { Lease = session.Id });
        try
        {
            await store.KeyValues.When().Then(Operation.Put(key, text, options)).CommitUntilAnsweredAsync(session.LostToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is LeaseNotFoundException or OperationCanceledException)
        {
            throw new LockLostException("The session was lost before the campaign began.");
        }
    }

    /// <summary>Follows priorities and handovers. Most elections have none, and then their queue is not watched.</summary>
    private Task FollowAsync() => IgnoreEndAsync(async () =>
    {
        var following = Task.CompletedTask;
        var stop = CancellationTokenSource.CreateLinkedTokenSource(session.LostToken);
        try
        {
            var prefix = election.Name.Append(SuccessionKeys.Prefix);
            await foreach (var (succession, _, _) in PrefixFeed.FollowAsync(store, prefix, session.LostToken).ConfigureAwait(false))
            {
                await EndFollowingAsync().ConfigureAwait(false);
                stop = CancellationTokenSource.CreateLinkedTokenSource(session.LostToken);
                var token = stop.Token;
                following = succession.Count == 0 ? Task.CompletedTask : IgnoreEndAsync(() => FollowQueueAsync(succession, token));
            }
        }
        finally
        {
            await EndFollowingAsync().ConfigureAwait(false);
        }

        async Task EndFollowingAsync()
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await following.ConfigureAwait(false);
            stop.Dispose();
        }
    });

    private async Task FollowQueueAsync(CacheSnapshot succession, CancellationToken cancellationToken)
    {
        var stored = succession.Find(_handoverKey);
        var handover = stored is null ? null : HandoverDocument.Find(stored.Value.Bytes.Span);
        await foreach (var change in PrefixFeed.FollowAsync(store, election.Prefix, cancellationToken).ConfigureAwait(false))
        {
            var queue = election.Order(change.Keys.KeyValues);
            var place = queue.FindIndex(candidate => candidate.Lease == session.Id);
            if (place < 0)
            {
                continue;
            }

            if (handover?.IsFor(session.Id.Value) == true && (place == 0 || handover.Accepted != true))
            {
                var accepted = (handover with { Accepted = true }).Write();
                var step = place == 0
                    ? Operation.Delete(_handoverKey)
                    : Operation.Put(_handoverKey, accepted, new PutOptions { KeepLease = true });
                var write = store.KeyValues.When(Condition.ModRevision(_handoverKey, Comparison.Equal, stored!.ModRevision)).Then(step);
                await write.CommitUntilAnsweredAsync(cancellationToken).ConfigureAwait(false);
            }
            else if (place == 0 && queue.Count > 1 && IsSuccessor(queue[1]))
            {
                AskToResign();
            }
            else if (place > 0 && queue[place].CreateRevision != _leftRevision
                && queue.Skip(place + 1).Any(other => RankOf(other) > RankOf(queue[place])))
            {
                _leftRevision = queue[place].CreateRevision;
                await _position.CancelAsync().ConfigureAwait(false);
            }
        }

        bool IsSuccessor(KeyValue candidate) => handover is { Accepted: true } && handover.IsFor(candidate.Lease.Value);

        long RankOf(KeyValue candidate) => IsSuccessor(candidate) ? long.MaxValue
            : succession.Find(election.Name.Append(SuccessionKeys.PriorityOf(candidate.Lease.Value))) is { } key
                ? SuccessionKeys.ReadPriority(key.Value.Bytes.Span)
                : 0;
    }

    private static async Task IgnoreEndAsync(Func<Task> follow)
    {
        try
        {
            await follow().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The campaign has ended, or the user has permission only for the queue. The candidate then keeps its position.
        }
    }
}
