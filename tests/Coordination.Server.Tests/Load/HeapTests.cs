using Coordination.Partitioning.Memory;
using Coordination.Server.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Load;

public sealed class HeapTests
{
    private const long HeapBytes = 1_000;

    private readonly FakeTimeProvider _time = new();
    private readonly HeapCheck _check;
    private long _liveBytes = 730;
    private long _garbageBytes;
    private int _collections;

    public HeapTests() => _check = new HeapCheck(HeapBytes, () => _liveBytes + _garbageBytes, Collect, _time);

    [Fact]
    public void The_garbage_of_an_ended_load_refuses_no_client()
    {
        Assert.False(TryWatch(open: 400));
        Assert.False(TryWatch(open: 400));
        Assert.Equal(1, _collections);

        (_liveBytes, _garbageBytes) = (330, 400);

        Assert.True(TryWatch(open: 0));
    }

    [Fact]
    public void Loads_that_come_and_go_cannot_keep_the_member_collecting()
    {
        for (var i = 0; i < 100; i++)
        {
            Assert.False(TryWatch(open: 400) || TryWatch(open: 0));
        }

        Assert.InRange(_collections, 2, 6);
    }

    [Fact]
    public void A_full_heap_refuses_watches_before_the_locks_of_sessions() =>
        Assert.Equal((false, true), (TryWatch(open: 400), TryWatch(open: 400, Priority.Urgent)));

    [Fact]
    public void The_host_has_what_survives_beyond_the_load_at_that_time()
    {
        var last = (Index: 0L, LiveBytes: 0L);
        var host = new HostHeap(() => last);
        Assert.Equal(0, host.Measure(nodeBytes: 300));

        last = (1, 800);
        Assert.Equal((500, 500), (host.Measure(nodeBytes: 0), host.Measure(nodeBytes: 0)));

        last = (2, 100);
        Assert.Equal(100, host.Measure(nodeBytes: 0));
    }

    [Fact]
    public async Task A_node_leaves_the_memory_of_its_application_out_of_that_for_clients()
    {
        await using var node = await EmbeddedNodes.SingleNode.StartAsync();
        var memory = node.Node.Services.GetRequiredService<ClientMemory>();
        var alone = new MemoryShares(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes).StatesAndChanges;

        var cache = GC.AllocateUninitializedArray<byte>(256 << 20);
        GC.Collect();

        await Eventually.Holds(() => memory.Capacity <= alone - cache.Length);
        GC.KeepAlive(cache);
    }

    private bool TryWatch(long open, Priority priority = Priority.Normal) =>
        _check.TryAddReservation(new MemoryLevels(HeapBytes, 0, open, 0), new Claim(MemoryUse.Watch, 10, priority));

    private void Collect()
    {
        (_garbageBytes, _collections) = (0, _collections + 1);
        _time.Advance(TimeSpan.FromMilliseconds(100));
    }
}
