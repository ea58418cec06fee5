using System.Collections.Immutable;

namespace Coordination.Recipes;

/// <summary>
/// Applies the items of one feed to a copy, together with their <see cref="RegistryState.Unconfirmed"/> leases. A renewal causes no event,
/// so it polls while there are such leases. A cluster that was never restored gets no request. Thread-safe.
/// </summary>
internal sealed class LeaseConfirmation(RegistryCopy copy, CoordinationNamespace store, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _writing = new(1);
    private readonly SemaphoreSlim _found = new(0);

    public async Task ApplyAsync(PrefixChange change, bool isFirst, CancellationToken cancellationToken)
    {
        var unconfirmed = change.IsReadAfterRestore ? await FindAsync(LeasesOf(change.Keys), cancellationToken).ConfigureAwait(false)
            : isFirst ? []
            : null;
        await WriteAsync(() => copy.Apply(change, isFirst, unconfirmed), cancellationToken).ConfigureAwait(false);
        if (unconfirmed is { IsEmpty: false })
        {
            _found.Release();
        }
    }

    /// <summary>Applies renewals until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _found.WaitAsync(cancellationToken).ConfigureAwait(false);
            var backoff = new Backoff(FirstPause, LongestPause, time);
            while (!copy.Current.Unconfirmed.IsEmpty)
            {
                await backoff.WaitAsync(cancellationToken).ConfigureAwait(false);
                await PollAsync(copy.Current, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _writing.Dispose();
        _found.Dispose();
    }

    private static IEnumerable<LeaseId> LeasesOf(CacheSnapshot? keys) =>
        keys?.KeyValues.Select(static key => key.Lease).Where(static lease => lease != LeaseId.None).Distinct() ?? [];

    private async Task PollAsync(RegistryState asked, CancellationToken cancellationToken)
    {
        // An expired lease stays unconfirmed until the deletion of its keys has arrived.
        var rest = await FindAsync(LeasesOf(asked.Keys).Where(asked.Unconfirmed.Contains), cancellationToken).ConfigureAwait(false);
        await WriteAsync(Confirm, cancellationToken).ConfigureAwait(false);

        void Confirm()
        {
            // If the keys were read again in the meantime, the response can be from before another restore.
            if (copy.Current is { Keys: { } keys } now && now.Unconfirmed == asked.Unconfirmed && asked.Keys is not null
                && rest.Count < now.Unconfirmed.Count)
            {
                copy.Apply(new PrefixChange(keys, []), isFirst: false, rest);
            }
        }
    }

    private async Task<ImmutableHashSet<LeaseId>> FindAsync(IEnumerable<LeaseId> leases, CancellationToken cancellationToken) =>
    [
        .. await Retry.UntilAnsweredAsync(stop => store.Leases.FindUnconfirmedAsync(leases, stop), cancellationToken).ConfigureAwait(false),
    ];

    private async Task WriteAsync(Action write, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            write();
        }
        finally
        {
            _writing.Release();
        }
    }
}
