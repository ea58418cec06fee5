using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Applications;

/// <summary>
/// Ends the registrations, locks and candidacies of grants that an application has lost. A key has no owner, so a lock that another user
/// may also hold is left to <see cref="OwnedLeases"/>, or to expire.
/// </summary>
/// <param name="Ended">The number of keys that it has removed.</param>
/// <param name="Shared">The number of keys that it has left.</param>
internal sealed record Eviction(int Ended, int Shared)
{
    /// <summary>Gets the number of the application's leases that were revoked before.</summary>
    public int Leases { get; init; }

    /// <summary>Call it when the application cannot write the keys again.</summary>
    /// <param name="client">The administrator's client.</param>
    /// <param name="accounts">The users and roles.</param>
    /// <param name="lost">The grants.</param>
    /// <param name="isOfAnother">Returns whether the instance of a grant can belong to another application.</param>
    /// <param name="evictedRole">A role that keeps its permissions, but cannot use them.</param>
    public static async Task<Eviction> RunAsync(
        CoordinationClient client, Accounts accounts, IReadOnlyList<Grant> lost, Func<Grant, KeyValue, bool> isOfAnother,
        string? evictedRole = null)
    {
        var (ended, shared) = (0, 0);
        var writable = lost.SelectMany(GrantKeys.Of).Where(static access => access.CanWrite).Select(static access => access.Range).ToList();
        var ofOthers = await ListWritableAsync(accounts, evictedRole);
        foreach (var grant in lost.Where(static grant => grant.Verb is "register" or "lock" or "campaign"))
        {
            var isService = grant.Verb == "register";
            foreach (var access in GrantKeys.Of(grant).Where(static access => access.CanWrite))
            {
                var pages = client.KeyValues.GetPagesAsync(access.Range, isService ? null : WaiterKeys.Leased);
                await foreach (var key in pages.SelectMany(static page => page.KeyValues).Where(key => isService || IsWaiter(key)))
                {
                    if (isService ? isOfAnother(grant, key) : ofOthers.Exists(range => range.Contains(key.Key)))
                    {
                        shared++;
                        continue;
                    }

                    await EndAsync(client, key, writable);
                    ended++;
                }
            }
        }

        return new Eviction(ended, shared);
    }

    public override string ToString() =>
        (Leases == 0 ? "" : $" Revoked leases: {Leases}.")
        + (Ended == 0 ? "" : $" Removed keys of instances, locks and elections: {Ended}.")
        + (Shared == 0 ? "" : $" Keys that other users may also hold: {Shared}. Those of the application expire with their leases.");

    /// <summary>A lock delay must outlast its holder.</summary>
    private static bool IsWaiter(KeyValue key) =>
        key.Lease != LeaseId.None && !key.Key.ToString().EndsWith(WaiterKeys.DelaySuffix, StringComparison.Ordinal);

    /// <summary>Revokes the lease, which its process notices, unless the lease also has keys of other grants or users.</summary>
    private static async Task EndAsync(CoordinationClient client, KeyValue key, List<KeyRange> writable)
    {
        if (key.Lease != LeaseId.None && await client.Leases.FindAsync(key.Lease) is { } lease
            && lease.Keys.All(other => writable.Exists(range => range.Contains(other))))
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

    /// <summary>Returns the keys that any user but the administrators may write.</summary>
    private static async Task<List<KeyRange>> ListWritableAsync(Accounts accounts, string? evictedRole)
    {
        HashSet<string> roles = [];
        foreach (var user in await accounts.ListUsersAsync())
        {
            roles.UnionWith(await accounts.FindRolesAsync(user) ?? []);
        }

        List<KeyRange> ranges = [];
        foreach (var role in roles.Where(role => role != "root" && role != evictedRole))
        {
            var permissions = await accounts.FindPermissionsAsync(role) ?? [];
            ranges.AddRange(permissions.Where(static access => access.CanWrite).Select(static access => access.Range));
        }

        return ranges;
    }
}
