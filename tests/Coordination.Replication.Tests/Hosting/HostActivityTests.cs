using System.Collections.Concurrent;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Tests.Hosting;

/// <summary>Tests what replicas report to their host.</summary>
public sealed class HostActivityTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_sums_follow_writes_a_deletion_and_a_restart()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var replica = await fixture.Host.CreateAsync(7, [fixture.Host.MemberId]);
        await replica.ProposeAsync(new ServeCommand(1, []));
        await HostFixture.PutAsync(replica, "key", "value");
        await HostFixture.PutAsync(fixture.Replica, "other key", "value");
        Assert.Equal(1, replica.View.KeyCount);
        await HasExactSumsAsync(fixture.Host);

        await fixture.Host.DropAsync(7);
        await HasExactSumsAsync(fixture.Host);

        await fixture.CloseAsync();
        await fixture.OpenAsync();
        await HasExactSumsAsync(fixture.Host);
    }

    [Fact]
    public async Task A_new_replica_a_write_and_a_deletion_are_reported()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var changed = new ConcurrentQueue<(uint Partition, bool IsHosted)>();
        var host = fixture.Host;
        host.Activity.Changed = partition => changed.Enqueue((partition, host.Find(partition) is not null));

        await host.CreateAsync(7, [host.MemberId]);
        await Eventually.Holds(() => changed.Contains((7u, true)));
        await host.DropAsync(7);
        await Eventually.Holds(() => changed.Contains((7u, false)));

        fixture.Replica.Activity.ClearWrites();
        var next = fixture.Replica.Activity.NextChange;
        await HostFixture.PutAsync(fixture.Replica, "key", "value");
        await next.WaitAsync(Token);
        await Eventually.Holds(() => changed.Contains((0u, true)) && fixture.Replica.Activity.HasWrites);
    }

    private static Task HasExactSumsAsync(PartitionHost host) => Eventually.Holds(() =>
        host.Activity.MemoryBytes == host.StateMemoryBytes
        && host.Activity.DeletionBytes == host.Partitions.Sum(static replica => replica.View.DeletionBytes));
}
