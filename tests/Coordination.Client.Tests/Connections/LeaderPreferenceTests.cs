using System.Collections.Concurrent;
using Coordination.Client.Tests.Servers;
using Coordination.Protocol.V1;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace Coordination.Client.Tests.Connections;

[Trait("Tier", "System")]
public sealed class LeaderPreferenceTests : IAsyncLifetime
{
    private readonly WatchedTime _time = new();
    private readonly List<FakeServer> _servers = [];
    private CoordinationClient _client = null!;

    private static CancellationToken Cancelled => TestLimits.Token;

    public async ValueTask InitializeAsync()
    {
        for (var member = 1UL; member <= 3; member++)
        {
            var server = await FakeServer.Start();
            server.Maintenance.Member = member;
            _servers.Add(server);
        }

        Elect(1, term: 1);
        var options = FakeServer.Options(_servers.Select(server => server.Url));
        (options.PreferLeader, options.TimeProvider) = (true, _time);
        _client = new CoordinationClient(options);
    }

    [Fact]
    public async Task Writes_go_to_the_leader_and_reads_stay_on_their_endpoint()
    {
        await WriteUntilArrivesAt(1);
        var before = _servers[0].KeyValues.Puts;

        for (var write = 0; write < 20; write++)
        {
            await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
            await _client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
        }

        Assert.Equal((before, 20), (_servers[0].KeyValues.Puts, _servers[0].KeyValues.Ranges));
        Assert.Equal(21, _servers[1].KeyValues.Puts);
    }

    [Fact]
    public async Task The_status_of_members_is_cached_and_the_latest_term_wins()
    {
        await WriteUntilArrivesAt(1);
        Assert.All(_servers, server => Assert.Equal(1, server.Maintenance.Asked));

        (_servers[2].Maintenance.Leader, _servers[2].Maintenance.Term) = (3, 2);
        _time.Advance(TimeSpan.FromSeconds(5));
        await WriteUntilArrivesAt(2);

        Assert.All(_servers, server => Assert.Equal(2, server.Maintenance.Asked));
    }

    [Fact]
    public async Task Writes_use_other_members_while_the_leader_is_unavailable()
    {
        await WriteUntilArrivesAt(1);
        _servers[1].KeyValues.OnPut = (_, _) => throw new RpcException(new Status(StatusCode.Unavailable, "etcdserver: not leader"));
        var before = _servers[0].KeyValues.Puts;

        var writing = _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        _time.Advance(await _time.NextTimer(due => due < TimeSpan.FromSeconds(2)));
        await writing;
        Assert.Equal(before + 1, _servers[0].KeyValues.Puts);

        Elect(2, term: 2);
        _time.Advance(TimeSpan.FromSeconds(1));
        await WriteUntilArrivesAt(2);
    }

    [Theory, EveryServer]
    public async Task The_leader_of_a_real_cluster_is_found_also_after_a_change(ServerKind kind)
    {
        await using var cluster = await ServerCluster.Start(kind, size: 3, TestLimits.Token);
        var options = FakeServer.Options(cluster.Urls);
        (options.PreferLeader, options.LeaderRefreshInterval) = (true, TimeSpan.FromMilliseconds(100));
        await using var connections = new Client.Connections(options);
        using var leaders = new ClusterLeader(cluster);

        // The leader can change on a busy machine.
        var leader = await Eventually.Returns(
            () => leaders.Find(TestLimits.Token), found => connections.Leaders!.Find()?.Address == new Uri(cluster.Urls[found]));

        await cluster.Kill(leader, TestLimits.Token);

        await AwaitLeader(connections.Leaders!, url => url is not null && url != cluster.Urls[leader]);
    }

    [Fact]
    public async Task Requests_go_to_the_leader_of_their_partition()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 3, TestLimits.Token);
        var channels = cluster.Urls.ToDictionary(static url => new Uri(url), static url => GrpcChannel.ForAddress(url));
        var served = new ConcurrentDictionary<string, Uri>();
        var options = FakeServer.Options(cluster.Urls);
        (options.PreferLeader, options.LeaderRefreshInterval) = (true, TimeSpan.FromMilliseconds(100));
        options.CallInvokers = url => channels[url].Intercept(new Recorder(method => served[method] = url));
        await using var client = new CoordinationClient(options);
        string[] prefixes = ["a/", "a/b/", "c/"];
        foreach (var prefix in prefixes)
        {
            await CreatePartition(client, channels.Values.First(), prefix);
        }

        var members = await client.ListMembersAsync(Cancelled);
        foreach (var prefix in prefixes)
        {
            await Eventually.Holds(async () =>
            {
                await client.KeyValues.PutAsync($"{prefix}key", "v", cancellationToken: Cancelled);
                await client.KeyValues.GetAsync($"{prefix}key", cancellationToken: Cancelled);
                var all = await new Partitions.PartitionsClient(channels[served["Put"]])
                    .ListPartitionsAsync(new(), cancellationToken: Cancelled);
                var leader = all.Partitions.Single(partition => partition.Prefix.ToStringUtf8() == prefix).Replicas[0].LeaderId;
                return members.Any(member => member.Id == leader && new Uri(member.ClientUrls[0]) == served["Put"])
                    && served["Range"] == served["Put"];
            });
        }

        channels.Values.ToList().ForEach(static channel => channel.Dispose());
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>While new members compile their silos, a creation can outlast its request. It then continues in the background.</summary>
    private static async Task CreatePartition(CoordinationClient client, GrpcChannel channel, string prefix)
    {
        try
        {
            await client.Partitions.CreateAsync(prefix, 3, Cancelled);
        }
        catch (OutcomeUnknownException slow) when (slow.Message.Contains("goes on by itself", StringComparison.Ordinal))
        {
            await Eventually.Returns(
                () => new Partitions.PartitionsClient(channel).ListPartitionsAsync(new(), cancellationToken: Cancelled).ResponseAsync,
                all => all.Partitions.Any(one => one.Prefix.ToStringUtf8() == prefix && one.Stage == Stage.Serving));
        }
    }

    private static Task<string?> AwaitLeader(LeaderTracker leaders, Func<string?, bool> isIt) =>
        Eventually.Returns(() => Task.FromResult(leaders.Find()?.Address.GetLeftPart(UriPartial.Authority)), isIt);

    private void Elect(int index, ulong term)
    {
        foreach (var server in _servers)
        {
            (server.Maintenance.Leader, server.Maintenance.Term) = (_servers[index].Maintenance.Member, term);
        }
    }

    /// <summary>Writes until the client uses the new leader.</summary>
    private async Task WriteUntilArrivesAt(int index)
    {
        while (_servers[index].KeyValues.Puts == 0)
        {
            await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        }
    }

    private sealed class Recorder(Action<string> called) : Interceptor
    {
        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            called(context.Method.Name);
            return continuation(request, context);
        }
    }
}
