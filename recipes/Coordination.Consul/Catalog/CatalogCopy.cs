using System.Collections.Immutable;
using System.Text;

namespace Coordination.Consul;

/// <summary>
/// The registry as the routes read it. It has no instances that the store has lost: clients register again when their ids are unknown.
/// Thread-safe.
/// </summary>
internal sealed class CatalogCopy(CoordinationClient client, RegistryCopy registry)
{
    private volatile KnownSplits _splits = new(ServiceSplits.None, ImmutableDictionary<ushort, long>.Empty);

    public RangeQueries<CatalogContent> Copy { get; } = new(client, registry.Prefix);

    public Registrar Registrar { get; } = new(registry.Prefix.ToString());

    /// <summary>Follows the copy of the registry until it is cancelled.</summary>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var (state, _, changed, isReload) in registry.UpdatesAsync(cancellationToken))
            {
                UpdateSplits(state.Splits);
                var before = isReload ? null : Copy.Current;
                if (state.Keys is not { } keys)
                {
                    Copy.Clear();
                }
                else if (before is null || changed.Count > 0)
                {
                    var outdated = before is null ? keys.KeyValues.Select(static key => key.Key) : changed;
                    Copy.Update(keys, new CatalogContent(registry.Prefix, before, state, outdated), before is null ? null : changed);
                }
            }
        }
        finally
        {
            Copy.Clear();
        }
    }

    /// <summary>Runs a blocking query for all instances of services.</summary>
    public Task<Reply> QueryAllAsync(ConsulRequest request, Func<IEnumerable<Registration>, Reply> create) =>
        QueryNodesAsync(request, all => create(all.Where(static one => !one.IsOnlyNode)));

    /// <summary>Runs a blocking query for all instances, including the nodes without a service.</summary>
    public Task<Reply> QueryNodesAsync(ConsulRequest request, Func<IEnumerable<Registration>, Reply> create) =>
        Copy.QueryAsync(request, Copy.Range, content => create(content.GetRange(Copy.Range)));

    /// <summary>Runs a blocking query for the instances of a service. The name is case-insensitive.</summary>
    public Task<Reply> QueryServiceAsync(ConsulRequest request, string service, Func<IEnumerable<Registration>, Reply> create) =>
        QueryServiceAsync(request, service, (instances, index) => (index, () => create(instances)));

    /// <summary>Runs such a query for the instances with their effective weights. The function can change the index.</summary>
    public Task<Reply> QueryWeightedAsync(
        ConsulRequest request, string service, Func<IEnumerable<Registration>, long, (long Index, Func<Reply> Create)> read) =>
        QueryServiceAsync(request, service, (instances, index) =>
        {
            var (splits, changes) = _splits;
            return read(HealthEntries.Weigh(instances, splits.Find(service)), index + changes.GetValueOrDefault(SlotOf(service)));
        });

    /// <summary>Returns the instance with the id in a request's path. The caller has to check the permission.</summary>
    /// <exception cref="ConsulException">It does not exist.</exception>
    public async Task<Registration> GetServiceAsync(ConsulRequest request, string id) =>
        await FindAsync(request, content => content.FindService(id, request.Origin)) ?? throw UnknownService(id);

    /// <summary>Returns the instance that has a check. The caller has to check the permission.</summary>
    /// <exception cref="ConsulException">It does not exist.</exception>
    public async Task<Registration> GetByCheckAsync(ConsulRequest request, string id) =>
        await FindAsync(request, content => content.FindByCheck(id, request.Origin)) ?? throw UnknownCheck(id);

    /// <summary>Waits until the copy has a write, so that stale reads at this agent show it, too.</summary>
    public async Task<Reply> ConfirmAsync(ConsulRequest request, long revision)
    {
        await Copy.Changes.TryReachAsync(revision, request.Aborted);
        return Reply.Empty;
    }

    public static ConsulException UnknownService(string id) =>
        ConsulException.NotFound($"Unknown service ID \"{id}\". Ensure that the service ID is passed, not the service name.");

    /// <summary>Has the words of new and of old releases of Consul. Clients look for them before they register again.</summary>
    public static ConsulException UnknownCheck(string id) => ConsulException.NotFound(
        $"Unknown check ID \"{id}\". Ensure that the check ID is passed, not the check name. "
        + $"CheckID \"{id}\" does not have associated TTL");

    /// <summary>Counters are never removed, so services share a fixed number of them.</summary>
    private static ushort SlotOf(string service) => unchecked((ushort)service.GetHashCode(StringComparison.OrdinalIgnoreCase));

    private void UpdateSplits(ServiceSplits splits)
    {
        var (before, changes) = _splits;
        if (splits == before)
        {
            return;
        }

        string[] changed = [.. splits.FindChanged(before)];
        var counts = changed.Select(SlotOf).Select(slot => KeyValuePair.Create(slot, changes.GetValueOrDefault(slot) + 1));
        _splits = new(splits, changes.SetItems(counts));
        foreach (var service in changed)
        {
            Copy.Changes.Wake(registry.Prefix.Append($"{service}/"));
        }
    }

    private Task<Reply> QueryServiceAsync(
        ConsulRequest request, string service, Func<IEnumerable<Registration>, long, (long Index, Func<Reply> Create)> read)
    {
        var prefix = registry.Prefix.Append($"{service}/");
        return BlockingQuery.RunAsync(request, Copy.Changes, Concerns, async () =>
        {
            var range = KeyRange.Prefix(registry.Prefix.Append($"{Copy.Current?.GetSpelling(service) ?? service}/"));
            var (content, index) = await Copy.ReadAsync(request.Client, range, request.IsStale, request.Aborted);
            return read(content.GetRange(range).Where(static one => !one.IsOnlyNode), index);
        });

        bool Concerns(Key key) => key.StartsWith(prefix)
            || (key.Bytes.Length > prefix.Bytes.Length && Ascii.EqualsIgnoreCase(key.Bytes.Span[..prefix.Bytes.Length], prefix.Bytes.Span));
    }

    private async Task<Registration?> FindAsync(ConsulRequest request, Func<CatalogContent, Registration?> find)
    {
        if (Copy.Current is { } content && find(content) is { } known)
        {
            return known;
        }

        // The instance can have been registered at another agent a moment ago.
        await request.CheckUserAsync();
        return find(await Copy.ReadLatestAsync(request.Aborted));
    }

    /// <summary>The splits, and how often that of each service has changed. That number is added to the index of its queries.</summary>
    private sealed record KnownSplits(ServiceSplits Splits, ImmutableDictionary<ushort, long> Changes);
}
