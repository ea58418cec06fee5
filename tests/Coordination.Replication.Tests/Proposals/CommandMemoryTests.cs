using System.Runtime.InteropServices;
using Coordination.Raft.Identity;
using Coordination.Replication.Proposals;

namespace Coordination.Replication.Tests.Proposals;

public sealed class CommandMemoryTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(100)]
    public void Only_commands_of_one_partition_share_an_array(int others)
    {
        var (before, between, after) = (Copy(partition: 1, count: 100), Copy(partition: 2, others), Copy(partition: 1, count: 100));

        Assert.InRange(before.Count, 1, 20);
        Assert.Empty(between.Intersect(before.Union(after)));

        static HashSet<byte[]> Copy(uint partition, int count) =>
            [.. Enumerable.Range(0, count).Select(_ => ArrayOf(CommandMemory.Copy(new PartitionId(partition), [1, 2, 3])))];
    }

    [Fact]
    public async Task The_few_commands_of_a_new_thread_keep_little_memory()
    {
        var copy = await Task.Factory.StartNew(
            static () => CommandMemory.Copy(default, [1, 2, 3]), TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        Assert.InRange(ArrayOf(copy).Length, 3, 4096);
    }

    private static byte[] ArrayOf(ReadOnlyMemory<byte> copy)
    {
        Assert.True(MemoryMarshal.TryGetArray(copy, out var segment));
        return segment.Array!;
    }
}
