using Coordination.Client;
using Coordination.Formats;
using Coordination.Recipes;

namespace Coordination.Api.Recipes;

/// <summary>Reads the split of a service once. Like the <see cref="SplitFollower"/>, it ignores what its user may not read.</summary>
internal static class SplitReader
{
    private const string Document = "proxy";

    /// <summary>Returns all instances of a service of the default registry with their <see cref="ServiceInstance.SplitWeight"/>.</summary>
    public static async Task<List<ServiceInstance>> WeighAsync(CoordinationNamespace store, string service, List<ServiceInstance> instances)
    {
        var prefix = RolloutKeys.Default.Prefix;
        var rollouts = await TryReadAsync(store.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix))).ConfigureAwait(false);
        var splits = ServiceSplits.None.With(
            await FindSplitsAsync(store).ConfigureAwait(false) ?? [], RolloutSplit.FindAll(prefix, rollouts?.KeyValues ?? []));
        return splits.Find(service) is { } split ? [.. split.Weigh(instances)] : instances;
    }

    /// <summary>An ordinary application may not read the document, and gets the copy that the proxies write.</summary>
    private static async Task<List<(string Service, IReadOnlyList<SplitShare> Shares)>?> FindSplitsAsync(CoordinationNamespace store)
    {
        var read = NamedConfiguration.FollowAsync(store, Document, CancellationToken.None).FirstAsync().AsTask();
        if (await TryReadAsync(read).ConfigureAwait(false) is { } document)
        {
            return DocumentSplits.Find(document);
        }

        var key = DocumentSplits.PrefixOf(ServiceRegistry.PrefixDefault) + Document;
        return await TryReadAsync(store.KeyValues.GetAsync(key)).ConfigureAwait(false) is { KeyValue: { } copy }
            ? DocumentSplits.Find(copy.Value.Bytes)
            : null;
    }

    private static async Task<T?> TryReadAsync<T>(Task<T> read)
        where T : class
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return null;
        }
    }
}
