using System.Collections.Concurrent;
using System.Reflection;
using Coordination.EmbeddedNodes;
using Coordination.Server.Tests.Keeping;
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
        ConcurrentDictionary<uint, FakeOwner> grains = [];
        var called = Attach(
            partition => Task.FromResult(hosting.TryAttach(partition, grains.GetOrAdd(partition, static _ => new(runsAtOnce: true)))));

        await Client.CreateAsync("a/");
        await Client.CreateAsync("b/");
        await Client.DropAsync(1);
        await Eventually.Holds(() => Node.Node.Foundation.Store.Partitions.Count == 2 && grains.Count == 3 && grains[1].IsReleased);

        Assert.Equal(Enumerable.Range(0, 3).Select(partition => $"{partition}/{hosting.MemberId:x16}"), called.Distinct().Order());
        Assert.True(grains[1].Posts > 1, "The grain did not run the keeper.");
        Assert.False(grains[2].IsReleased);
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
    private ConcurrentQueue<string> Attach(Func<uint, Task> keep)
    {
        ConcurrentQueue<string> called = [];
        Node.Node.Foundation.Silo.Attach(Fake<IGrainFactory>((_, arguments) =>
        {
            var key = (string)arguments[0]!;
            return Fake<IPartitionReplicaGrain>((method, _) =>
            {
                called.Enqueue(method == nameof(IPartitionReplicaGrain.KeepAsync) ? key : throw new NotSupportedException(method));
                return keep(ReplicaAddress.TryParse(key, out var address) ? address.Partition : 0);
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
