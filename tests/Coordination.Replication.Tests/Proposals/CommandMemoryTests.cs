using System.Runtime.InteropServices;
using Coordination.Raft.Identity;
using Coordination.Replication.Proposals;

namespace Coordination.Replication.Tests.Proposals;

public sealed class CommandMemoryTests
{
    [Fact]
    public void A_command_between_those_of_another_partition_has_its_own_array()
    {
        var busy = new PartitionId(1);
        byte[] command = [1, 2, 3];
        CommandMemory.Copy(busy, command);
        var before = ArrayOf(CommandMemory.Copy(busy, command));

        var rare = CommandMemory.Copy(new PartitionId(2), command);
        Assert.Equal(command, rare.ToArray());
        Assert.Equal(command.Length, ArrayOf(rare).Length);

        CommandMemory.Copy(busy, command);
        Assert.Same(before, ArrayOf(CommandMemory.Copy(busy, command)));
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
