using Coordination.Client;
using Coordination.Formats;
using Coordination.Recipes;

namespace Coordination.Api.Recipes;

/// <summary>Reads the split of a service once. Like the <see cref="SplitFollower"/>, it ignores what its user may not read.</summary>
internal static class SplitReader
{
    /// <summary>Returns all instances of a service of the default registry with their <see cref="ServiceInstance.SplitWeight"/>.</summary>
    public static async Task<List<ServiceInstance>> WeighAsync(CoordinationNamespace store, string service, List<ServiceInstance> instances)
    {
        var prefix = RolloutKeys.Default.Prefix;
        var rollouts = await TryReadAsync(store.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix))).ConfigureAwait(false);
        var document = await TryReadAsync(NamedConfiguration.FollowAsync(store, "proxy", CancellationToken.None).FirstAsync().AsTask())
            .ConfigureAwait(false);
        var splits = ServiceSplits.None.With(
            (document?.Version is { } version ? DocumentSplits.Find(version.Content.Bytes) : null) ?? [],
            RolloutSplit.FindAll(prefix, rollouts?.KeyValues ?? []));
        return splits.Find(service) is { } split ? [.. split.Weigh(instances)] : instances;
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
