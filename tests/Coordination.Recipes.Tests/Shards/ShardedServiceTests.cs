using System.Collections.Concurrent;
using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Recipes.Tests.Shards;

public sealed class ShardedServiceTests(SharedServers servers) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(int Count, int Index), (string Replica, Shard Shard)> _running = [];
    private readonly ConcurrentQueue<string> _overlaps = [];
    private readonly CategoryLog<ShardedService> _log = new();
    private readonly List<IHost> _hosts = [];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _hosts.ForEach(static host => host.Dispose());
        _log.Dispose();
        await Eventually.Holds(() => _running.IsEmpty);
        Assert.Empty(_overlaps);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Shards_move_to_a_new_replica_and_back_with_greater_tokens(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var first = await Start(client, "a", 4);
        await AwaitOwners("aaaa");
        var (kept, moved) = (_running[(4, 0)].Shard, _running[(4, 3)].Shard);

        var second = await Start(client, "b", 4);
        await AwaitOwners("aabb");
        await Assert.ThrowsAsync<LockLostException>(() => moved.Leadership.PutAsync("cursor", "late", Cancelled));
        await second.StopAsync(Cancelled);
        await AwaitOwners("aaaa");

        Assert.Same(kept, _running[(4, 0)].Shard);
        Assert.True(_running[(4, 3)].Shard.Leadership.FencingToken > moved.Leadership.FencingToken);
        await first.StopAsync(Cancelled);
        await Eventually.Equal(0, async () => (await ReadKeys(client)).Count);
    }

    [Fact]
    public async Task A_stopping_replica_releases_each_shard_only_when_its_work_has_ended()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var slow = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var first = await Start(client, "a", 4, shard => shard.Index == 0 ? slow.Task : Task.CompletedTask);
        await AwaitOwners("aaaa");
        await Start(client, "b", 4);
        await AwaitOwners("aabb");

        var stopping = first.StopAsync(Cancelled);
        await AwaitOwners("abbb");

        Assert.False(stopping.IsCompleted);
        slow.SetResult();
        await stopping;
        await AwaitOwners("bbbb");
    }

    [Fact]
    public async Task Work_that_fails_starts_again_with_the_same_ownership()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var starts = Channel.CreateUnbounded<Shard>();

        await Start(client, "a", 1, shard => starts.Writer.TryWrite(shard) ? throw new IOException() : Task.CompletedTask);

        Assert.Same(await starts.Reader.ReadAsync(Cancelled), await starts.Reader.ReadAsync(Cancelled));
        await AwaitLog("The work of shard 0 of outbox failed");
    }

    [Theory]
    [InlineData("shard")]
    [InlineData("replica")]
    [InlineData("lease")]
    public async Task Work_stops_and_starts_again_when_an_operator_removes_something(string removed)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await Start(client, "a", 1);
        await AwaitOwners("a");
        var before = _running[(1, 0)].Shard.Leadership;
        var replica = (await ReadKeys(client)).Single(static key => key.Value == """{"shards":1}""");

        await (removed == "lease"
            ? client.Leases.RevokeAsync(replica.Lease, Cancelled)
            : (Task)client.KeyValues.DeleteAsync(removed == "shard" ? before.Candidate : replica.Key, cancellationToken: Cancelled));

        await Eventually.Holds(() => _running.Values.Any(work => work.Shard.Leadership.FencingToken > before.FencingToken));
    }

    [Fact]
    public async Task A_new_number_of_shards_applies_when_the_work_with_the_old_one_has_ended()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var old = await Start(client, "a", 2);
        await AwaitOwners("aa");

        await Start(client, "b", 3);
        await AwaitLog("has 3 shards, and an earlier one has another number");
        await old.StopAsync(Cancelled);

        await AwaitOwners("bbb");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1025)]
    public async Task An_invalid_number_of_shards_stops_the_start(int shards)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => Start(client, "a", shards));

        Assert.Equal($"Sharded service 'outbox': Shards is {shards}: choose a number from 1 to 1024.", refusal.Message);
    }

    private static async Task<IReadOnlyList<KeyValue>> ReadKeys(CoordinationClient client) =>
        (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("elections/outbox/"), cancellationToken: Cancelled)).KeyValues;

    private async Task<IHost> Start(CoordinationClient client, string name, int shards, Func<Shard, Task>? begin = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client).AddSingleton<ILoggerFactory>(_log).AddShardedService("outbox", shards, WorkAsync)
            .Configure(static settings => settings.RetryDelay = TimeSpan.FromMilliseconds(20));
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync(Cancelled);
        return host;

        async Task WorkAsync(IServiceProvider services, Shard shard, CancellationToken token)
        {
            if (!_running.TryAdd((shards, shard.Index), (name, shard)) || _running.Keys.Any(other => other.Count != shards))
            {
                _overlaps.Enqueue($"{name} got shard {shard.Index} too early");
            }

            try
            {
                await (begin?.Invoke(shard) ?? Task.CompletedTask);
                await new TaskCompletionSource().Task.WaitAsync(token);
            }
            finally
            {
                _running.TryRemove((shards, shard.Index), out _);
            }
        }
    }

    /// <summary>Waits until the names of the owners are as expected, in the order of the shards.</summary>
    private Task AwaitOwners(string expected) => Eventually.Equal(
        expected,
        () => Task.FromResult(string.Concat(_running.ToArray().OrderBy(static one => one.Key).Select(static one => one.Value.Replica))));

    private async Task AwaitLog(string text) =>
        await _log.Messages.Reader.ReadAllAsync(Cancelled).FirstAsync(line => line.Contains(text, StringComparison.Ordinal), Cancelled);
}
