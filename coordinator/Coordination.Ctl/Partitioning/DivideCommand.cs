using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Partitioning;

/// <summary>The command <c>partitions divide</c>.</summary>
internal static class DivideCommand
{
    public static readonly Command Command = new(
        "divide", "Divides partitions that are too large or too busy, and joins them again", CoordinatorErrors.Explain(RunAsync))
    {
        Arguments = "<prefix>",
        ArgumentsMax = 1,
        Description = "Name a prefix whose folders are independent, such as tenants/ for tenants/a/ and tenants/b/; '' for the top level.\n"
            + "The keys of a folder stay together. Transactions and watches from a revision cannot span partitions.\n"
            + "A partition that would break open watches or recent requests of clients is created only with --force.\n"
            + "Only partitions that this command has created are joined, when they are small and quiet.",
        Flags =
        [
            Flag.Switch("apply", "makes the proposed changes"),
            Flag.Duration("every", "the time between checks; 0s for a single one", "0s"),
            ClientConflicts.Force,
            Flag.Duration("join-after", "how long all checks must find a partition small and quiet before it is joined", "24h"),
            Flag.Number("max-bytes", "the size that a partition should not exceed", 1_000_000_000),
            Flag.Number("max-writes", "the writes per second that a partition should not exceed", 10_000),
            Flag.Duration("observe", "how long to count the writes", "10s"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        Require(parsed.Count == 1, "<prefix> is missing: name one whose folders are independent, such as tenants/");
        Require(parsed[0].Length == 0 || parsed[0].EndsWith('/'), $"the prefix must end with a slash: '{parsed[0]}/'");
        Require(parsed.Number("max-bytes") > 0 && parsed.Number("max-writes") > 0, "--max-bytes and --max-writes must be positive");
        Require(parsed.Duration("observe").TotalSeconds is >= 1 and <= 3600, "--observe must be between 1s and 1h");
        var every = parsed.Duration("every");
        Require(every.TotalHours is >= 0 and <= 24, "--every must be between 0s and 24h");
        Require(parsed.Duration("join-after") >= TimeSpan.Zero, "--join-after must not be negative");

        var quiet = new QuietTimes(parsed.Duration("join-after"), TimeProvider.System);
        using var signals = new ProcessSignals();
        try
        {
            await (every > TimeSpan.Zero
                ? RepeatAsync(invocation, every, quiet, signals.Stopping)
                : CheckAsync(invocation, 0, quiet, signals.Stopping));
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            return every > TimeSpan.Zero ? ExitCode.Success : throw new CommandException(ExitCode.Interrupted, "the check was stopped");
        }

        return ExitCode.Success;
    }

    private static async Task RepeatAsync(Invocation invocation, TimeSpan every, QuietTimes quiet, CancellationToken stopping)
    {
        for (var failures = 0; ;)
        {
            try
            {
                await CheckAsync(invocation, failures, quiet, stopping);
            }
            catch (Exception failure) when (failure is RpcException or CommandException)
            {
                failures++;
                await Console.Error.WriteLineAsync(
                    $"warning: the check failed, and is repeated: {ErrorText.Of(failure)}", CancellationToken.None);
            }

            await Task.Delay(every, stopping);
        }
    }

    private static async Task CheckAsync(Invocation invocation, int firstServer, QuietTimes quiet, CancellationToken stopping)
    {
        // Each check signs in again, because tokens expire.
        using var connection = invocation.ConnectToMembers(firstServer);
        var parsed = invocation.Parsed;
        await Console.Error.WriteLineAsync($"Counting the writes for {parsed.Text("observe")} ...", CancellationToken.None);
        var proposals = await new Division(connection, parsed[0], parsed.Number("max-bytes"), parsed.Number("max-writes"), quiet)
            .ProposeAsync(parsed.Duration("observe"), stopping);

        var listing = new Listing("partition", "load", "new prefix", "remark");
        proposals.ForEach(proposal => listing.Add(
            proposal.Partition, proposal.Load, proposal.Prefix?.ToStringUtf8(),
            proposal.Conflicts is [var first, ..] ? $"{proposal.Remark}, but {first.Description}" : proposal.Remark));
        invocation.Output.Write(listing.ToReply("No partition is too large or too busy."));

        Division.Proposal[] refused = [.. proposals.Where(proposal => proposal.Conflicts.Count > 0 && !parsed.Is("force"))];
        ByteString[] prefixes = [.. proposals.Except(refused).Select(static proposal => proposal.Prefix).OfType<ByteString>()];
        uint[] joined = [.. proposals.Where(static proposal => proposal.IsJoined).Select(static proposal => proposal.Partition)];
        if (parsed.Is("apply"))
        {
            await CreateAsync(connection, prefixes, stopping);
            await JoinAsync(connection, joined, stopping);
            if (refused.Length > 0)
            {
                throw ClientConflicts.Refuse(refused.Select(static each => ClientConflicts.Describe(each.Prefix!, each.Conflicts)));
            }
        }
        else if (prefixes.Length + joined.Length > 0)
        {
            await Console.Error.WriteLineAsync(
                "Nothing was changed. --apply makes these changes; requests wait while their keys move.", CancellationToken.None);
        }
    }

    private static async Task CreateAsync(Connection connection, ByteString[] prefixes, CancellationToken stopping)
    {
        foreach (var prefix in prefixes)
        {
            stopping.ThrowIfCancellationRequested();
            var request = new CreatePartitionRequest { Prefix = prefix, Automatic = true };
            var created = await connection.CallAsync(
                (server, call) => new Partitions.PartitionsClient(server.Calls).CreatePartitionAsync(request, call),
                Timeout.InfiniteTimeSpan);
            await Console.Error.WriteLineAsync(
                $"Partition {created.Partition.Id} has the keys of '{prefix.ToStringUtf8()}'.", CancellationToken.None);
        }
    }

    private static async Task JoinAsync(Connection connection, uint[] partitions, CancellationToken stopping)
    {
        foreach (var partition in partitions)
        {
            stopping.ThrowIfCancellationRequested();
            var request = new JoinPartitionRequest { PartitionId = partition };
            var joined = await connection.CallAsync(
                (server, call) => new Partitions.PartitionsClient(server.Calls).JoinPartitionAsync(request, call),
                Timeout.InfiniteTimeSpan);
            await Console.Error.WriteLineAsync(
                $"Partition {joined.PartitionId} has the keys of partition {partition}.", CancellationToken.None);
        }
    }

    private static void Require(bool holds, string error)
    {
        if (!holds)
        {
            throw CommandException.BadArguments(error);
        }
    }
}
