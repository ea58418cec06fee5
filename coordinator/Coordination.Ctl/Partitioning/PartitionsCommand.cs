using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Partitioning;

/// <summary>The command <c>partitions</c>: each partition with its replicas.</summary>
internal static class PartitionsCommand
{
    public static readonly Command Command = new(
        "partitions", "Shows the partitions and the state of their replicas", CoordinatorErrors.Explain(RunAsync))
    {
        IsAddition = true,
        ArgumentsMax = 0,
        Flags = [Flag.Duration("observe", "how long to count the writes; 0s for not at all", "1s")],
        Commands = [.. PartitionChangeCommands.All, DivideCommand.Command],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var time = invocation.Parsed.Duration("observe");
        if (time < TimeSpan.Zero || time > TimeSpan.FromHours(1))
        {
            throw CommandException.BadArguments("--observe must be between 0s and 1h");
        }

        var before = await ListAsync(invocation.Connection);
        var began = TimeProvider.System.GetTimestamp();
        await Task.Delay(time);
        var response = time > TimeSpan.Zero ? await ListAsync(invocation.Connection) : before;
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        var revisions = before.Partitions
            .SelectMany(static partition => partition.Replicas, static (partition, replica) => (partition, replica))
            .ToLookup(static one => (one.partition.Id, one.replica.MemberId), static one => one.replica.Revision);

        var listing = new Listing(
            "partition", "prefix", "stage", "member", "role", "applied", "behind", "problem", "keys", "size", "writes per second");
        foreach (var partition in response.Partitions)
        {
            var committed = partition.Replicas.Select(replica => replica.CommittedIndex).DefaultIfEmpty().Max();
            foreach (var replica in partition.Replicas)
            {
                var isReachable = replica.Unreachable.Length == 0;
                var hasSizes = replica.Revision > 0;
                var earlier = revisions[(partition.Id, replica.MemberId)].FirstOrDefault();
                var hasRate = time > TimeSpan.Zero && earlier > 0 && replica.Revision >= earlier;
                listing.Add(
                    partition.Id, partition.Prefix.ToStringUtf8(), partition.Stage.ToString().ToLowerInvariant(), replica.MemberName,
                    RoleOf(replica), new Cell(isReachable ? replica.AppliedIndex : null),
                    new Cell(isReachable ? committed - Math.Min(committed, replica.AppliedIndex) : null),
                    partition.FullMemberIds.Contains(replica.MemberId) ? new Cell("no space", CellColor.Red) : replica.Unreachable,
                    new Cell(hasSizes ? replica.KeyCount : null),
                    hasSizes ? new Cell(replica.SizeBytes, Shown: ByteSize.Format(replica.SizeBytes)) : new Cell(null),
                    new Cell(hasRate ? (long)Math.Ceiling((replica.Revision - earlier) / seconds) : null));
            }
        }

        invocation.Output.Write(listing.ToReply("The cluster has no partitions."));
        return ExitCode.Success;
    }

    public static Task<ListPartitionsResponse> ListAsync(Connection connection) => connection.CallAsync(
        static (server, call) => new Partitions.PartitionsClient(server.Calls).ListPartitionsAsync(new ListPartitionsRequest(), call));

    private static Cell RoleOf(Replica replica) => replica.Role switch
    {
        Role.Leader => new Cell("leader", CellColor.Green),
        Role.Follower => "follower",
        Role.Learner => "learner",
        _ => new Cell("unreachable", CellColor.Red),
    };
}
