using Coordination.Client;

namespace Coordination.Ctl.Applications;

/// <summary>
/// Ends the registrations of grants that an application has lost. It does not release locks, because a paused holder and the
/// next holder could then run at the same time.
/// </summary>
/// <param name="Ended">The number of instances that it has removed.</param>
internal sealed record Eviction(int Ended)
{
    /// <summary>Gets the number of the application's leases that were revoked before.</summary>
    public int Leases { get; init; }

    /// <summary>Gets the leases that were left to expire, because they hold locks.</summary>
    public IReadOnlyList<LeaseId> Holding { get; init; } = [];

    /// <summary>Call it when the application cannot write the keys again.</summary>
    /// <param name="client">The administrator's client.</param>
    /// <param name="lost">The grants.</param>
    /// <param name="isOfAnother">Returns whether the instance of a grant can belong to another application.</param>
    public static async Task<Eviction> RunAsync(
        CoordinationClient client, IReadOnlyList<Grant> lost, Func<Grant, KeyValue, bool> isOfAnother)
    {
        var ended = 0;
        foreach (var grant in lost.Where(static grant => grant.Verb == "register"))
        {
            var instances = GrantKeys.Of(grant).Single(static access => access.CanWrite).Range;
            var keys = client.KeyValues.GetPagesAsync(instances).SelectMany(static page => page.KeyValues);
            await foreach (var key in keys.Where(key => !isOfAnother(grant, key)))
            {
                await EndAsync(client, key, instances);
                ended++;
            }
        }

        return new Eviction(ended);
    }

    public override string ToString() =>
        (Leases == 0 ? "" : $" Revoked leases: {Leases}.")
        + (Ended == 0 ? "" : $" Removed instances: {Ended}.")
        + (Holding is [var first, ..] ? $" Leases that keep their locks until they end: {Holding.Count}, such as {first}." : "");

    /// <summary>Revokes the lease, which its process notices, unless the lease also has other keys.</summary>
    private static async Task EndAsync(CoordinationClient client, KeyValue key, KeyRange instances)
    {
        if (key.Lease != LeaseId.None && await client.Leases.FindAsync(key.Lease) is { } lease && lease.Keys.All(instances.Contains))
        {
            try
            {
                await client.Leases.RevokeAsync(key.Lease);
            }
            catch (LeaseNotFoundException)
            {
                // It has just expired.
            }
        }

        // In other partitions than the first, a key outlives its lease for a moment.
        await client.KeyValues.When(Condition.CreateRevision(key.Key, Comparison.Equal, key.CreateRevision))
            .Then(Operation.Delete(key.Key)).CommitAsync();
    }
}
