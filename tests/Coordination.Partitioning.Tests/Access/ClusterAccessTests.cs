using System.Collections.Concurrent;
using Coordination.EmbeddedNodes;
using Grpc.Core;
using static Coordination.EmbeddedNodes.PartitionClient;

namespace Coordination.Partitioning.Tests.Access;

/// <summary>
/// Tests users of three members and several partitions. The keys of a/ are in partition 0, and those of b/ in a partition with one replica.
/// </summary>
[Trait("Tier", "System")]
public sealed class ClusterAccessTests : IAsyncLifetime
{
    private const string Denied = "etcdserver: permission denied";

    private EmbeddedCluster _cluster = null!;
    private CallInvoker _root = null!;

    private string[] Names => [.. _cluster.Names];

    private Users Administration => new(_root);

    public async ValueTask InitializeAsync()
    {
        _cluster = await EmbeddedCluster.StartAsync();
        await new PartitionClient(_cluster.Channel(Names[0])).CreateAsync("b/", 1);
        _root = await Users.EnableAsync(_cluster.Channel(Names[0]));
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Permissions_hold_for_all_partitions_through_every_member()
    {
        var token = await Administration.AddAsync("user", "a/", "c");
        foreach (var name in Names)
        {
            var client = Client(name, token);
            await client.PutAsync("a/k");
            await client.PutAsync("b/k");
            Assert.Equal("a/k b/k", await client.KeysAsync("a/", "c"));
            await AssertRefusedAsync(StatusCode.PermissionDenied, Denied, () => client.PutAsync("c/k"));
            await AssertRefusedAsync(StatusCode.PermissionDenied, Denied, () => client.KeysAsync("a/", "d"));
            await AssertRefusedAsync(
                StatusCode.InvalidArgument, "etcdserver: user name is empty",
                () => new PartitionClient(_cluster.Channel(name)).PutAsync("b/k"));
        }
    }

    [Fact]
    public async Task A_revoked_permission_ends_at_once_in_partition_0_and_soon_in_others()
    {
        const int Rounds = 5;
        var token = await Administration.AddAsync("user", "a/", "c");
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var name in Names)
            {
                await Client(name, token).PutAsync("a/k");
                await Client(name, token).PutAsync("b/k");
            }

            await Administration.RevokeAsync("user", "a/", "c");

            foreach (var name in Names)
            {
                await AssertRefusedAsync(StatusCode.PermissionDenied, Denied, () => Client(name, token).PutAsync("a/k"));
                await AssertRefusedAsync(StatusCode.PermissionDenied, Denied, () => Client(name, token).RangeAsync("a/k"));
                await Eventually.Holds(() => IsDeniedAsync(() => Client(name, token).PutAsync("b/k")));
            }

            await Administration.GrantAsync("user", "a/", "c");
        }
    }

    [Fact]
    public async Task A_new_partition_knows_the_users_before_it_serves()
    {
        var token = await Administration.AddAsync("user", "c/", "d");
        await Client(Names[0], token).PutAsync("c/1");

        await new PartitionClient(_root).CreateAsync("c/", 1);
        await new PartitionClient(_root).CreateAsync("d/", 1);

        foreach (var name in Names)
        {
            Assert.Equal("c/1", await Client(name, token).KeysAsync("c/", "c0"));
            await AssertRefusedAsync(StatusCode.PermissionDenied, Denied, () => Client(name, token).PutAsync("d/1"));
        }
    }

    [Fact]
    public async Task Requests_succeed_while_users_change()
    {
        const int Changes = 100;
        var token = await Administration.AddAsync("user", "a/", "c");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var succeeded = new ConcurrentDictionary<string, bool>();
        Task<int>[] writers = [.. Names.Select(name => WriteAsync(name, "a/")), .. Names.Select(name => WriteAsync(name, "b/"))];

        // On a busy machine, the changes can be over before the first request of a writer is.
        for (var i = 0; i < Changes || (succeeded.Count < writers.Length && !writers.Any(static writer => writer.IsCompleted)); i++)
        {
            await Administration.GrantAsync("user", $"x/{i}", "");
        }

        await stop.CancelAsync();
        Assert.All(await Task.WhenAll(writers), static written => Assert.True(written > 0));

        async Task<int> WriteAsync(string name, string prefix)
        {
            var written = 0;
            var client = Client(name, token);
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await client.PutAsync($"{prefix}{name}");
                    await client.RangeAsync($"{prefix}{name}");
                    written++;
                    succeeded[$"{prefix}{name}"] = true;
                }
                catch (RpcException late) when (late.Status.Detail == "etcdserver: request timed out")
                {
                    // The machine is busy.
                }
            }

            return written;
        }
    }

    private PartitionClient Client(string name, string token) => new(Users.With(_cluster.Channel(name), token));

    private static async Task<bool> IsDeniedAsync(Func<Task> call)
    {
        try
        {
            await call();
            return false;
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.PermissionDenied)
        {
            return true;
        }
    }
}
