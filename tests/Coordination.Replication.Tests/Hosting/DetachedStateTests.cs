using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Network;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Tests.Hosting;

/// <summary>Tests the last replica of a partition whose other replicas are lost.</summary>
public sealed class DetachedStateTests : IDisposable
{
    private const uint Partition = 7;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("detached-state-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Copy => Path.Combine(_folder.FullName, "repairs", "8");

    [Fact]
    public async Task State_has_all_entries_of_the_log_and_the_replica_is_gone()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader);
        var replicas = await Task.WhenAll(
            ClusterFixture.Members.Select(member => cluster.Host(member).CreateAsync(Partition, ClusterFixture.Members)));
        await cluster.ElectAsync(replicas);
        await replicas[0].ProposeAsync(new ServeCommand(1, [])).WaitAsync(Token);
        await replicas[0].ProposeAsync(HostFixture.Put("committed", "value")).WaitAsync(Token);
        var last = replicas.First(static replica => replica.IsLeader);
        var host = cluster.Host(last.Id);

        // No majority confirms this entry.
        cluster.Isolate(last.Id, isCut: true);
        var end = (await last.FindLogEndAsync()).Index;
        _ = last.ProposeAsync(HostFixture.Put("last", "value"));
        while ((await last.FindLogEndAsync()).Index == end)
        {
            await Task.Yield();
        }

        // A failed copy can be repeated, also after the replica has stopped.
        var file = Path.Combine(_folder.FullName, "file");
        await File.WriteAllTextAsync(file, "no directory", Token);
        await Assert.ThrowsAnyAsync<IOException>(() => host.DetachAsync(Partition, Path.Combine(file, "8")));
        await host.DetachAsync(Partition, Copy);
        await host.DetachAsync(Partition, Copy);

        Assert.Null(host.Find(Partition));
        Assert.False(host.Failed.IsCompleted);
        Assert.Equal(["committed", "last"], ReadKeys());
        await cluster.CloseAsync(last.Id);
        await cluster.OpenAsync(last.Id);
        Assert.Null(cluster.Host(last.Id).Find(Partition));
    }

    [Fact]
    public async Task Failed_replica_is_kept_because_its_store_may_lack_entries()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var replica = await fixture.Host.CreateAsync(Partition, [2]);
        await replica.Started.WaitAsync(Token);
        _ = replica.QueryAsync<int>(static _ => throw new NotSupportedException());
        Assert.Equal(ProposalEnd.Stopped, (await replica.ProposeAsync(HostFixture.Put("key", "value")).WaitAsync(Token)).End);

        await Assert.ThrowsAsync<IOException>(() => fixture.Host.DetachAsync(Partition, Copy));

        Assert.False(Directory.Exists(Copy));
        await fixture.CloseAsync();
        await fixture.OpenAsync();
        Assert.NotNull(fixture.Host.Find(Partition));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string[] ReadKeys()
    {
        using var state = DetachedState.Open(Copy);
        var first = state.View.ReadPart(KeyRange.OfPrefix([]), state.View.Revision, [], keysMax: 1, bytesMax: 100);
        var rest = state.View.ReadPart(KeyRange.OfPrefix([]), state.View.Revision, first![0].Key.Span, keysMax: 100, bytesMax: 100);
        return [.. first.Concat(rest!).Select(static key => System.Text.Encoding.UTF8.GetString(key.Key.Span))];
    }
}
