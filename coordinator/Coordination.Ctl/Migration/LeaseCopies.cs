using Coordination.Client;
using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Migration;

/// <summary>
/// Keeps the leases of the new cluster alive while they exist in the old one. Otherwise they would expire there, because clients renew them
/// only in the old cluster, and their keys would be deleted at a revision that the old cluster does not have.
/// </summary>
internal sealed class LeaseCopies(Connection source, Connection target)
{
    private const long TtlOfEnded = 60;
    private const string Exists = "etcdserver: lease already exists";

    private readonly Dictionary<long, DateTimeOffset> _due = [];

    /// <summary>Grants a lease in the new cluster with the id and time to live that it has in the old one.</summary>
    public async Task AddAsync(long lease)
    {
        if (_due.ContainsKey(lease))
        {
            return;
        }

        var original = await source.CallAsync(
            (server, call) => server.Leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease }, call));

        // If it has ended, the deletion of its keys follows soon.
        var ttl = original.GrantedTTL > 0 ? original.GrantedTTL : TtlOfEnded;
        try
        {
            await target.CallAsync(
                (server, call) => server.Leases.LeaseGrantAsync(new LeaseGrantRequest { ID = lease, TTL = ttl }, call));
        }
        catch (RpcException error) when (error.Status.Detail == Exists)
        {
            // It was in the snapshot.
        }

        _due[lease] = DateTimeOffset.MinValue;
    }

    /// <summary>Renews the leases that are due.</summary>
    /// <param name="isUpToDate">Whether all changes are copied. Only then, leases that have ended in the old cluster have no keys.</param>
    public async Task RenewAsync(bool isUpToDate)
    {
        var alive = await source.CallAsync(
            static (server, call) => server.Leases.LeaseLeasesAsync(new LeaseLeasesRequest(), call));
        var copies = await target.CallAsync(
            static (server, call) => server.Leases.LeaseLeasesAsync(new LeaseLeasesRequest(), call));
        HashSet<long> needed = [.. alive.Leases.Select(lease => lease.ID)];
        var now = DateTimeOffset.UtcNow;
        long[] due =
        [
            .. copies.Leases.Select(lease => lease.ID)
                .Where(lease => (!isUpToDate || needed.Contains(lease)) && _due.GetValueOrDefault(lease) <= now),
        ];
        if (due.Length > 0)
        {
            await target.OpenAsync((server, headers) => RenewAsync(server.Leases, headers, due, now));
        }
    }

    private async Task<bool> RenewAsync(Lease.LeaseClient server, Metadata headers, IEnumerable<long> leases, DateTimeOffset now)
    {
        using var stream =
            server.LeaseKeepAlive(new CallOptions(headers, now.UtcDateTime + target.Timeout));
        foreach (var lease in leases)
        {
            await stream.RequestStream.SendAsync(new LeaseKeepAliveRequest { ID = lease }, CancellationToken.None);
            if (await stream.ResponseStream.MoveNext(CancellationToken.None))
            {
                _due[lease] = now.AddSeconds(stream.ResponseStream.Current.TTL / 3.0);
            }
        }

        return true;
    }
}
