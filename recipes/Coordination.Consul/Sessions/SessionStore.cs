using System.Text.Json;

namespace Coordination.Consul;

/// <summary>
/// Creates, renews and ends sessions. Thread-safe.
/// <para>A session ends in these steps, which any agent can continue:</para>
/// <para>1. Its timer disappears, by expiry or deletion. From then on, the session cannot lock a key.</para>
/// <para>2. Each of its entries is released or deleted, in one transaction with the start of the lock delay.</para>
/// <para>3. Its settings are deleted.</para>
/// </summary>
/// <param name="host">The client of the host. The user who ends a session may have no permission for all of its entries.</param>
internal sealed class SessionStore(CoordinationClient host)
{
    private const int EndsMax = 32;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A lease lasts seconds. Clients write a tiny delay because they cannot turn it off, and must not wait that long.</summary>
    private static readonly TimeSpan LockDelayMin = TimeSpan.FromMilliseconds(10);

    public RangeQueries<CacheSnapshot> Copy { get; } = new(host, SessionLayout.Prefix);

    /// <summary>Returns the settings of the sessions that are valid, or of those that are ending.</summary>
    public static IEnumerable<KeyValue> List(CacheSnapshot keys, bool areValid) => keys.GetRange(KeyRange.Prefix(SessionLayout.InfoPrefix))
        .Where(info => keys.Find(SessionLayout.TimerOf(Session.IdOf(info))) is not null == areValid);

    public static async Task<string> CreateAsync(CoordinationClient client, Session session, CancellationToken cancellationToken)
    {
        // As in Consul, a session lasts twice its TTL. Patroni relies on that.
        var lease = session.ParseTtl() is { Ticks: > 0 } ttl
            ? (await client.Leases.GrantReservedAsync(ttl * 2, cancellationToken)).Id
            : LeaseId.None;
        var id = Guid.NewGuid().ToString();
        await client.KeyValues.When().Then(
            Operation.Put(SessionLayout.InfoOf(id), JsonSerializer.SerializeToUtf8Bytes(session, ConsulJson.Default.Session)),
            Operation.Put(SessionLayout.TimerOf(id), default, new PutOptions { Lease = lease })).CommitAsync(cancellationToken);
        return id;
    }

    /// <summary>Renews a session without a write. Returns its settings; null if it has ended.</summary>
    public static async Task<KeyValue?> RenewAsync(CoordinationClient client, string id, CancellationToken cancellationToken)
    {
        var read = await client.KeyValues.When().Then(Operation.Get(SessionLayout.InfoOf(id)), Operation.Get(SessionLayout.TimerOf(id)))
            .CommitAsync(cancellationToken);
        if (read.Results is not [GetResult { KeyValue: { } info }, GetResult { KeyValue: { } timer }])
        {
            return null;
        }

        try
        {
            if (timer.Lease != LeaseId.None)
            {
                await client.Leases.RenewAsync(timer.Lease, cancellationToken);
            }

            return info;
        }
        catch (LeaseNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Ends a session. Its keys are released when this returns. Its lease has no key any more, and expires.</summary>
    public async Task DestroyAsync(CoordinationClient client, string id, CancellationToken cancellationToken)
    {
        var deleted = await client.KeyValues.When()
            .Then(Operation.Get(SessionLayout.InfoOf(id)), Operation.Delete(SessionLayout.TimerOf(id))).CommitAsync(cancellationToken);
        if (deleted.Results[0] is GetResult { KeyValue: { } info })
        {
            await EndAsync(info, cancellationToken);
        }
    }

    /// <summary>Follows the sessions until it is cancelled, or the store refuses.</summary>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var (keys, changes, hasLostData) in PrefixFeed.FollowAsync(host.Root, SessionLayout.Prefix, cancellationToken))
            {
                Copy.Update(keys, keys, Copy.Current is null || hasLostData ? null : [.. changes.Select(static change => change.Key)]);
            }
        }
        finally
        {
            Copy.Clear();
        }
    }

    /// <summary>Completes the end of sessions whose timer has disappeared, until it is cancelled or a write fails.</summary>
    public async Task EndExpiredAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TickInterval);
        var limits = new ParallelOptions { MaxDegreeOfParallelism = EndsMax, CancellationToken = cancellationToken };
        CacheSnapshot? seen = null;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (Copy.Current is { } keys && keys != seen)
            {
                seen = keys;
                await Parallel.ForEachAsync(List(keys, areValid: false), limits, EndAsync);
            }
        }
    }

    private async ValueTask EndAsync(KeyValue info, CancellationToken cancellationToken)
    {
        var id = Session.IdOf(info);
        var session = Session.Find(info) is { } valid && valid.LockDelay <= Session.LockDelayMax ? valid : new Session("", "", "");
        var locks = KeyRange.Prefix(SessionLayout.LockOf(id, ""));
        var held = await host.KeyValues.GetRangeAsync(locks, cancellationToken: cancellationToken);
        foreach (var key in held.KeyValues)
        {
            await ReleaseAsync(id, session, new Key(key.Key.Bytes[locks.Start.Bytes.Length..]).ToString(), cancellationToken);
        }

        await host.KeyValues.When().Then(Operation.DeleteRange(locks), Operation.Delete(info.Key)).CommitAsync(cancellationToken);
    }

    private async Task ReleaseAsync(string id, Session session, string key, CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await host.KeyValues.GetRangeAsync(KvLayout.RangeOf(key), cancellationToken: cancellationToken);
            if (KvLayout.Read(read.KeyValues).FirstOrDefault() is not { } entry || entry.Attributes.Session != id)
            {
                return;
            }

            List<Operation> writes = session.DeletesKeys
                ? [Operation.DeleteRange(KvLayout.RangeOf(key))]
                :
                [
                    Operation.Put(KvLayout.ValueOf(key), entry.Value),
                    Operation.Put(KvLayout.AttributesOf(key), (entry.Attributes with { Session = null }).ToValue()),
                ];
            if (session.LockDelay >= LockDelayMin)
            {
                var delay = await host.Leases.GrantReservedAsync(session.LockDelay, cancellationToken);
                writes.Add(Operation.Put(SessionLayout.DelayOf(key), default, new PutOptions { Lease = delay.Id }));
            }

            var written = await host.KeyValues.When(Condition.ModRevision(KvLayout.ValueOf(key), Comparison.Equal, entry.ModifyIndex))
                .Then([.. writes]).CommitAsync(cancellationToken);
            if (written.Succeeded)
            {
                return;
            }
        }
    }
}
