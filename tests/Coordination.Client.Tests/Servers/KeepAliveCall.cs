namespace Coordination.Client.Tests.Servers;

/// <summary>A keep-alive stream at a <see cref="FakeServer"/>, which the test serves.</summary>
public sealed class KeepAliveCall(IAsyncStreamReader<Etcd.LeaseKeepAliveRequest> requests, long firstLease)
    : StreamCall<Etcd.LeaseKeepAliveRequest, Etcd.LeaseKeepAliveResponse>(requests)
{
    private int _requests;

    /// <summary>Gets the address and port of the client's connection.</summary>
    public string Peer { get; init; } = "";

    /// <summary>Returns the lease of the next renewal that the client sends.</summary>
    public async Task<long> NextRequest() => _requests++ == 0 ? firstLease : (await Read()).ID;

    /// <summary>Responds to a renewal. 0 seconds mean that the lease does not exist.</summary>
    public Task Answer(long lease, long ttlSeconds) =>
        Send(new Etcd.LeaseKeepAliveResponse { Header = new Etcd.ResponseHeader(), ID = lease, TTL = ttlSeconds });
}
