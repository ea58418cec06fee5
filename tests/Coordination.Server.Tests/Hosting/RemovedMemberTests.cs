using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Server.Tests.Hosting;

/// <summary>A member between its removal and the end of its process, which takes seconds. Here nobody stops it.</summary>
[Trait("Tier", "System")]
public sealed class RemovedMemberTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Removed_member_ends_its_sessions_and_refuses_calls_without_waiting_for_an_election_timeout()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync();
        var leader = cluster.Names.First(name => cluster[name].Foundation.Store.Default.IsLeader);
        var removed = cluster.Names.First(name => name != leader);
        var options = new CoordinationClientOptions
        {
            Endpoints = { cluster[removed].ClientUrl },
            AttemptTimeout = TimeSpan.FromHours(1),
            RequestTimeout = TimeSpan.FromHours(1),
        };
        await using var client = new CoordinationClient(options);
        await using var held = await client.Locks.AcquireAsync("a", new LockOptions { TimeToLive = TimeSpan.FromHours(1) }, Token);
        await Eventually.Holds(() => client.Connections.Endpoints.All.Count == 3);

        await cluster.RemoveAsync(removed, leader);
        await cluster[removed].Failed.WaitAsync(Token);

        using var read = new KV.KVClient(cluster.Channel(removed)).RangeAsync(
            new RangeRequest { Key = new Key("a").ToByteString() }, new Metadata { { "hasleader", "true" } },
            DateTime.UtcNow.AddSeconds(5), Token);
        Assert.Equal("etcdserver: no leader", (await Assert.ThrowsAsync<RpcException>(() => read.ResponseAsync)).Status.Detail);
        using var write = new KV.KVClient(cluster.Channel(removed)).PutAsync(
            new PutRequest { Key = new Key("a").ToByteString() }, deadline: DateTime.UtcNow.AddSeconds(5), cancellationToken: Token);
        Assert.Equal("etcdserver: server stopped", (await Assert.ThrowsAsync<RpcException>(() => write.ResponseAsync)).Status.Detail);
        await Eventually.Holds(() => client.Connections.Session.Address != cluster[removed].ClientUrl);
        await using var next = await client.Locks.AcquireAsync("b", cancellationToken: Token);
        Assert.False(held.IsLost);
    }
}
