using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Replication;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.EmbeddedNodes.PartitionClient;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>Joins on a single node: what is refused, and what happens if the node stops or leases end between the steps.</summary>
public sealed class JoinTests : IAsyncLifetime
{
    private SingleNode? _node;

    private SingleNode Node => _node ?? throw new InvalidOperationException("The node is not started.");

    private PartitionClient Client => Node.Client;

    private PartitionMapEditor Editor => new(Node.Node.Foundation.Store.Default.Metadata, Node.Node.Foundation.Partitions);

    /// <summary>Starts a node that does not disarm alarms automatically.</summary>
    public async ValueTask InitializeAsync() => _node = await SingleNode.StartAsync(
        static options => options with { AutoCompaction = new(null, null) { KeptWhenFull = null } });

    public async ValueTask DisposeAsync() => await Node.DisposeAsync();

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    [InlineData(4, true)]
    public async Task A_join_continues_after_a_restart_and_leases_end_at_any_time(int steps, bool isNested)
    {
        var parent = isNested ? (await Client.CreateAsync("b/")).Id : 0;
        (var ended, var kept) = (await Client.GrantAsync(1000), await Client.GrantAsync(1000));
        await Client.PutAsync("b/c/old");
        var child = (await Client.CreateAsync("b/c/")).Id;
        await Client.PutAsync("b/c/ended", lease: ended);
        await Client.PutAsync("b/c/kept", lease: kept);
        await Client.PutAsync("b/own");
        var before = await Client.RangeAsync("b/c/", "b/c0");
        await HoldAsync();
        foreach (var step in StepsOf(child, parent).Take(steps))
        {
            await step();
        }

        await ApplyAsync(0, new LeaseRevokeCommand(ended));
        await Node.RestartAsync();

        await Eventually.Holds(async () => (await Client.ListAsync()).All(partition => partition.Id != child));
        var after = await Client.RangeAsync("b/c/", "b/c0");
        Assert.Equal(before.Kvs.Where(key => key.Lease != ended), after.Kvs);
        Assert.True(after.Header.Revision > before.Header.Revision);
        Assert.Equal("b/c/kept", await Client.LeaseKeysAsync(kept));
        await Client.RevokeAsync(kept);
        await Node.RestartAsync();
        Assert.Equal("b/c/old b/own", await Client.KeysAsync("\0", "\0"));
    }

    [Fact]
    public async Task A_large_join_continues_after_the_parts_of_an_earlier_attempt()
    {
        var child = (await Client.CreateAsync("b/")).Id;
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => Client.PutAsync($"b/{i}", new string('v', 10_000 + i))));
        var before = await Client.RangeAsync("b/", "b0");
        await HoldAsync();
        await ApplyAsync(child, new RetireWithKeysCommand(PartitionJoin.BytesMax));
        var view = Node.Node.Foundation.Store.Find(child)!.View;
        var keys = view.ReadPart(KeyRange.OfPrefix([]), view.Revision, [], 3, long.MaxValue)!;
        await ApplyAsync(0, new JoinPartCommand(new JoinCommand("b/"u8.ToArray(), child, view.Revision + 1, keys), 0, 20));

        await Node.RestartAsync();

        await Eventually.Equal("0::1:Serving", Client.DescribeAsync);
        Assert.Equal(before.Kvs, (await Client.RangeAsync("b/", "b0")).Kvs);
    }

    [Fact]
    public async Task A_partition_that_a_late_command_retires_is_joined_and_keeps_its_keys()
    {
        await Client.CreateAsync("b/");
        await Client.PutAsync("b/1");

        await ApplyAsync(1, new RetireWithKeysCommand(PartitionJoin.BytesMax));

        await Eventually.Equal("0::1:Serving", Client.DescribeAsync);
        Assert.Equal("b/1", await Client.KeysAsync("b/", "b0"));
    }

    [Fact]
    public async Task A_watch_gets_the_next_change_or_is_canceled_and_one_from_before_the_join_is_canceled()
    {
        await Client.CreateAsync("b/");
        using var channel = GrpcChannel.ForAddress(Node.Node.ClientUrl);
        using var watcher = new WatchCaller(channel);
        await watcher.CreateAsync("b/", "b0");
        var last = (await Client.PutAsync("b/1", "before")).Header.Revision;
        Assert.Equal($"0 {last}:b/1=before", await watcher.SayAsync());

        await SlowChange.JoinAsync(Client, 1);
        await Client.PutAsync("b/1", "after");

        // The watch is canceled if the replica is deleted before it has reported its end.
        Assert.Contains(await watcher.SayAsync(), (string[])[$"0 {last + 2}:b/1=after", $"0 compacted {last + 1}"]);
        await watcher.CreateAsync("b/", "b0", from: last);
        Assert.Equal($"1 compacted {last + 1}", await watcher.SayAsync());
    }

    [Fact]
    public async Task What_cannot_be_joined_is_refused_and_keeps_serving()
    {
        await Client.CreateAsync("b/");
        await Client.CreateAsync("b/c/");
        for (var i = 0; i < 8; i++)
        {
            await Client.PutAsync($"b/c/{i}", new string('v', 1 << 20));
        }

        await RefusedAsync(0, "partition 0 has all keys of no other partition, and stays");
        await RefusedAsync(1, "partition 1 is around partition 2 with the prefix \"b/c/\", which has to be dropped or joined first");
        await RefusedAsync(
            2,
            "partition 2 is too large to be joined: its keys and values take more than 8 MiB, with 64 bytes for each key; delete keys, or "
            + "keep the partition");
        await Client.PutAsync("b/c/0");

        await ApplyAsync(1, new AlarmCommand(AlarmAction.Activate, Node.Node.MemberId, AlarmKind.NoSpace));
        await RefusedAsync(2, "partition 1 would get the keys, and has no space; make space, and disarm the alarm");
        await Release.PublishAsync(Node.Node, features: 6, Node.Node.MemberId);
        await RefusedAsync(
            2, "member default runs a release that cannot join partitions, or has never started; start it with this release");
        Assert.Equal("0::1:Serving 1:b/:1:Serving 2:b/c/:1:Serving", await Client.DescribeAsync());
    }

    private Task RefusedAsync(uint partition, string reason) =>
        AssertRefusedAsync(StatusCode.FailedPrecondition, $"coordination: {reason}", () => Client.JoinAsync(partition));

    /// <summary>Stops the node from running the steps itself, until its next start.</summary>
    private async Task HoldAsync() => await Node.Node.Services.GetRequiredService<PartitionMover>().DisposeAsync();

    private Func<Task>[] StepsOf(uint child, uint parent) =>
    [
        () => Editor.ReplaceAsync(child, static entry => entry with { Stage = PartitionStage.Dropping, KeepsKeys = true }),
        () => ApplyAsync(child, new RetireWithKeysCommand(PartitionJoin.BytesMax)),
        () => Editor.ReplaceAsync(child, static entry => entry with { Stage = PartitionStage.Joining }),
        () =>
        {
            var view = ReplicaOf(child).View;
            var keys = view.ReadPart(KeyRange.OfPrefix([]), view.Revision, [], int.MaxValue, long.MaxValue)!;
            return ApplyAsync(parent, new JoinCommand("b/c/"u8.ToArray(), child, view.Revision + 1, keys));
        },
    ];

    private PartitionReplica ReplicaOf(uint partition) => Node.Node.Foundation.Store.Find(partition)!;

    private async Task ApplyAsync(uint partition, Command command) =>
        Assert.Equal(ApplyError.None, (await ReplicaOf(partition).ProposeAsync(command)).Result.Error);
}
