using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>
/// Wins the elections of an <see cref="ElectionName"/> for the <see cref="Supervisor"/>. With two, it waits in the full one, so that it
/// shares order, priorities and tokens with the clients. Its leader then also wins the literal one, which excludes earlier releases and
/// <c>etcdctl elect</c>. All processes use this order, so they cannot deadlock. One caller.
/// </summary>
internal sealed class ProgramCampaign(CoordinationNamespace store, ElectionName name, ElectionOptions options, string proposal, RunLog log)
{
    private readonly Election _full = new(store, name.Full, options);

    public async Task<ProgramLeadership> RunAsync(CancellationToken cancellationToken)
    {
        if (name.Literal is null)
        {
            return await WinAsync(_full, cancellationToken);
        }

        var literal = new Election(store, name.Literal, options);
        if (!await IsPermittedAsync(literal, cancellationToken))
        {
            log.Write($"this user may not write {literal.Prefix}, so it does not exclude a coordctl before 0.4.0 that leads there");
            return await WinAsync(_full, cancellationToken);
        }

        if (!await IsPermittedAsync(_full, cancellationToken))
        {
            log.Write($"this user may not write {_full.Prefix}, so it does not exclude leaders there; grant 'campaign {name.Literal}'");
            return await WinAsync(literal, cancellationToken);
        }

        while (true)
        {
            if (await TryWinBothAsync(literal, cancellationToken) is { } leadership)
            {
                return leadership;
            }
        }
    }

    private async Task<ProgramLeadership> WinAsync(Election election, CancellationToken cancellationToken)
    {
        _ = election.WarnOfNamesakeAsync(log, cancellationToken);
        return new(await election.CampaignAsync(proposal, cancellationToken));
    }

    /// <summary>Servers check the permissions for all operations of a transaction, also for one that changes nothing.</summary>
    private async Task<bool> IsPermittedAsync(Election election, CancellationToken cancellationToken)
    {
        var key = election.KeyOf(LeaseId.None);
        try
        {
            await store.KeyValues.When(Condition.Missing(key)).Then(Operation.Delete(key)).CommitAsync(cancellationToken);
            return true;
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return false;
        }
    }

    /// <summary>Returns null if the campaign must begin again.</summary>
    private async Task<ProgramLeadership?> TryWinBothAsync(Election literal, CancellationToken cancellationToken)
    {
        var session = await store.Leases.OpenSessionAsync(options.TimeToLive, cancellationToken);
        ProgramLeadership? held = null;
        var hasWon = false;
        try
        {
            var first = await _full.CampaignWithSessionAsync(session, proposal, cancellationToken);
            held = new(first);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, first.HandoverToken);
            var isApart = await IsInOtherPartitionAsync(literal, first, limit.Token);
            if (!isApart && await IsOvertakenAsync(literal, first, revision: 0, limit.Token))
            {
                return null;
            }

            // Each partition has its own revisions and transactions. Scripts there need the token and the key that they have always had.
            var second = await literal.CampaignWithSessionAsync(session, proposal, limit.Token);
            held = isApart ? new(second, first) : new(first, second);
            hasWon = isApart || !await IsOvertakenAsync(literal, first, second.FencingToken.Value, limit.Token);
            return hasWon ? held : null;
        }
        catch (Exception end) when (end is LockLostException or CompactedException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
        finally
        {
            if (!hasWon && held is not null)
            {
                await held.DisposeAsync();
            }
        }
    }

    private async Task<bool> IsInOtherPartitionAsync(Election literal, Leadership first, CancellationToken cancellationToken)
    {
        try
        {
            await store.KeyValues.When(first.LeaderCondition).Then(Operation.Get(literal.Prefix)).CommitAsync(cancellationToken);
            return false;
        }
        catch (RequestRefusedException refusal) when (refusal.Message.Contains("cannot span partitions", StringComparison.Ordinal))
        {
            return true;
        }
    }

    /// <summary>
    /// Returns whether a candidate with a greater token is ahead in the literal election, so that this process needs a new token. The check
    /// before the entry lets all waiting processes see that candidate. The check at the entry's revision finds those that came later.
    /// </summary>
    private async Task<bool> IsOvertakenAsync(Election literal, Leadership first, long revision, CancellationToken cancellationToken)
    {
        var read = new RangeOptions { Read = WaiterKeys.Leased with { Revision = revision } };
        var found = await store.KeyValues.GetRangeAsync(KeyRange.Prefix(literal.Prefix), read, cancellationToken);
        return literal.Order(found.KeyValues)
            .Exists(key => key.CreateRevision > first.FencingToken.Value && key.CreateRevision != revision);
    }
}
