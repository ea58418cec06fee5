using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Wins the elections of an <see cref="ElectionName"/>, for leader services and <c>coordctl run</c>. With two, it waits in the full one, so
/// that it shares order, priorities and tokens with the clients. Its leader then also wins the earlier one, which excludes earlier
/// releases. All processes use this order, so they cannot deadlock. One caller.
/// </summary>
internal sealed partial class NamedCampaign(CoordinationNamespace store, ElectionName name, ElectionOptions options, ILogger logger)
{
    public Election Full { get; } = new(store, name.Full, options);

    /// <inheritdoc cref="Election.CampaignAsync"/>
    public async Task<Leadership> RunAsync(Value proposal, CancellationToken cancellationToken)
    {
        if (name.Earlier is null)
        {
            return await Full.CampaignAsync(proposal, cancellationToken).ConfigureAwait(false);
        }

        var earlier = new Election(store, name.Earlier, options);
        if (!await IsPermittedAsync(earlier, cancellationToken).ConfigureAwait(false))
        {
            LogEarlierIsDenied(logger, earlier.Prefix);
            return await Full.CampaignAsync(proposal, cancellationToken).ConfigureAwait(false);
        }

        if (!await IsPermittedAsync(Full, cancellationToken).ConfigureAwait(false))
        {
            LogFullIsDenied(logger, Full.Prefix, name.Full[ShortNames.Elections.Length..]);
            return await earlier.CampaignAsync(proposal, cancellationToken).ConfigureAwait(false);
        }

        while (true)
        {
            if (await TryWinBothAsync(earlier, proposal, cancellationToken).ConfigureAwait(false) is { } leadership)
            {
                return leadership;
            }
        }
    }

    /// <summary>Servers check the permissions for all operations of a transaction, also for one that changes nothing.</summary>
    private async Task<bool> IsPermittedAsync(Election election, CancellationToken cancellationToken)
    {
        var key = election.KeyOf(LeaseId.None);
        try
        {
            await store.KeyValues.When(Condition.Missing(key)).Then(Operation.Delete(key)).CommitAsync(cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return false;
        }
    }

    /// <summary>Returns null if the campaign must begin again.</summary>
    private async Task<Leadership?> TryWinBothAsync(Election earlier, Value proposal, CancellationToken cancellationToken)
    {
        var session = await store.Leases.OpenSessionAsync(options.TimeToLive, cancellationToken).ConfigureAwait(false);
        Leadership? held = null;
        var hasWon = false;
        try
        {
            var first = held = await Full.CampaignWithSessionAsync(session, proposal, cancellationToken).ConfigureAwait(false);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, first.HandoverToken);
            var isApart = await IsInOtherPartitionAsync(earlier, first, limit.Token).ConfigureAwait(false);
            if (!isApart && await IsOvertakenAsync(earlier, first, revision: 0, limit.Token).ConfigureAwait(false))
            {
                return null;
            }

            // Each partition has its own revisions and transactions. Programs there need the token and the key that they have always had.
            var second = await earlier.CampaignWithSessionAsync(session, proposal, limit.Token).ConfigureAwait(false);
            held = isApart ? second.Include(first) : first.Include(second);
            hasWon = isApart || !await IsOvertakenAsync(earlier, first, second.FencingToken.Value, limit.Token).ConfigureAwait(false);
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
                await held.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task<bool> IsInOtherPartitionAsync(Election earlier, Leadership first, CancellationToken cancellationToken)
    {
        try
        {
            await store.KeyValues.When(first.LeaderCondition).Then(Operation.Get(earlier.Prefix)).CommitAsync(cancellationToken)
                .ConfigureAwait(false);
            return false;
        }
        catch (RequestRefusedException refusal) when (refusal.Message.Contains("cannot span partitions", StringComparison.Ordinal))
        {
            return true;
        }
    }

    /// <summary>
    /// Returns whether a candidate with a greater token is ahead in the earlier election, so that this process needs a new token. The check
    /// before the entry lets all waiting processes see that candidate. The check at the entry's revision finds those that came later.
    /// </summary>
    private async Task<bool> IsOvertakenAsync(Election earlier, Leadership first, long revision, CancellationToken cancellationToken)
    {
        var read = new RangeOptions { Read = WaiterKeys.Leased with { Revision = revision } };
        var found = await store.KeyValues.GetRangeAsync(KeyRange.Prefix(earlier.Prefix), read, cancellationToken).ConfigureAwait(false);
        return earlier.Order(found.KeyValues)
            .Exists(key => key.CreateRevision > first.FencingToken.Value && key.CreateRevision != revision);
    }

    [LoggerMessage(
        7663, LogLevel.Warning, "This user may not write {Prefix}, so it does not exclude a release before 0.4.0 that leads there.")]
    private static partial void LogEarlierIsDenied(ILogger logger, Key prefix);

    [LoggerMessage(
        7664, LogLevel.Warning, "This user may not write {Prefix}, so it does not exclude leaders there. Grant it 'campaign {Name}'.")]
    private static partial void LogFullIsDenied(ILogger logger, Key prefix, string name);
}
