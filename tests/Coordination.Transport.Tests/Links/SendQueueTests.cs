using Coordination.Raft.Identity;
using Coordination.Transport.Links;

namespace Coordination.Transport.Tests.Links;

public sealed class SendQueueTests
{
    [Fact]
    public void A_large_append_is_queued_again_only_after_it_was_sent()
    {
        var queue = new SendQueue(1_000_000);
        for (var round = 0; round < 2; round++)
        {
            Assert.All([1U, 1U, 2U], partition => Assert.True(queue.TryAdd(new PartitionId(partition), Given.Append(5, 1, 100_000))));

            Assert.Equal([1U, 2U, 0U], new[] { Take(), Take(), Take() });
        }

        uint Take() => queue.TryTake(out var message) ? message.Partition.Value : 0;
    }
}
