using System.Collections.Concurrent;
using System.Text.Json;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Applications;

/// <summary>
/// Revokes the leases of an application. It keeps those that act as timers for other applications, because revoking them would end a lock
/// delay early, or deliver delayed messages early.
/// </summary>
internal static class OwnedLeases
{
    /// <summary>The revocations at a time. They share the log with the writes of other applications.</summary>
    private const int ParallelMax = 32;

    /// <summary>Revokes the leases, and those with locks only if forced. Call it when the application can grant no more.</summary>
    public static async Task<(int Revoked, LeaseId[] Holding)> RevokeAsync(
        CoordinationClient client, Application application, IReadOnlyList<long> leases, bool endsLocks)
    {
        var clocks = leases.Count == 0 ? [] : await ListClocksAsync(client, application);
        var (revoked, holding) = (0, new ConcurrentQueue<LeaseId>());
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax };
        await Parallel.ForEachAsync(leases.Except(clocks).Select(static id => new LeaseId(id)), options, async (id, token) =>
        {
            try
            {
                if (await client.Leases.FindAsync(id, token) is not { } lease || (lease.Keys is [var only] && IsDelay(only)))
                {
                    return;
                }

                if (!endsLocks && lease.Keys.Any(key => CanBeLock(key, id)))
                {
                    holding.Enqueue(id);
                }
                else
                {
                    await client.Leases.RevokeAsync(id, token);
                    Interlocked.Increment(ref revoked);
                }
            }
            catch (LeaseNotFoundException)
            {
                // It has just expired.
            }
        });
        return (revoked, [.. holding]);
    }

    /// <summary>Returns those of some leases that have a lock, a candidacy or a job of the grants.</summary>
    public static async Task<List<long>> ListHoldingAsync(CoordinationClient client, IReadOnlyList<Grant> grants, IEnumerable<long> leases)
    {
        HashSet<LeaseId> used = [];
        foreach (var access in grants.Where(static grant => grant.Verb is "lock" or "campaign" or "job").SelectMany(GrantKeys.Of))
        {
            await foreach (var page in client.KeyValues.GetPagesAsync(access.Range, WaiterKeys.Leased))
            {
                used.UnionWith(page.KeyValues.Select(static key => key.Lease));
            }
        }

        return [.. leases.Where(id => used.Contains(new LeaseId(id)))];
    }

    /// <summary>Outside of the recipes' folders, a lock of etcd's kind has the lease in its key.</summary>
    private static bool CanBeLock(Key key, LeaseId lease) =>
        key.StartsWith(ShortNames.Locks) || key.StartsWith(ShortNames.Elections) || key.StartsWith(JobRun.Prefix)
        || key.ToString().Contains($"/{lease}", StringComparison.Ordinal);

    private static bool IsDelay(Key key) => key.ToString().EndsWith(WaiterKeys.DelaySuffix, StringComparison.Ordinal);

    private static async Task<HashSet<long>> ListClocksAsync(CoordinationClient client, Application application)
    {
        HashSet<long> leases = [];
        var queues = application.Grants.Where(static grant => grant.Verb is "queue" or "write" && grant.Error is null);
        foreach (var access in queues.SelectMany(GrantKeys.Of))
        {
            var keys = client.KeyValues.GetPagesAsync(access.Range, new() { KeysOnly = true }).SelectMany(static page => page.KeyValues);
            await foreach (var key in keys.Where(static key => key.Key.ToString().EndsWith("/clock", StringComparison.Ordinal)))
            {
                try
                {
                    var clock = (await client.KeyValues.GetAsync(key.Key)).KeyValue;
                    leases.Add(clock is null ? 0 : RecipesJson.Reader.Read<QueueClockStart>(clock.Value.Bytes)?.Lease ?? 0);
                }
                catch (JsonException)
                {
                    // The key belongs to no queue.
                }
            }
        }

        return leases;
    }
}
