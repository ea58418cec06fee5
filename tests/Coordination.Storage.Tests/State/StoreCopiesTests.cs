using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.Tests.State;

public sealed class StoreCopiesTests
{
    [Fact]
    public void One_large_store_and_four_small_ones_are_copied_at_a_time()
    {
        var copies = new StoreCopies();

        var large = Enumerable.Repeat(60L << 20, 100).Select(copies.GetTurn).ToHashSet();
        var small = Enumerable.Repeat(1000L, 100).Select(copies.GetTurn).ToHashSet();

        Assert.Equal((1, 4, false), (large.Count, small.Count, small.Overlaps(large)));
    }
}
