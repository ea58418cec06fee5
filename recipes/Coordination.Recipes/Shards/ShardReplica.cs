namespace Coordination.Recipes;

/// <summary>
/// One process of a sharded service, for the life of one session. It follows the keys of the service, and starts and stops claims as the
/// <see cref="ShardPlan"/> says. <see cref="ShardedService"/> calls <see cref="RunAsync"/> once, and only that loop changes the claims.
/// </summary>
internal sealed class ShardReplica(ShardWorker worker, CoordinationNamespace store, LeaseSession session, ShardedServiceSettings settings)
{
    private readonly Dictionary<int, ShardClaim> _claims = [];
    private readonly ChangeSignal _changed = new();
    private volatile CacheSnapshot? _keys;

    /// <summary>The number of active replicas in the last log entry.</summary>
    private int _logged = -1;

    /// <summary>Runs until it is stopped, or the session or the replica's key is lost. Ends only when all work has ended.</summary>
    /// <param name="joined">Called when the replica is in the store.</param>
    /// <param name="stopping">Stops the replica.</param>
    public async Task RunAsync(Action joined, CancellationToken stopping)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stopping, session.LostToken);
        var cancelling = OwnedWork.CancelBeforeLossAsync(() => session.Remaining, settings.StopMargin, end);
        var following = Task.CompletedTask;
        try
        {
            await WriteAsync(new ReplicaDocument(settings.Shards), end.Token).ConfigureAwait(false);
            following = FollowAsync(joined, end.Token);
            for (var changed = _changed.Next; TryApply(); changed = _changed.Next)
            {
                var first = await Task.WhenAny([changed, following, .. _claims.Values.Select(static claim => claim.Running)])
                    .WaitAsync(end.Token).ConfigureAwait(false);
                await first.ConfigureAwait(false);
                end.Token.ThrowIfCancellationRequested();
            }

            ShardLog.Lost(worker.Logger, worker.Name, "its key was deleted");
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested && !stopping.IsCancellationRequested)
        {
            // The work stops before the lease ends, so the resignations would look like a deployment.
            session.Reason = RevocationReason.Expired;
            ShardLog.Lost(worker.Logger, worker.Name, "its lease was revoked, or not renewed in time");
        }
        finally
        {
            await StopClaimsAsync().ConfigureAwait(false);
            await end.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(cancelling, following).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WriteAsync(ReplicaDocument replica, CancellationToken cancellationToken) => await store.KeyValues.When()
        .Then(Operation.Put(worker.Keys.ReplicaOf(session.Id), ShardKeys.Write(replica), new PutOptions { Lease = session.Id }))
        .CommitUntilAnsweredAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Keeps only the newest keys, so that a burst of changes needs few plans.</summary>
    private async Task FollowAsync(Action joined, CancellationToken cancellationToken)
    {
        await foreach (var change in PrefixFeed.FollowAsync(store, worker.Keys.Prefix, cancellationToken).ConfigureAwait(false))
        {
            if (_keys is null)
            {
                joined();
            }

            _keys = change.Keys;
            _changed.Raise();
        }
    }

    /// <summary>Returns false if the replica's key no longer exists.</summary>
    private bool TryApply()
    {
        if (_keys is not { } keys)
        {
            return true;
        }

        if (keys.Find(worker.Keys.ReplicaOf(session.Id)) is null)
        {
            return false;
        }

        var plan = new ShardPlan(worker.Keys.Read(keys.KeyValues));
        var isActive = plan.Shards == settings.Shards && plan.Active.Contains(session.Id);
        Report(isActive ? plan.Active.Count : 0);
        var wanted = isActive ? plan.ShardsOf(session.Id) : [];
        foreach (var (shard, claim) in _claims)
        {
            if (claim.Running.IsCompleted)
            {
                _claims.Remove(shard);
            }
            else if (!wanted.Contains(shard))
            {
                claim.Stop();
            }
        }

        // A claim that is still stopping keeps its place here, so the work of a shard never runs twice in one process.
        foreach (var shard in wanted.Where(shard => !_claims.ContainsKey(shard)))
        {
            _claims[shard] = new ShardClaim(token => worker.RunAsync(session, shard, token));
        }

        return true;
    }

    private void Report(int replicas)
    {
        if (replicas == _logged)
        {
            return;
        }

        _logged = replicas;
        if (replicas == 0)
        {
            ShardLog.Waits(worker.Logger, worker.Name, settings.Shards);
        }
        else
        {
            ShardLog.Shares(worker.Logger, worker.Name, settings.Shards, replicas);
        }
    }

    private Task StopClaimsAsync()
    {
        foreach (var claim in _claims.Values)
        {
            claim.Stop();
        }

        _ = AnnounceStopAsync();
        return Task.WhenAll(_claims.Values.Select(static claim => claim.Running));
    }

    /// <summary>Lets the other replicas take each shard when its work ends, and not only after the slowest one.</summary>
    private async Task AnnounceStopAsync() => await WriteAsync(new ReplicaDocument(settings.Shards, Stopping: true), session.LostToken)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
