using System.Runtime.InteropServices;
using Coordination.Replication.Watching;

namespace Coordination.Replication.Tests.Watching;

public sealed class DeliveryBatchTests
{
    [Fact]
    public void A_cleared_batch_holds_no_large_array_and_can_grow_again()
    {
        var (batch, notice) = (new DeliveryBatch(), new WatchNotice(WatchNoticeKind.Progress, 1));
        foreach (var count in (int[])[10_000, 3, 20_000])
        {
            var added = Enumerable.Range(0, count).Select(id => new WatchDelivery(id, notice)).ToList();
            added.ForEach(batch.Add);
            Assert.Equal(added, batch.Items.ToArray());

            batch.Clear();

            Assert.True(MemoryMarshal.TryGetArray(batch.Items, out var kept));
            Assert.InRange(kept.Array!.Length, 0, 256);
        }
    }
}
