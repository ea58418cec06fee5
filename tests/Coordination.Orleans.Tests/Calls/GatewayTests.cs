using Coordination.OrleansClients;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Server;
using Coordination.Silo.Contracts;
using Coordination.Silo.Partitions;
using Google.Protobuf;
using Grpc.Net.Client;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Calls;

/// <summary>An Orleans client of a single standalone node.</summary>
public sealed class GatewayTests(GatewayTests.Node shared) : IClassFixture<GatewayTests.Node>
{
    private static CancellationToken Token => Stores.Token;

    private IStoreGrain Grain => StoreGrains.GetReplica(shared.Orleans.Grains, 0, shared.Server.MemberId);

    [Fact]
    public async Task A_write_that_arrives_twice_is_applied_once()
    {
        var session = await Grain.PingAsync(Guid.Empty);
        var put = CallOf("/etcdserverpb.KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8("twice") });

        var replies = await Task.WhenAll(Grain.WriteAsync(put, session, 1), Grain.WriteAsync(put, session, 1));
        var stranger = await Grain.WriteAsync(put, Guid.NewGuid(), 2);

        Assert.Equal([StoreOutcome.Done, StoreOutcome.Lost], replies.Select(static reply => reply.Outcome).Order());
        Assert.Equal(StoreOutcome.SessionUnknown, stranger.Outcome);
        Assert.Equal(1, (await shared.Orleans.Client.KeyValues.GetAsync("twice", cancellationToken: Token)).KeyValue?.Version);
    }

    [Fact]
    public async Task A_batch_that_arrives_twice_is_applied_once()
    {
        var session = await Grain.PingAsync(Guid.Empty);
        var put = new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8("batched") } };
        var batch = CallOf($"/{Batches.Descriptor.FullName}/Write", new WriteBatchRequest { Writes = { put, put } });

        var reply = await Grain.WriteAsync(batch, session, 1);
        var repeated = await Grain.WriteAsync(batch, session, 1);

        Assert.Equal([0, 0], WriteBatchResponse.Parser.ParseFrom(Assert.Single(reply.Messages)).Results.Select(static one => one.Code));
        Assert.Equal(StoreOutcome.Lost, repeated.Outcome);
        Assert.Equal(2, (await shared.Orleans.Client.KeyValues.GetAsync("batched", cancellationToken: Token)).KeyValue?.Version);
    }

    [Fact]
    public async Task Calls_of_a_stream_that_arrive_twice_neither_repeat_nor_skip_messages()
    {
        var stream = Guid.NewGuid();
        var create = new WatchRequest { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("watched") } };
        await Grain.SendAsync(stream, 0, CallOf("/etcdserverpb.Watch/Watch", create));
        await Grain.SendAsync(stream, 0, CallOf("/etcdserverpb.Watch/Watch", create));
        var round = 0;
        var created = await Eventually.Returns(() => Grain.ReceiveAsync(stream, round++), static reply => reply.Messages.Length > 0);
        await shared.Orleans.Client.KeyValues.PutAsync("watched", "1", cancellationToken: Token);

        Assert.Equal(created.Messages, (await Grain.ReceiveAsync(stream, round - 1)).Messages);
        Assert.True(WatchResponse.Parser.ParseFrom(Assert.Single(created.Messages)).Created);
        var changed = await Eventually.Returns(() => Grain.ReceiveAsync(stream, round++), static reply => reply.Messages.Length > 0);
        Assert.Single(WatchResponse.Parser.ParseFrom(Assert.Single(changed.Messages)).Events);
        Assert.Equal(StoreOutcome.Lost, (await Grain.ReceiveAsync(stream, round + 1)).Outcome);
    }

    [Fact]
    public async Task A_request_above_the_limit_is_refused_as_over_grpc()
    {
        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(
            () => shared.Orleans.Client.KeyValues.PutAsync("large", new byte[3 << 20], cancellationToken: Token));

        Assert.Equal(CoordinationError.InvalidRequest, refusal.Error);
    }

    [Fact]
    public async Task A_client_cannot_give_orders_to_replicas()
    {
        var replica = shared.Orleans.Grains.GetGrain<IPartitionReplicaGrain>(new ReplicaAddress(0, shared.Server.MemberId).ToString());

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => replica.TransferLeadershipAsync(7, Token));
    }

    [Fact]
    public async Task A_client_that_calls_another_grain_is_disconnected()
    {
        await using var orleans = await OrleansClient.Start([shared.Server.ClientUrl]);

        var calling = orleans.Grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true, Token);

        await Eventually.Holds(() => shared.Logged("it called a grain that does not belong to the store"));
        Assert.False(calling.IsCompletedSuccessfully);
    }

    [Fact]
    public Task The_log_says_that_grains_host_the_replicas_and_how_to_connect() => Eventually.Holds(() =>
        shared.Logged("Orleans grains host the replicas of this member: 1")
        && shared.Logged($"to port {shared.Server.ClientUrl.Port}, with the ClusterId {shared.Server.ClusterId:x16}"));

    [Fact]
    public async Task A_client_finds_its_own_address() =>
        Assert.Equal(System.Net.IPAddress.Loopback, await shared.Orleans.Client.GetLocalAddressAsync(cancellationToken: Token));

    [Fact]
    [Trait("Tier", "System")]
    public async Task Users_and_the_audit_log_apply_over_tls()
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = new ServerCluster(ServerCommand.WithSilo, size: 1, authority)
        {
            FlagsOf = static _ => ["--audit-log=stderr"],
        };
        await cluster.StartAll(Token);
        using var channel = cluster.Ports[0].OpenChannel(cluster.ClientTls);
        var clusterId = await AddUsersAsync(channel);
        await using var orleans = await OrleansClient.Start(
            [new Uri(cluster.Url)], () => cluster.ClientTls!,
            static options => (options.UserName, options.Password) = ("alice", "secret"), clusterId);
        await using var nobody = orleans.Connect(keys: default);

        await orleans.Client.KeyValues.PutAsync("alice", "1", cancellationToken: Token);
        var denied = await Assert.ThrowsAsync<RequestRefusedException>(
            () => orleans.Client.KeyValues.PutAsync("bob", "1", cancellationToken: Token));
        var unknown = await Assert.ThrowsAsync<RequestRefusedException>(() => nobody.KeyValues.GetAsync("alice", cancellationToken: Token));
        var unwatched = await Assert.ThrowsAsync<RequestRefusedException>(
            async () => await orleans.Client.Watches.WatchAsync("bob", cancellationToken: Token).FirstAsync(Token));

        Assert.Equal(CoordinationError.PermissionDenied, denied.Error);
        Assert.Equal(CoordinationError.Unauthenticated, unknown.Error);
        Assert.Equal(CoordinationError.PermissionDenied, unwatched.Error);
        await Eventually.Holds(() => cluster[0].Output.Split('\n').Any(static line =>
            line.Contains("\"Orleans\"", StringComparison.Ordinal) && line.Contains("\"alice\"", StringComparison.Ordinal)));
        await Assert.ThrowsAnyAsync<Exception>(() => OrleansClient.Connect([new Uri(cluster.Url)], orleans.ClusterId));
    }

    private static StoreCall CallOf(string method, IMessage request) => new(method, [request.ToByteArray()], null, NeedsLeader: true);

    /// <returns>The id of the cluster.</returns>
    private static async Task<ulong> AddUsersAsync(GrpcChannel channel)
    {
        var auth = new Auth.AuthClient(channel);
        foreach (var name in (string[])["root", "alice"])
        {
            var permission = new Permission { PermType = Permission.Types.Type.Readwrite, Key = ByteString.CopyFromUtf8(name) };
            await auth.UserAddAsync(new() { Name = name, Password = "secret" }, cancellationToken: Token);
            await auth.RoleAddAsync(new() { Name = name }, cancellationToken: Token);
            await auth.RoleGrantPermissionAsync(new() { Name = name, Perm = permission }, cancellationToken: Token);
            await auth.UserGrantRoleAsync(new() { User = name, Role = name }, cancellationToken: Token);
        }

        return (await auth.AuthEnableAsync(new(), cancellationToken: Token)).Header.ClusterId;
    }

    public sealed class Node : IAsyncLifetime
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gateway-");

        public CoordinatorNode Server { get; private set; } = null!;

        public OrleansClient Orleans { get; private set; } = null!;

        private string LogFile => Path.Combine(_folder.FullName, "node.log");

        public bool Logged(string text) => File.ReadAllText(LogFile).Contains(text, StringComparison.Ordinal);

        public async ValueTask InitializeAsync()
        {
            Uri[] anyPort = [new("http://127.0.0.1:0")];
            Server = await CoordinatorNode.StartAsync(
                NodeOptions.Default with
                {
                    DataDirectory = Path.Combine(_folder.FullName, "data"),
                    ListenClientUrls = anyPort,
                    AdvertiseClientUrls = anyPort,
                    ListenPeerUrls = [],
                    LogOutputs = [LogFile],
                },
                Token);
            Orleans = await OrleansClient.Start([Server.ClientUrl]);
        }

        public async ValueTask DisposeAsync()
        {
            await Orleans.DisposeAsync();
            await Server.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }
}
