using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Partitioning;

/// <summary>Asks the cluster what a new partition would break for its clients.</summary>
internal static class ClientConflicts
{
    public static readonly Flag Force = Flag.Switch("force", "creates a partition although it breaks watches or requests of clients");

    private const int ShownMax = 10;

    /// <summary>Returns the conflicts. Unchecked members cause only a warning, so that an outage or upgrade blocks nothing.</summary>
    public static async Task<IReadOnlyList<PartitionConflict>> FindAsync(Connection connection, ByteString prefix)
    {
        try
        {
            var request = new CheckPartitionRequest { Prefix = prefix };
            var found = await connection.CallAsync(
                (server, call) => new Partitions.PartitionsClient(server.Calls).CheckPartitionAsync(request, call),
                connection.Timeout + TimeSpan.FromSeconds(3));
            if (found.UncheckedMembers.Count > 0)
            {
                await Console.Error.WriteLineAsync($"warning: the clients of {string.Join(", ", found.UncheckedMembers)} were not checked: "
                    + "no response, or an earlier release");
            }

            return found.Conflicts;
        }
        catch (RpcException unknown) when (unknown.StatusCode == StatusCode.Unimplemented)
        {
            // Etcd gets its error from the next request.
            await Console.Error.WriteLineAsync("warning: the clients were not checked: the server cannot do that");
            return [];
        }
    }

    /// <summary>Returns a line for the prefix, and one for each conflict.</summary>
    public static string Describe(ByteString prefix, IReadOnlyList<PartitionConflict> conflicts) => string.Join('\n', conflicts
        .Select(static conflict => $"  {conflict.Description}{(conflict.MemberName.Length > 0 ? $" (member {conflict.MemberName})" : "")}")
        .Distinct(StringComparer.Ordinal).Take(ShownMax)
        .Prepend($"a partition for '{prefix.ToStringUtf8()}' would break clients:"));

    public static CommandException Refuse(IEnumerable<string> descriptions) => new(
        ExitCode.Error,
        $"{string.Join('\n', descriptions)}\nChoose a prefix that keeps these keys together, or change the clients. "
        + "Requests count for 10 minutes. --force creates the partition anyway.");
}
