using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Access;

/// <summary>The command <c>ca address</c>.</summary>
internal static class ClusterAddressCommand
{
    public static readonly Command Command = new("address", "Shows or sets the DNS name that leads to any member", RunAsync)
    {
        Arguments = "[host[:port]]",
        ArgumentsMax = 1,
        Description = "All members add the name to their certificates. New connection settings and tokens begin with it.",
        Flags = [Flag.Switch("force", "replace or remove an address that clients may use"), Flag.Switch("none", "remove the address")],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var url = parsed.Count == 0 ? "" : ClusterAddress.FindUrl(parsed[0]);
        if (url is null || (parsed.Count > 0 && parsed.Is("none")))
        {
            throw CommandException.BadArguments($"give either --none, or the address as {ClusterAddress.Form}");
        }

        var connection = invocation.Connection;
        var current = (await connection.FindAuthorityAsync())?.ClusterUrl
            ?? throw new CommandException(ExitCode.Error, "This cluster has no built-in CA. Add the name to your own certificates.");
        if (parsed.Count == 0 && !parsed.Is("none"))
        {
            invocation.Output.Line(current.Length > 0
                ? current
                : throw new CommandException(ExitCode.Error, "The cluster has no address. Set one with: coordctl ca address HOST"));
            return ExitCode.Success;
        }

        if (current.Length > 0 && current != url && !parsed.Is("force"))
        {
            var users = from setting in await connection.ListSettingsAsync() where setting.HasClusterUrl select setting.User;
            throw new CommandException(
                ExitCode.Error,
                $"Nothing was changed. {current} would stop working. Users whose connection settings are known to have it: "
                + $"{string.Join(", ", users.DefaultIfEmpty("none"))}. Check that all clients list a current member, and add --force.");
        }

        var request = new SetClusterAddressRequest { Address = parsed.Count > 0 ? parsed[0] : "" };
        await connection.CallAsync((server, call) => new Trust.TrustClient(server.Calls).SetClusterAddressAsync(request, call));
        invocation.Output.Line(url.Length == 0
            ? "The cluster has no address now."
            : $"The cluster's address is {url}. Add it to existing connection settings, and run 'coordctl context refresh'.");
        return ExitCode.Success;
    }
}
