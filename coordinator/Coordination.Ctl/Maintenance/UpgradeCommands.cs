using Coordination.Ctl.CommandLine;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Maintenance;

/// <summary>The commands <c>upgrade ...</c>.</summary>
internal static class UpgradeCommands
{
    public static readonly Command Command = new("upgrade", "Completes an upgrade of the members")
    {
        IsAddition = true,
        Commands =
        [
            new Command("finalize", "Turns on the functions that the previous release cannot read, and so ends rollbacks", FinalizeAsync)
            {
                ArgumentsMax = 0,
                Description = "All members must run the new release. It cannot be undone, so make a backup first.",
            },
        ],
    };

    private static async Task<int> FinalizeAsync(Invocation invocation)
    {
        var request = new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Finalize };
        try
        {
            await invocation.Connection.CallAsync((server, call) => server.Maintenance.DowngradeAsync(request, call));
        }
        catch (RpcException error) when (
            error.Status is { StatusCode: StatusCode.Unimplemented } or { Detail: "etcdserver: unknown method" })
        {
            throw new CommandException(
                ExitCode.Error, "A member runs an earlier release; upgrade all members first. 'coordctl status' shows their versions.");
        }

        invocation.Output.Line("The upgrade is finalized. Earlier releases can no longer open the data.");
        return ExitCode.Success;
    }
}
