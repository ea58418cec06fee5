using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// The keys of one provider. Membership and directory belong to a cluster, states and reminders to a service, which survives its clusters.
/// Thread-safe.
/// </summary>
/// <param name="Client">The client.</param>
/// <param name="Prefix">The beginning of the provider's keys, with a slash at the end.</param>
internal sealed record ProviderStore(CoordinationClient Client, string Prefix)
{
    /// <summary>The name of the membership in <see cref="OfCluster"/>, which silos and clients share.</summary>
    public const string Membership = "membership";

    /// <summary>The name of the grain directory in <see cref="OfCluster"/>.</summary>
    public const string Directory = "directory";

    /// <summary>The name of the states in <see cref="OfService"/>.</summary>
    public const string States = "states";

    /// <summary>The number of attempts to commit a transaction whose response is lost.</summary>
    private const int AttemptsMax = 3;

    public KeyValueClient KeyValues => Client.KeyValues;

    public static ProviderStore OfCluster(IServiceProvider services, CoordinationProviderOptions options, string name)
    {
        var cluster = services.GetRequiredService<IOptions<ClusterOptions>>().Value;
        return Create(services, options, name,
            $"{EscapedName.Escape(cluster.ServiceId)}/clusters/{EscapedName.Escape(cluster.ClusterId)}/");
    }

    public static ProviderStore OfService(IServiceProvider services, CoordinationProviderOptions options, string name)
    {
        var cluster = services.GetRequiredService<IOptions<ClusterOptions>>().Value;
        return Create(services, options, name, $"{EscapedName.Escape(cluster.ServiceId)}/");
    }

    /// <summary>Returns whether a key belongs to the membership or the directory of any cluster whose providers have a prefix.</summary>
    public static bool IsClusterKey(Key key, string prefix) =>
        key.StartsWith(prefix) && key.ToString()[prefix.Length..].Split('/') is [_, "clusters", _, Membership or Directory, _, ..];

    /// <summary>Returns the error for a write whose repetition has failed. That failure alone would say that nothing was written.</summary>
    public static OutcomeUnknownException UnknownAfter(CoordinationException failure) =>
        new($"The response to a write was lost, and it may have been applied. Its repetition failed: {failure.Message}", failure);

    /// <summary>Returns the last part of a grain's keys.</summary>
    public static string NameOf(GrainId grain) => $"{EscapedName.Escape(grain.Type.AsSpan())}/{EscapedName.Escape(grain.Key.AsSpan())}";

    /// <summary>Reads the membership of the cluster at one revision.</summary>
    public async Task<MembershipSnapshot> ReadMembershipAsync(CancellationToken cancellationToken)
    {
        var found = await KeyValues.GetRangeAsync(KeyRange.Prefix(Prefix), cancellationToken: cancellationToken).ConfigureAwait(false);
        return new MembershipSnapshot(Prefix, found.KeyValues);
    }

    /// <summary>Writes keys in one transaction if each of them has its expected revision.</summary>
    /// <returns>The revision of the write; null if a key has another revision.</returns>
    /// <remarks>After a lost response, an equal value counts as this write. States need <see cref="StateTransactions"/> instead.</remarks>
    public async Task<long?> TryPutAsync(ConditionalPut[] puts, CancellationToken cancellationToken)
    {
        var first = puts[0];
        var (result, isRepeated) = await CommitAsync(CreateTransaction(puts).Else(Operation.Get(first.Key)), cancellationToken)
            .ConfigureAwait(false);
        if (result.Succeeded)
        {
            return result.Revision;
        }

        // The first attempt was applied if the key has the new value, and a revision that is not the expected one.
        return isRepeated && ((GetResult)result.Results[0]).KeyValue is { } found && found.Value == first.Value
            && found.ModRevision != first.Revision ? found.ModRevision : null;
    }

    /// <summary>Returns a transaction that applies all writes or none.</summary>
    public Transaction CreateTransaction(ConditionalPut[] puts)
    {
        List<Condition> conditions = new(puts.Length + 1);
        foreach (var put in puts)
        {
            conditions.Add(Condition.ModRevision(put.Key, Comparison.Equal, put.Revision));
            if (!put.Missing.IsEmpty)
            {
                conditions.Add(Condition.Missing(put.Missing));
            }
        }

        return KeyValues.When([.. conditions]).Then(Array.ConvertAll(
            puts, static put => Operation.Put(put.Key, put.Value, put.Lease == default ? null : new PutOptions { Lease = put.Lease })));
    }

    /// <summary>Deletes a key that must have a revision.</summary>
    /// <returns>False if the key has another revision or does not exist.</returns>
    public async Task<bool> TryDeleteAsync(Key key, long revision, CancellationToken cancellationToken)
    {
        var (result, isRepeated) = await CommitAsync(
            KeyValues.When(Condition.ModRevision(key, Comparison.Equal, revision), Condition.Exists(key))
                .Then(Operation.Delete(key)).Else(Operation.Get(key)),
            cancellationToken).ConfigureAwait(false);
        return result.Succeeded || (isRepeated && ((GetResult)result.Results[0]).KeyValue is null);
    }

    private static ProviderStore Create(IServiceProvider services, CoordinationProviderOptions options, string name, string path) =>
        new(options.GetClient(services, $"Orleans {name}"), $"{options.Prefix}{path}{name}/");

    /// <summary>
    /// Commits a transaction, and repeats it if its response is lost. Its conditions must not hold after it was applied.
    /// </summary>
    private static async Task<(TransactionResult Result, bool IsRepeated)> CommitAsync(
        Transaction transaction, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return (await transaction.CommitAsync(cancellationToken).ConfigureAwait(false), attempt > 1);
            }
            catch (OutcomeUnknownException) when (attempt < AttemptsMax)
            {
            }
            catch (CoordinationException failure) when (attempt > 1 && failure is not OutcomeUnknownException)
            {
                throw UnknownAfter(failure);
            }
        }
    }
}
