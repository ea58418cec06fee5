using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// The copy of a registry that the proxy, DNS, lists, health checks, Consul's API and .NET's service discovery read
/// (docs/reference/discovery.md). A <see cref="RegistryFollower"/> writes it. It stays as it is while the store is away. If the store loses
/// data, the earlier instances are kept for a time together with the current ones. A change costs work only for its service. Thread-safe.
/// </summary>
/// <param name="name">The name of the registry, which becomes the suffix of its services; empty for the first or only one.</param>
/// <param name="prefix">The prefix of the registry's keys.</param>
/// <param name="keep">How long lost instances are kept.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Receives a warning for each invalid registration.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer and no handle, and its tokens outlive it.")]
internal sealed class RegistryCopy(string name, Key prefix, TimeSpan keep, TimeProvider time, ILogger logger)
{
    /// <summary>The keep time of readers that do not probe lost instances. These register again after a third of their TTL.</summary>
    public static readonly TimeSpan KeepDefault = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly InstanceReader _reader = new(prefix, logger) { ChecksAddresses = true };
    private readonly Key _drainedKey = prefix.Append(SiteSet.DrainedKey);
    private volatile Link _last = new(RegistryUpdate.Reload(new RegistryState(name)));
    private volatile CancellationTokenSource _dataLoss = new();

    public Key Prefix => prefix;

    public RegistryState Current => _last.Update.State;

    /// <summary>Gets a token that is cancelled when the store loses data. Then everything must be read again.</summary>
    public CancellationToken DataLossToken => _dataLoss.Token;

    /// <summary>Gets a value that indicates whether data that the store has lost is kept now.</summary>
    public bool IsKeeping => Current.KeepsUntil > time.GetUtcNow();

    /// <summary>Streams the current state as a reload, and then each change. A slow reader gets several changes as one.</summary>
    public async IAsyncEnumerable<RegistryUpdate> UpdatesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var link = _last;
        yield return RegistryUpdate.Reload(link.Update.State);
        while (true)
        {
            List<RegistryUpdate> updates = [];
            do
            {
                link = await link.Next.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
                updates.Add(link.Update);
            }
            while (link.Next.Task.IsCompleted);

            yield return RegistryUpdate.Merge(updates);
        }
    }

    /// <summary>Begins with what an earlier process knew, unless the store has responded.</summary>
    /// <param name="instances">The instances, with the suffix in the names of their services.</param>
    /// <param name="store">The identity of the store at that time, which reveals a data loss in the meantime.</param>
    /// <param name="keepsUntil">The end of the keep time that had begun.</param>
    /// <param name="isDrained">Whether the site was drained.</param>
    /// <param name="staleSince">For another site, since when its instances count as stale.</param>
    /// <param name="kept">The instances that the store had lost; null if any can be among them.</param>
    public void Restore(
        IEnumerable<ServiceInstance> instances, StoreIdentity? store, DateTimeOffset? keepsUntil, bool isDrained = false,
        DateTimeOffset? staleSince = null, ImmutableHashSet<(string Service, string Id)>? kept = null)
    {
        // Earlier releases also saved invalid instances.
        var valid = instances.Where(static one => HostAddress.Find(one.Address) is not null && one.Port is >= 0 and <= ushort.MaxValue);
        var restored = new RegistryState(name) { IsRestored = true, Store = store, KeepsUntil = keepsUntil }
            .With([.. valid.Select(static instance => (instance.Service, instance.Id, (ServiceInstance?)instance))]);
        restored = restored with { Kept = kept ?? [], IsLossUnread = keepsUntil is not null && kept is null };
        Publish(state => state.IsLive
            ? null
            : RegistryUpdate.Reload(restored with { IsDrained = isDrained, StaleSince = staleSince, Splits = state.Splits }));
    }

    /// <summary>Replaces the splits with the result of a function. Their services count as changed.</summary>
    public void UpdateSplits(Func<ServiceSplits, ServiceSplits> change) => Publish(state =>
    {
        var splits = change(state.Splits);
        return splits == state.Splits ? null : new RegistryUpdate(
            state with { Splits = splits }, [.. state.Services.Keys.Where(one => splits.Find(one) != state.Splits.Find(one))], []);
    });

    /// <summary>Applies an item of the registry's <see cref="PrefixFeed"/>. The first item replaces all earlier instances.</summary>
    /// <param name="change">The item.</param>
    /// <param name="isFirst">Whether it is the first one.</param>
    /// <param name="unconfirmed">The new <see cref="RegistryState.Unconfirmed"/>; null if they are unchanged.</param>
    public void Apply(PrefixChange change, bool isFirst, ImmutableHashSet<LeaseId>? unconfirmed = null)
    {
        unconfirmed ??= Current.Unconfirmed;
        change = UnconfirmedInstances.AddAffectedKeys(OperatorDrain.AddAffectedKeys(change), Current.Unconfirmed, unconfirmed);
        List<(string Service, string Id, ServiceInstance? Instance)> instances = [];
        Dictionary<Key, UnreadableInstance> unreadable = [];
        foreach (var (key, _, after) in change.Changes)
        {
            if (InstanceDocument.FindName(prefix, key) is var (own, id))
            {
                var service = RegistryState.Qualify(own, name);
                var (instance, problem) = after is null ? default : _reader.Read(after);
                instance = OperatorDrain.Apply(instance, key, change.Keys);
                instances.Add((service, id, instance is null ? null : instance with { Service = service }));
                if (problem is not null)
                {
                    unreadable[key] = problem with { Service = service };
                }
            }
        }

        Key[] keys = [.. change.Changes.Select(static key => key.Key)];
        Publish(before =>
        {
            var state = UnconfirmedInstances.Apply(before, isFirst ? Forget(before) : before, instances, unconfirmed);
            var registered = instances.Select(static one => one.Instance).OfType<ServiceInstance>();
            var reused = ReusedAddresses.FindKept(before, state, registered.Where(one => !unconfirmed.Contains(one.Lease)));
            state = (reused.Count == 0 ? state : Without(state, reused).State) with
            {
                Unreadable = state.Unreadable.RemoveRange(keys).SetItems(unreadable),
                Keys = change.Keys,
                Store = state.Store?.Revision < change.Revision ? state.Store with { Revision = change.Revision } : state.Store,
                IsLive = true,
                Failure = null,
                IsDrained = change.Keys.Find(_drainedKey) is not null,
                StaleSince = null,
            };
            return isFirst
                ? RegistryUpdate.Reload(state)
                : new(state, [.. instances.Select(static one => one.Service), .. reused.Select(static one => one.Service)], keys);
        });
    }

    /// <summary>Updates the identity of the store. Returns true if it shows that the store has lost data.</summary>
    /// <param name="store">The new identity.</param>
    /// <param name="known">The identity before the store was asked. The watch can have raised it since, which is no sign of a loss.</param>
    public bool UpdateStore(StoreIdentity store, StoreIdentity? known)
    {
        // Of several concurrent checks, only the first one reports the loss.
        if (known is not null && IsBehind(store, known) && Lose(store, state => state.Store is { } last && !IsBehind(last, known)))
        {
            return true;
        }

        Publish(state => state.Store is { } last && ((last == store && last.Term == store.Term) || IsBehind(store, last))
            ? null
            : new(state with { Store = store }, [], []));
        return false;
    }

    /// <summary>Records that the watch has found that the store lost data.</summary>
    public void RecordDataLoss() => Lose(store: null, static _ => true);

    /// <summary>Records why the registry is not followed. The instances stay.</summary>
    public void RecordFailure(Exception failure) => Publish(state => new(state with { Keys = null, Failure = failure }, [], []));

    /// <summary>Records that the registry of another site does not respond. Returns false if that is known already.</summary>
    public bool MarkStale() =>
        Publish(state => state.StaleSince is null ? new(state with { StaleSince = time.GetUtcNow() }, [], []) : null);

    /// <summary>Removes all instances, unless the registry has responded after it became stale at that time.</summary>
    public bool DropStale(DateTimeOffset since) => Publish(state => state.StaleSince == since
        ? RegistryUpdate.Reload(state with { Services = RegistryState.NoServices, Kept = [], Keys = null })
        : null);

    /// <summary>Removes instances, if they are still kept ones.</summary>
    public void Drop(IReadOnlyCollection<(string Service, string Id)> instances) =>
        Publish(state => Without(state, instances.Where(state.Kept.Contains)));

    /// <summary>Removes all kept instances, unless another data loss has moved the end of the keep time.</summary>
    public void EndKeeping(DateTimeOffset end) =>
        Publish(state => state.KeepsUntil == end ? Without(state with { KeepsUntil = null }, state.Kept) : null);

    /// <summary>Returns whether a store lacks data that was known before.</summary>
    private static bool IsBehind(StoreIdentity store, StoreIdentity known) =>
        store.ClusterId != known.ClusterId || store.Revision < known.Revision || RevisionLeap.IsRestoreBetween(known.Term, store.Term);

    private static RegistryUpdate Without(RegistryState state, IEnumerable<(string Service, string Id)> instances)
    {
        List<(string Service, string, ServiceInstance?)> removals =
            [.. instances.Select(static instance => (instance.Service, instance.Id, (ServiceInstance?)null))];
        return new RegistryUpdate(state.With(removals), [.. removals.Select(static removal => removal.Service)], []);
    }

    /// <summary>
    /// Returns the state to which a complete read is applied. Only instances that the store has lost stay. One that has registered since
    /// can have stopped while nobody was reading.
    /// </summary>
    private RegistryState Forget(RegistryState state)
    {
        var isKeeping = IsKeeping;
        var known = state.Services.Values.SelectMany(static service => service.Values)
            .ToLookup(one => isKeeping && (state.IsLossUnread || state.Kept.Contains((one.Service, one.Id))));

        // The store has lost the elections, too.
        var deposed = known[true].Where(static one => one.LeaderToken is not null)
            .Select(static one => (one.Service, one.Id, (ServiceInstance?)(one with { LeaderToken = null })));
        var gone = known[false].Select(static one => (one.Service, one.Id, (ServiceInstance?)null));
        return state with
        {
            Services = isKeeping ? state.With([.. deposed, .. gone]).Services : RegistryState.NoServices,
            Kept = [.. known[true].Select(static one => (one.Service, one.Id))],
            IsLossUnread = false,
            Unreadable = state.Unreadable.Clear(),
        };
    }

    private bool Lose(StoreIdentity? store, Func<RegistryState, bool> isNews)
    {
        var end = keep > TimeSpan.Zero ? time.GetUtcNow() + keep : (DateTimeOffset?)null;
        var isLost = Publish(state => isNews(state)
            ? new(state with { Store = store, KeepsUntil = end, IsLossUnread = true, Keys = null, Tokens = NewestTokens.None }, [], [])
            : null);
        if (isLost)
        {
            Interlocked.Exchange(ref _dataLoss, new CancellationTokenSource()).Cancel();
        }

        return isLost;
    }

    /// <summary>Publishes what a pure function returns for the current state. Returns false if that is null.</summary>
    private bool Publish(Func<RegistryState, RegistryUpdate?> change)
    {
        lock (_lock)
        {
            if (change(Current) is not { } update)
            {
                return false;
            }

            var (before, next) = (_last, new Link(update));
            _last = next;
            before.Next.SetResult(next);
            return true;
        }
    }

    /// <summary>An element of the list of updates. Only readers that have not passed it keep it in memory.</summary>
    private sealed record Link(RegistryUpdate Update)
    {
        public TaskCompletionSource<Link> Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
