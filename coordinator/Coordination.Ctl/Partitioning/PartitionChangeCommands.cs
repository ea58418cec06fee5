using System.Globalization;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Overview;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Ctl.Partitioning;

/// <summary>
/// The commands <c>partitions create</c>, <c>join</c>, <c>drop</c>, <c>repair</c>, <c>move-leader</c>, <c>move-replica</c> and
/// <c>compact</c>.
/// </summary>
internal static class PartitionChangeCommands
{
    public static readonly IReadOnlyList<Command> All =
    [
        Define("create", "Creates a partition for the keys with a prefix", "<prefix>", CreateAsync) with
        {
            Description = "Refuses if the prefix separates keys that open watches or recent requests of clients use together.",
            Flags =
            [
                ClientConflicts.Force,
                Flag.Number("replicas", "the number of replicas; 0 for three, or one for each member of a smaller cluster"),
            ],
        },
        Define("join", "Moves the keys of a small partition to the surrounding one, and drops it", "<partition>", JoinAsync) with
        {
            Description = "The partition can have up to 8 MiB of keys and values. The history of both partitions is compacted.",
        },
        Define("drop", "Drops an empty partition", "<partition>", DropAsync) with
        {
            Flags = [Flag.Switch("force", "drops a partition that has lost the majority of its replicas, with all its keys")],
        },
        Define(
            "repair", "Continues a partition that has lost the majority of its replicas with a remaining one", "<partition> [member]",
            PartitionRepairCommand.RunAsync) with
        {
            Flags = [Flag.Switch("force", "accepts that changes are lost which only the lost replicas have")],
        },
        Define("move-leader", "Makes a member the leader of a partition", "<partition> <member>", MoveLeaderAsync),
        Define("move-replica", "Moves a replica to another member", "<partition> <from> <to>", MoveReplicaAsync),
        Define("compact", "Compacts the history of a partition before a revision, or all of it", "<partition> [revision]", CompactAsync),
    ];

    private static Command Define(string name, string summary, string arguments, Func<Invocation, Task<string>> run)
    {
        var names = arguments.Split(' ');
        return new Command(name, summary, CoordinatorErrors.Explain(RunAsync)) { Arguments = arguments, ArgumentsMax = names.Length };

        async Task<int> RunAsync(Invocation invocation)
        {
            if (names.Skip(invocation.Parsed.Count).FirstOrDefault(static missing => missing[0] == '<') is { } needed)
            {
                throw CommandException.BadArguments($"{needed} is missing");
            }

            invocation.Output.Line(await run(invocation));
            return ExitCode.Success;
        }
    }

    private static async Task<string> CreateAsync(Invocation invocation)
    {
        var replicas = invocation.Parsed.Number("replicas");
        var request = new CreatePartitionRequest
        {
            Prefix = ByteString.CopyFromUtf8(invocation.Parsed[0]),
            ReplicaCount = replicas is >= 0 and <= int.MaxValue
                ? (uint)replicas
                : throw CommandException.BadArguments($"a partition cannot have {replicas} replicas"),
        };
        if (!invocation.Parsed.Is("force") && await ClientConflicts.FindAsync(invocation.Connection, request.Prefix) is [_, ..] conflicts)
        {
            throw ClientConflicts.Refuse([ClientConflicts.Describe(request.Prefix, conflicts)]);
        }

        var response = await CallAsync(
            invocation, (partitions, call) => partitions.CreatePartitionAsync(request, call));
        return $"partition {response.Partition.Id} created";
    }

    private static async Task<string> JoinAsync(Invocation invocation)
    {
        var request = new JoinPartitionRequest { PartitionId = ReadPartition(invocation) };
        var response = await CallAsync(invocation, (partitions, call) => partitions.JoinPartitionAsync(request, call));
        return $"partition {request.PartitionId} joined into partition {response.PartitionId}";
    }

    private static async Task<string> DropAsync(Invocation invocation)
    {
        var request = new DropPartitionRequest { PartitionId = ReadPartition(invocation), Force = invocation.Parsed.Is("force") };
        await CallAsync(invocation, (partitions, call) => partitions.DropPartitionAsync(request, call));
        return $"partition {request.PartitionId} dropped";
    }

    private static async Task<string> MoveLeaderAsync(Invocation invocation)
    {
        var request = new Protocol.V1.MoveLeaderRequest
        {
            PartitionId = ReadPartition(invocation),
            MemberId = await FindMemberAsync(invocation, 1),
        };
        await CallAsync(invocation, (partitions, call) => partitions.MoveLeaderAsync(request, call));
        return $"{invocation.Parsed[1]} leads partition {request.PartitionId}";
    }

    private static async Task<string> MoveReplicaAsync(Invocation invocation)
    {
        var request = new MoveReplicaRequest
        {
            PartitionId = ReadPartition(invocation),
            FromMemberId = await FindMemberAsync(invocation, 1),
            ToMemberId = await FindMemberAsync(invocation, 2),
        };
        await CallAsync(invocation, (partitions, call) => partitions.MoveReplicaAsync(request, call));
        return $"replica of partition {request.PartitionId} moved from {invocation.Parsed[1]} to {invocation.Parsed[2]}";
    }

    private static async Task<string> CompactAsync(Invocation invocation)
    {
        var revision = invocation.Parsed.Count > 1 ? invocation.Parsed[1] : "0";
        var request = new CompactPartitionRequest
        {
            PartitionId = ReadPartition(invocation),
            Revision = GoValues.ParseNumber(revision) ?? throw CommandException.BadArguments($"'{revision}' is not a revision"),
        };
        var response = await CallAsync(
            invocation, (partitions, call) => partitions.CompactPartitionAsync(request, call));
        return $"compacted revision {response.Revision} of partition {request.PartitionId}";
    }

    internal static uint ReadPartition(Invocation invocation) =>
        uint.TryParse(invocation.Parsed[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw CommandException.BadArguments(
                $"'{invocation.Parsed[0]}' is not the number of a partition; 'coordctl partitions' shows them");

    /// <summary>Finds a member by its name or its hexadecimal id.</summary>
    internal static async Task<ulong> FindMemberAsync(Invocation invocation, int argument)
    {
        var text = invocation.Parsed[argument];
        var members = await invocation.Connection.CallAsync(
            static (server, call) => server.Cluster.MemberListAsync(new MemberListRequest(), call));
        var isId = ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id);
        Member? member = members.Members.FirstOrDefault(member => member.Name == text)
            ?? members.Members.FirstOrDefault(member => isId && member.ID == id);
        return member?.ID ?? throw CommandException.BadArguments($"there is no member '{text}'; 'coordctl members' shows them");
    }

    /// <summary>Waits as long as the server does, which limits such requests itself.</summary>
    internal static Task<T> CallAsync<T>(
        Invocation invocation, Func<Partitions.PartitionsClient, Grpc.Core.CallOptions, Grpc.Core.AsyncUnaryCall<T>> call) =>
        invocation.Connection.CallAsync(
            (server, options) => call(new Partitions.PartitionsClient(server.Calls), options), Timeout.InfiniteTimeSpan);
}
