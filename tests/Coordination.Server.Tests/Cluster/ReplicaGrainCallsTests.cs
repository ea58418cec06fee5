using System.Collections.Concurrent;
using System.Reflection;
using Coordination.EmbeddedNodes;
using Coordination.Silo.Partitions;
using Orleans;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Tests that the grains of replicas create and delete them, and that no replica waits for a silo.</summary>
public sealed class ReplicaGrainCallsTests : IAsyncLifetime
{
    private SingleNode? _node;

    private SingleNode Node => _node ?? throw new InvalidOperationException("The node is not started.");

    private PartitionClient Client => Node.Client;

    public async ValueTask InitializeAsync() => _node = await SingleNode.StartAsync();

    public async ValueTask DisposeAsync() => await Node.DisposeAsync();

    [Fact]
    public async Task Grains_create_and_delete_the_replicas()
    {
        var hosting = Node.Node.Foundation.Silo.Hosting;
        var called = Attach(partition => hosting.FollowMapAsync(partition, CancellationToken.None));

        await Client.CreateAsync("a/");
        Assert.Equal($"1/{hosting.MemberId:x16}", Assert.Single(called.Distinct()));
        await Client.CreateAsync("b/");
        await Client.DropAsync(1);
        await Eventually.Holds(() => Node.Node.Foundation.Store.Partitions.Count == 2);

        Assert.Equal([1u, 2u], called.Select(static key => uint.Parse(key.Split('/')[0], null)).Distinct());
        Assert.True(
            called.Count(static key => key.StartsWith("1/", StringComparison.Ordinal)) > 1, "The grain did not delete the replica.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replicas_are_created_without_grains_that_respond(bool hangs)
    {
        var called = Attach(_ => hangs
            ? new TaskCompletionSource().Task
            : Task.FromException(new InvalidOperationException("The silo is stopping.")));

        await Client.CreateAsync("a/");
        await Client.PutAsync("a/1");

        Assert.NotEmpty(called);
        Assert.Equal("a/1", await Client.KeysAsync("\0", "\0"));
    }

    /// <summary>Gives the node a silo whose grains do only this. Returns the keys of the called grains.</summary>
    private ConcurrentQueue<string> Attach(Func<uint, Task> followMap)
    {
        ConcurrentQueue<string> called = [];
        Node.Node.Foundation.Silo.Attach(Fake<IGrainFactory>((_, arguments) =>
        {
            var key = (string)arguments[0]!;
            return Fake<IPartitionReplicaGrain>((method, _) =>
            {
                called.Enqueue(method == nameof(IPartitionReplicaGrain.FollowMapAsync) ? key : throw new NotSupportedException(method));
                return followMap(ReplicaAddress.TryParse(key, out var address) ? address.Partition : 0);
            });
        }));
        return called;
    }

    private static T Fake<T>(Func<string, object?[], object> answer)
        where T : class
    {
        var fake = DispatchProxy.Create<T, Calls>();
        ((Calls)(object)fake).Answer = answer;
        return fake;
    }

#pragma warning disable CA1852 // DispatchProxy derives from it.
    private class Calls : DispatchProxy
#pragma warning restore CA1852
    {
        public Func<string, object?[], object>? Answer { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            Answer?.Invoke(targetMethod?.Name ?? "", args ?? []);
    }
}
