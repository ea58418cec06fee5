using Coordination.Ctl.CommandLine;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Partitioning;

/// <summary>
/// The command <c>partitions repair</c>. Without <c>--force</c>, it only says what would be lost.
/// </summary>
internal static class PartitionRepairCommand
{
    public static async Task<string> RunAsync(Invocation invocation)
    {
        var request = new RepairPartitionRequest
        {
            PartitionId = PartitionChangeCommands.ReadPartition(invocation),
            MemberId = invocation.Parsed.Count > 1 ? await PartitionChangeCommands.FindMemberAsync(invocation, 1) : 0,
        };
        if (!invocation.Parsed.Is("force"))
        {
            throw new CommandException(ExitCode.Error, await DescribeLossAsync(invocation, request.PartitionId));
        }

        var response = await PartitionChangeCommands.CallAsync(
            invocation, (partitions, call) => partitions.RepairPartitionAsync(request, call));
        return $"partition {response.Partition.Id} replaces partition {request.PartitionId}, with the keys of the replica on "
            + string.Join(", ", response.Partition.Replicas.Select(static replica => replica.MemberName));
    }

    private static async Task<string> DescribeLossAsync(Invocation invocation, uint id)
    {
        var all = await PartitionChangeCommands.CallAsync(
            invocation, static (partitions, call) => partitions.ListPartitionsAsync(new ListPartitionsRequest(), call));
        Partition partition = all.Partitions.FirstOrDefault(partition => partition.Id == id)
            ?? throw new CommandException(ExitCode.Error, $"there is no partition {id}");
        string[] lost =
        [
            .. partition.Replicas.Where(static replica => replica.Unreachable.Length > 0).Select(static replica => replica.MemberName),
        ];
        return lost.Length == 0
            ? $"all replicas of partition {id} respond, so it needs no repair"
            : partition.Stage == Stage.Creating
            ? $"the creation of partition {id} waits for {string.Join(", ", lost)}. Start these members, or repeat the command with --force"
            : $"the replicas of partition {id} on {string.Join(", ", lost)} do not respond. If you can start these members, do that "
                + "instead. A repair loses the changes that only they have, and the partition's history; they delete their replicas when "
                + "they return. Make sure that they do not run now, and repeat the command with --force";
    }
}
