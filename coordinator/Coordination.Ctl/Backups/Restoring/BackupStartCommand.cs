using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Maintenance;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>The command <c>backup start</c>.</summary>
internal static class BackupStartCommand
{
    public static readonly Command Command = new("start", "Restores a cluster of three on this machine, and runs it", RunAsync)
    {
        Arguments = "<place>",
        ArgumentsMax = 1,
        Description = "The members listen on 127.0.0.1. Ctrl-C stops them; their data and logs stay in --data-dir.",
        Flags =
        [
            .. RestorePoint.Flags,
            BackupRestoreCommand.BumpRevision,
            Flag.Text("client-ports", "the port for clients of each member", "2379,22379,32379"),
            Flag.Text("data-dir", "a new folder for the members", "restored"),
            Flag.Text("peer-ports", "the port for other members of each member", "2380,22380,32380"),
            Flag.Text("server", "the server program [default: coordinator, beside this program or in PATH]"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var program = LocalMember.FindProgram(parsed.Text("server"));
        var members = LocalMember.Plan(parsed.Text("data-dir"), parsed.Text("client-ports"), parsed.Text("peer-ports"));
        var time = await RestoreAsync(parsed, members);
        using var signals = new ProcessSignals();
        try
        {
            members.ForEach(member => member.Start(program));
            foreach (var member in members)
            {
                await member.WaitUntilReadyAsync(members, signals.Stopping);
            }

            var endpoints = string.Join(',', members.Select(static member => member.ClientUrl));
            invocation.Output.Line($"The cluster serves the state of {time} at --endpoints={endpoints}. Ctrl-C stops it.");
            await Task.WhenAll(members.Select(member => member.WaitForExitAsync(signals.Stopping)));
            signals.Stopping.ThrowIfCancellationRequested();
            throw new CommandException(ExitCode.Error, $"All members have ended. Their logs are in {parsed.Text("data-dir")}.");
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
        finally
        {
            members.ForEach(static member => member.Dispose());
        }
    }

    /// <summary>Creates the data directories, and returns the time of their state.</summary>
    private static async Task<string> RestoreAsync(ParsedArguments parsed, List<LocalMember> members)
    {
        var cluster = string.Join(',', members.Select(static member => $"{member.Name}={member.PeerUrl}"));
        var requests = members.ConvertAll(member => BackupRestoreCommand.ReadRequest(parsed with
        {
            Known = BackupRestoreCommand.Command.Flags,
            Values = new Dictionary<string, string>(parsed.Values)
            {
                ["name"] = member.Name,
                ["data-dir"] = member.DataDirectory,
                ["initial-advertise-peer-urls"] = member.PeerUrl,
                ["initial-cluster"] = cluster,
            },
        }));
        using var point = await RestorePoint.FindAsync(parsed);
        var snapshot = await point.WriteSnapshotAsync();
        requests.ForEach(request => SnapshotRestoreCommand.Restore(request with { Path = snapshot }));
        return point.Time;
    }
}
