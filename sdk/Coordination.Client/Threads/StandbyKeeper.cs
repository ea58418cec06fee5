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
    /// <summary>Each read costs a connection, and the next renewals must not wait long.</summary>
    private const int ReadsPerRoundMax = 16;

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
        if (_thread is not { IsAlive: true } && (!_keys.IsEmpty || leases.Any(IsOverdue)))
        {
            _thread = new Thread(() => RunRound(leases)) { IsBackground = true, Name = "lease standby" };
            _thread.UnsafeStart();
        }
    }

    /// <summary>A punctual renewal is sent when 57% of the time to live remain.</summary>
    private static bool IsOverdue(KeptLease lease) => !lease.Session.IsLost && lease.Session.Remaining < lease.Session.TimeToLive / 2;

    private static long GetInt64(JsonElement message, string name) =>
        long.Parse(BlockingGateway.GetNumber(message, name), CultureInfo.InvariantCulture);

    private void RunRound(IEnumerable<KeptLease> leases)
    {
        try
        {
            _round++;
            foreach (var lease in leases.Where(IsOverdue).OrderBy(static lease => lease.Session.Remaining))
            {
                Renew(lease);
            }

            foreach (var (key, lastRound) in _keys.ToArray().OrderBy(static key => key.Value).Take(ReadsPerRoundMax))
            {
                Read(key);
                _keys.TryUpdate(key, _round, lastRound);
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
        var (id, sentAt) = (lease.Session.Id.Value, time.GetTimestamp());
        if (TryPost("lease/keepalive", string.Create(CultureInfo.InvariantCulture, $$"""{"ID":"{{id}}"}""")) is { } response)
        {
            var header = response.GetProperty("header");
            var cluster = ulong.Parse(BlockingGateway.GetNumber(header, "cluster_id"), CultureInfo.InvariantCulture);
            accept(lease, sentAt, new Etcd.LeaseKeepAliveResponse
            {
                Header = new() { ClusterId = cluster, Revision = GetInt64(header, "revision") },
                TTL = GetInt64(response, "TTL"),
            });
        }
    }

    private void Read(IHeldKey key)
    {
        if (TryPost("kv/range", $$"""{"key":"{{Convert.ToBase64String(key.Key.Bytes.Span)}}"}""") is { } response
            && !(response.TryGetProperty("kvs", out var found) && found.EnumerateArray().Any(IsHeld)))
        {
            Remove(key);
            ExpiryThread.Start(key.OnRemoved);
        }

        bool IsHeld(JsonElement stored) => GetInt64(stored, "create_revision") == key.CreateRevision && GetInt64(stored, "lease") != 0;
    }

    /// <summary>Returns null if the server refuses this request, so that the round continues with other leases and keys.</summary>
    private JsonElement? TryPost(string path, string json)
    {
        try
        {
            return gateway.Post(endpoints[_endpoint].Address, path, json);
        }
        catch (RpcException error) when (CallFailure.KindOf(error) == FailureKind.Refused)
        {
            return null;
        }
    }
}
