using System.Collections.Concurrent;
using Coordination.Client.Tests.Servers;
using Coordination.Fixtures;

namespace Coordination.Client.Tests.Connections;

/// <summary>One address whose first connection leads to a member that cannot serve, as behind a balancer.</summary>
public sealed class SharedChannelTests
{
    private static readonly RpcException NoLeader = new(new Status(StatusCode.Unavailable, "etcdserver: no leader"));

    private readonly ConcurrentQueue<string> _connections = new();

    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task A_read_leaves_a_silent_connection_without_waiting_for_a_ping()
    {
        await using var server = await FakeServer.Start();
        await using var relay = BreakableRelay.Start(server.Url);
        await using var client = Connect(relay.Url, TimeSpan.FromSeconds(1));
        await client.KeyValues.GetAsync("k", cancellationToken: Cancelled);

        relay.Silence();

        Assert.Equal(1, (await client.KeyValues.GetAsync("k", cancellationToken: Cancelled)).Revision);
    }

    [Fact]
    public async Task A_write_leaves_a_member_without_a_leader_and_a_slow_call_there_still_ends()
    {
        await using var server = await FakeServer.Start();
        await using var client = Connect(server.Url, TimeSpan.FromSeconds(1));
        var (serve, slow) = (server.KeyValues.OnPut, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        server.KeyValues.OnPut = async (request, context) =>
        {
            _connections.Enqueue(context.Peer);
            await (request.Key.ToStringUtf8() == "slow" ? slow.Task
                : context.Peer == _connections.First() ? Task.FromException(NoLeader)
                : Task.CompletedTask);
            return await serve(request, context);
        };
        var early = client.KeyValues.PutAsync("slow", "1", cancellationToken: Cancelled);
        await Eventually.Holds(() => !_connections.IsEmpty);

        await client.KeyValues.PutAsync("k", "1", cancellationToken: Cancelled);

        // Longer than the client keeps the handler of a replaced connection.
        await Pace.Take(TimeSpan.FromSeconds(6), Cancelled);
        slow.SetResult();
        await early;
        Assert.NotEqual(_connections.First(), _connections.Last());
    }

    [Fact]
    public async Task Short_elections_cost_no_connection()
    {
        await using var server = await FakeServer.Start();
        await using var client = Connect(server.Url, TimeSpan.FromMinutes(10));
        var serve = server.KeyValues.OnPut;
        server.KeyValues.OnPut = (request, context) =>
        {
            _connections.Enqueue(context.Peer);
            return _connections.Count % 3 == 0 ? serve(request, context) : throw NoLeader;
        };

        await client.KeyValues.PutAsync("k", "1", cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("k", "2", cancellationToken: Cancelled);

        Assert.Equal((6, 1), (_connections.Count, _connections.Distinct().Count()));
    }

    /// <summary>No ping and no timeout of a request ends a call.</summary>
    private static CoordinationClient Connect(string url, TimeSpan attemptTimeout)
    {
        var options = FakeServer.Options(url);
        (options.AttemptTimeout, options.DiscoverMembers) = (attemptTimeout, false);
        options.RequestTimeout = options.KeepAlivePingDelay = TimeSpan.FromHours(1);
        return new CoordinationClient(options);
    }
}
