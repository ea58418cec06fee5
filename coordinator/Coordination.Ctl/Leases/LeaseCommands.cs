using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Leases;

/// <summary>The commands <c>lease ...</c>, except for keep-alive.</summary>
internal static class LeaseCommands
{
    public static readonly Command Command = new("lease", "Lease related commands")
    {
        Commands =
        [
            new Command("grant", "Creates leases", GrantAsync) { Arguments = "<ttl>" },
            KeepAliveCommand.Command,
            new Command("list", "List all active leases", ListAsync),
            new Command("revoke", "Revokes leases", RevokeAsync) { Arguments = "<leaseID>" },
            new Command("timetolive", "Get lease information", ShowAsync)
            {
                Arguments = "<leaseID>",
                Flags = [Flag.Switch("keys", "Get keys attached to this lease")],
            },
        ],
    };

    /// <summary>Reads the id in the arguments.</summary>
    public static long ReadLease(ParsedArguments parsed, string error) => GoValues.ReadId(parsed.Require(1, error)[0], "bad lease ID arg");

    private static async Task<int> GrantAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(1, "lease grant command needs TTL argument");
        var ttl = GoValues.ParseNumber(parsed[0])
            ?? throw CommandException.BadArguments($"bad TTL ({GoValues.FindNumberError(parsed[0], "ParseInt")})");
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = ttl }, call));
        invocation.Output.Write(new Reply(output => output.Line($"lease {response.ID:x16} granted with TTL({response.TTL}s)"))
        {
            Message = response.Header,
            Json = LeaseReplies.Json(response.Header, ("ID", response.ID), ("TTL", response.TTL), ("Error", response.Error)),
            Fields = lines => lines.Header(response.Header).Value("ID", response.ID).Value("TTL", response.TTL),
        });
        return ExitCode.Success;
    }

    private static async Task<int> RevokeAsync(Invocation invocation)
    {
        var lease = ReadLease(invocation.Parsed, "lease revoke command needs 1 argument");
        try
        {
            var response = await invocation.Connection.CallAsync(
                (server, call) => server.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease, Reason = "removed" }, call));
            invocation.Output.Write(new Reply(output => output.Line($"lease {lease:x16} revoked"))
            {
                Message = response,
                Fields = lines => lines.Header(response.Header),
                ProtobufError = "marshal unsupported for type clientv3.LeaseRevokeResponse",
            });
            return ExitCode.Success;
        }
        catch (Grpc.Core.RpcException error)
        {
            throw new CommandException(ExitCode.Error, $"failed to revoke lease ({Connections.ErrorText.Of(error)})");
        }
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var response = await invocation.Connection.CallAsync(
            static (server, call) => server.Leases.LeaseLeasesAsync(new LeaseLeasesRequest(), call));
        var ids = response.Leases.Select(static lease => $"{lease.ID:x16}");
        invocation.Output.Write(new Reply(ids.Prepend($"found {response.Leases.Count} leases"))
        {
            Message = response.Header,
            Json = LeaseReplies.Json(response.Header, ("leases", response.Leases.Select(lease => GoJson.Object(("id", lease.ID))))),
            Fields = lines =>
            {
                lines.Header(response.Header);
                foreach (var lease in response.Leases)
                {
                    lines.Value("ID", lease.ID);
                }
            },
        });
        return ExitCode.Success;
    }

    private static async Task<int> ShowAsync(Invocation invocation)
    {
        var lease = ReadLease(invocation.Parsed, "lease timetolive command needs lease ID as argument");
        var hasKeys = invocation.Parsed.Is("keys");
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease, Keys = hasKeys }, call));
        invocation.Output.Write(LeaseReplies.Of(response, hasKeys));
        return ExitCode.Success;
    }
}
