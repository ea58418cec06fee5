using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Renews overdue leases and reads held keys on a dedicated thread, while the thread pool delays the client's streams. The
/// <see cref="ThreadPoolWatchdog"/> starts each round. Keys are added and removed from any thread.
/// </summary>
/// <param name="endpoints">The servers.</param>
/// <param name="gateway">The blocking calls.</param>
/// <param name="time">The clock of the leases.</param>
/// <param name="accept">Receives each lease, the time at which its renewal was sent, and the response.</param>
internal sealed class StandbyKeeper(
    IReadOnlyList<Endpoint> endpoints, BlockingGateway gateway, TimeProvider time,
    Action<KeptLease, long, Etcd.LeaseKeepAliveResponse> accept)
{
    /// <summary>Each key costs two connections, and the next renewals must not wait long.</summary>
    private const int ReadsPerRoundMax = 16;

    /// <summary>The time after which a round leaves its remaining renewals to the next one, and reads the keys.</summary>
    private static readonly TimeSpan RenewalTimeMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The held keys, each with the last round that has read it.</summary>
    private readonly ConcurrentDictionary<IHeldKey, long> _keys = new();
    private Thread? _thread;
    private long _round;
    private int _endpoint;

    public void Add(IHeldKey key) => _keys[key] = 0;

    public void Remove(IHeldKey key) => _keys.TryRemove(key, out _);

    /// <summary>Starts a round, unless one is running or has nothing to do. Only the watchdog's thread calls it.</summary>
    public void StartRound(IEnumerable<KeptLease> leases)
    {
        if (_thread is not { IsAlive: true } && (!_keys.IsEmpty || leases.Any(KeptLease.IsOverdue)))
        {
            _thread = new Thread(() => RunRound(leases)) { IsBackground = true, Name = "lease standby" };
            _thread.UnsafeStart();
        }
    }

    private static long GetInt64(JsonElement message, string name) =>
        long.Parse(BlockingGateway.GetNumber(message, name), CultureInfo.InvariantCulture);

    private static string Encode(Key key) => Convert.ToBase64String(key.Bytes.Span);

    private static Etcd.ResponseHeader GetHeader(JsonElement response) => new()
    {
        ClusterId = ulong.Parse(BlockingGateway.GetNumber(response.GetProperty("header"), "cluster_id"), CultureInfo.InvariantCulture),
        Revision = GetInt64(response.GetProperty("header"), "revision"),
    };

    private void RunRound(IEnumerable<KeptLease> leases)
    {
        try
        {
            _round++;
            var (began, keys) = (time.GetTimestamp(), _keys.ToArray());
            var held = keys.Select(static key => key.Key.Lease).ToHashSet();

            // A lost lock costs more than a registration, which is written again.
            foreach (var lease in leases.Where(KeptLease.IsOverdue)
                .OrderBy(lease => (!held.Contains(lease.Session.Id), lease.Session.Remaining))
                .TakeWhile(_ => time.GetElapsedTime(began) < RenewalTimeMax).Where(KeptLease.IsOverdue))
            {
                Renew(lease);
            }

            foreach (var (key, lastRound) in keys.OrderBy(static key => key.Value).Take(ReadsPerRoundMax))
            {
                // Mark the key before the read. Otherwise an unreachable key would come first in every round.
                _keys.TryUpdate(key, _round, lastRound);
                if (!IsHeld(key))
                {
                    Remove(key);
                    ExpiryThread.Start(key.OnRemoved);
                }
            }
        }
        catch (Exception)
        {
            // No failure may crash the process. Sessions expire by their own deadline if no server responds.
            _endpoint = (_endpoint + 1) % endpoints.Count;
        }
    }

    private void Renew(KeptLease lease)
    {
        var sentAt = time.GetTimestamp();
        try
        {
            var id = lease.Session.Id.Value.ToString(CultureInfo.InvariantCulture);
            var response = Post("lease/keepalive", $$"""{"ID":"{{id}}"}""");
            accept(lease, sentAt, new Etcd.LeaseKeepAliveResponse { Header = GetHeader(response), TTL = GetInt64(response, "TTL") });
        }
        catch (RpcException error) when (gateway.IsAccessLost(error))
        {
            // The round continues with the other leases, and with the keys.
        }
    }

    /// <summary>A key that the user may no longer read counts as removed, because its removal would go unnoticed.</summary>
    private bool IsHeld(IHeldKey key)
    {
        try
        {
            return Read($$"""{"key":"{{Encode(key.Key)}}"}""")
                    .Any(stored => GetInt64(stored, "create_revision") == key.CreateRevision && GetInt64(stored, "lease") != 0)
                && (key.Entry is not { } entry || CountAhead(key, entry) < entry.Permits);
        }
        catch (RpcException error) when (gateway.IsAccessLost(error))
        {
            return false;
        }
    }

    /// <summary>Counts the older waiters. After a restore, the held key can be behind an earlier holder.</summary>
    private int CountAhead(IHeldKey key, LockEntry entry)
    {
        var queue = KeyRange.Prefix(entry.Namespace.Append(entry.Queue));
        var older = Read(string.Create(CultureInfo.InvariantCulture, $$"""
            {"key":"{{Encode(queue.Start)}}","range_end":"{{Encode(queue.End)}}","max_create_revision":"{{key.CreateRevision - 1}}",
             "{{(entry.CountsAllKeys ? "keys_only" : "leased_only")}}":true}
            """));
        return older.Count(stored => entry.CountsAllKeys || (GetInt64(stored, "lease") != 0
            && key.IsWaiterName(stored.GetProperty("key").GetBytesFromBase64().AsSpan(queue.Start.Bytes.Length))));
    }

    private JsonElement[] Read(string range) =>
        Post("kv/range", range).TryGetProperty("kvs", out var found) ? [.. found.EnumerateArray()] : [];

    private JsonElement Post(string path, string json) => gateway.Post(endpoints[_endpoint].Address, path, json);
}
