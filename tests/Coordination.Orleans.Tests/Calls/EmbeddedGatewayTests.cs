using System.Net;
using System.Security.Cryptography.X509Certificates;
using Coordination.Orleans.SiloHost;
using Coordination.Silo.Contracts;
using Coordination.Silo.Partitions;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Connections.Security;
using Orleans.Hosting;
using Etcd = Coordination.Protocol.Etcd;

namespace Coordination.Orleans.Tests.Calls;

/// <summary>Tests what the Orleans clients of an application can do with its embedded store.</summary>
public sealed class EmbeddedGatewayTests
{
    private static CancellationToken Token => Stores.Token;

    [Fact]
    [Trait("Tier", "System")]
    public async Task Keys_of_providers_are_closed_to_clients_and_open_to_silos()
    {
        var folder = Directory.CreateTempSubdirectory("gateway-");
        var ports = LoopbackPorts.Find();
        using var authority = new TestCertificateAuthority();
        var files = authority.IssueServer();
        using var certificate = X509Certificate2.CreateFromPemFile(files.CertificateFile, files.KeyFile);
        using var silo = Host.CreateEmptyApplicationBuilder(null).UseOrleans(builder => builder
            .Configure<ClusterOptions>(NameCluster).ConfigureEndpoints(IPAddress.Loopback, ports.Peer, ports.Client)
            .UseEmbeddedCoordination(store => store.DataDirectory = folder.FullName).UseTls(Secure)
            .AddCoordinationGrainStorage("archive", static storage => storage.Prefix = "archive/").AddCoordinationClient()).Build();
        await silo.StartAsync(Token);
        using var frontEnd = Host.CreateEmptyApplicationBuilder(null).UseOrleansClient(builder => builder
            .Configure<ClusterOptions>(NameCluster).UseStaticClustering(new IPEndPoint(IPAddress.Loopback, ports.Client))
            .UseTls(Secure).AddCoordinationClient()).Build();
        await frontEnd.StartAsync(Token);
        var inside = silo.Services.GetRequiredService<CoordinationClient>();
        var outside = frontEnd.Services.GetRequiredService<CoordinationClient>();
        var grains = frontEnd.Services.GetRequiredService<IGrainFactory>();
        var lease = await inside.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token);
        await inside.KeyValues.PutAsync("orleans/a", "kept", new PutOptions { Lease = lease.Id }, Token);

        await CheckKeysAsync(outside.KeyValues);
        await AssertDeniedAsync(() => outside.Leases.RevokeAsync(lease.Id, Token));
        await CheckGrainAsync(grains, (await outside.ListMembersAsync(Token))[0].Id, lease.Id.Value);

        await outside.Leases.RevokeAsync((await outside.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token)).Id, Token);
        Assert.Equal(1, await grains.GetGrain<ICounterGrain>("1").Increment());
        Assert.Equal("kept", $"{(await inside.KeyValues.GetAsync("orleans/a", cancellationToken: Token)).KeyValue?.Value}");
        await frontEnd.StopAsync(Token);
        await silo.StopAsync(Token);
        folder.Delete(recursive: true);

        // The gateway must check the decrypted messages, although TLS is configured after the store.
        void Secure(TlsOptions tls)
        {
            (tls.LocalCertificate, tls.ClientCertificateMode) = (certificate, RemoteCertificateMode.AllowCertificate);
            tls.RemoteCertificateValidation = (remote, _, _) => certificate.Equals(remote);
            tls.OnAuthenticateAsClient = static (_, handshake) => handshake.TargetHost = "127.0.0.1";
        }
    }

    /// <summary>The id contains the text by which the gateway recognizes the name of a silo.</summary>
    private static void NameCluster(ClusterOptions cluster) => (cluster.ClusterId, cluster.ServiceId) = ("self-hosted-1", "shop");

    private static async Task CheckKeysAsync(KeyValueClient keys)
    {
        KeyRange[] closed =
        [
            KeyRange.Of("orleans/a"), KeyRange.All, KeyRange.From("b"), KeyRange.Prefix("orl"), KeyRange.Between("b", "orleans/\0"),
            KeyRange.Between("orleans/z", "z"), KeyRange.Prefix("archive/shop/states/"),
        ];
        foreach (var range in closed)
        {
            await AssertDeniedAsync(() => keys.GetRangeAsync(range, cancellationToken: Token));
            await AssertDeniedAsync(() => keys.DeleteRangeAsync(range, cancellationToken: Token));
        }

        await AssertDeniedAsync(() => keys.When(Condition.Exists("orleans/a")).Then(Operation.Get("b")).CommitAsync(Token));
        await AssertDeniedAsync(() => keys.When(Condition.Exists("b")).Else(Operation.Delete("orleans/a")).CommitAsync(Token));

        // The client combines concurrent writes. A denied one must not fail the others.
        await Task.WhenAll(Enumerable.Range(0, 40).Select(number => number % 10 == 9
            ? AssertDeniedAsync(() => keys.PutAsync("orleans/a", "changed", cancellationToken: Token))
            : keys.PutAsync($"orleans{number}", "open", cancellationToken: Token)));
        await keys.PutAsync("orleans", new string('x', 1 << 20), cancellationToken: Token);
        Assert.Equal(36, (await keys.GetRangeAsync(KeyRange.From("orleans0"), cancellationToken: Token)).Count);
        Assert.Equal(1, (await keys.GetRangeAsync(KeyRange.Between("b", "orleans/"), cancellationToken: Token)).Count);
    }

    private static async Task CheckGrainAsync(IGrainFactory grains, ulong member, long lease)
    {
        const string Watch = "/etcdserverpb.Watch/Watch";
        const string KeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";
        const string Attach = "/coordination.v1.LockStreams/Attach";
        var grain = StoreGrains.GetReplica(grains, 0, member);
        var put = new Etcd.RequestOp { RequestPut = new() { Key = ByteString.CopyFromUtf8("orleans/a") } };
        var nested = new Etcd.RequestOp { RequestTxn = new() { Failure = { put } } };
        var stream = Guid.NewGuid();
        Assert.Equal(StoreOutcome.Done, (await grain.SendAsync(stream, 0, Call(Watch, WatchOf("open")))).Outcome);
        var renewal = Call(KeepAlive, new Etcd.LeaseKeepAliveRequest { ID = 7 });
        Assert.Equal(StoreOutcome.Done, (await grain.SendAsync(Guid.NewGuid(), 0, renewal)).Outcome);
        var (locks, closed) = (Guid.NewGuid(), ByteString.CopyFromUtf8("orleans/a"));
        Assert.Equal(StoreOutcome.Done, (await grain.SendAsync(locks, 0, Call(Attach, Entering("open/a", "open/")))).Outcome);

        StoreReply[] replies =
        [
            await grain.SendAsync(stream, 1, Call(Watch, WatchOf("orleans/a"))),
            await grain.SendAsync(stream, 1, Call(KeepAlive, WatchOf("orleans/a"))),
            await grain.SendAsync(stream, 1, Call(Attach, WatchOf("orleans/a"))),
            await grain.SendAsync(locks, 1, Call(Watch, Entering("orleans/a", "open/"))),
            await grain.SendAsync(locks, 1, Call(Attach, Entering("open/a", "orleans/"))),
            await grain.SendAsync(locks, 1, Call(Attach, Carrying(new() { Register = new() { Key = closed } }))),
            await grain.SendAsync(locks, 1, Call(Attach, Carrying(new() { Observe = new() { Key = closed } }))),
            await grain.ReadAsync(Call("/etcdserverpb.KV/Txn", new Etcd.TxnRequest { Success = { nested } })),
            await grain.ReadAsync(Call("/etcdserverpb.Lease/LeaseTimeToLive", new Etcd.LeaseTimeToLiveRequest { ID = lease, Keys = true })),
            await grain.SendAsync(Guid.NewGuid(), 0, Call("/etcdserverpb.Maintenance/Snapshot", new Etcd.SnapshotRequest())),
            await grain.ReadAsync(Call("/etcdserverpb.Cluster/MemberAdd", new Etcd.MemberAddRequest())),
            await grain.ReadAsync(Call("/etcdserverpb.Auth/AuthEnable", new Etcd.AuthEnableRequest())),
            await grain.ReadAsync(Call("/coordination.v1.Partitions/DropPartition", new Protocol.V1.DropPartitionRequest())),
        ];
        var batch = await grain.ReadAsync(Call("/coordination.v1.Batches/Write", new Protocol.V1.WriteBatchRequest { Writes = { put } }));

        Assert.All(replies, static reply => Assert.Equal(StatusCode.PermissionDenied, (StatusCode)reply.Code));
        Assert.Equal(StatusCode.FailedPrecondition, (StatusCode)batch.Code);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => grain.AsReference<IPartitionReplicaGrain>().GetReportAsync(Token));

        static Protocol.V1.LockStreamRequest Entering(string key, string queue)
        {
            var acquire = new Protocol.V1.AcquireOperation { Key = ByteString.CopyFromUtf8(key), Queue = ByteString.CopyFromUtf8(queue) };
            return new() { Operations = { new Protocol.V1.LockOperation { Number = 1, Acquire = acquire } } };
        }

        static Protocol.V1.LockStreamRequest Carrying(Protocol.V1.LockOperation operation) => new() { Operations = { operation } };

        static StoreCall Call(string method, IMessage request) => new(method, [request.ToByteArray()], Token: null, NeedsLeader: false);

        static Etcd.WatchRequest WatchOf(string key) => new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8(key) } };
    }

    private static async Task AssertDeniedAsync(Func<Task> call) =>
        Assert.Equal(CoordinationError.PermissionDenied, (await Assert.ThrowsAsync<RequestRefusedException>(call)).Error);
}
