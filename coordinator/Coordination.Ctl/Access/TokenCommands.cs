using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Access;

/// <summary>The commands <c>token ...</c>. They need the role root.</summary>
internal static class TokenCommands
{
    public static readonly Command Command = new("token", "Manages the tokens with which members and proxies join a cluster")
    {
        IsAddition = true,
        Commands =
        [
            new Command("create", "Prints a new token for 'coordinator --join' or 'coordination-proxy --join'", CreateAsync)
            {
                ArgumentsMax = 0,
                Description = "Any number of machines can join with it until it expires. Keep it secret: a member can read all data.",
                Flags =
                [
                    Flag.Switch("proxy", "create a token for proxies, which cannot add a member"),
                    Flag.Duration("ttl", "time for which the token is valid", "1h"),
                ],
            },
            new Command("list", "Lists the valid tokens, without their secrets", ListAsync) { ArgumentsMax = 0 },
            new Command("revoke", "Deletes a token; members and proxies that have joined with it stay", RevokeAsync)
            {
                Arguments = "<id>",
                ArgumentsMax = 1,
            },
        ],
    };

    private static async Task<int> CreateAsync(Invocation invocation)
    {
        var request = new CreateJoinTokenRequest
        {
            TtlSeconds = (long)invocation.Parsed.Duration("ttl").TotalSeconds,
            IsForProxies = invocation.Parsed.Is("proxy"),
        };
        var created = await invocation.Connection.CallAsync(
            (server, call) => new Trust.TrustClient(server.Calls).CreateJoinTokenAsync(request, call));
        if (created.Info.IsForProxies != request.IsForProxies)
        {
            throw new CommandException(ExitCode.Error, "This member cannot create tokens for proxies. Upgrade all members.");
        }

        await Console.Error.WriteLineAsync(
            $"Token {created.Info.Id} is valid until {ExpiryOf(created.Info)}. On a new machine, run: "
            + $"{(request.IsForProxies ? "coordination-proxy" : "coordinator --address=HOST")} --join=TOKEN");
        var json = GoJson.Object(("id", created.Info.Id), ("expires", ExpiryOf(created.Info)), ("token", created.Token));
        invocation.Output.Write(new Reply([created.Token]) { Json = json });
        return ExitCode.Success;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var listed = await invocation.Connection.CallAsync(
            static (server, call) => new Trust.TrustClient(server.Calls).ListJoinTokensAsync(new(), call));
        var listing = new Listing("token", "expires", "for");
        foreach (var token in listed.Tokens)
        {
            listing.Add(token.Id, ExpiryOf(token), token.IsForProxies ? "proxies" : "members");
        }

        invocation.Output.Write(listing.ToReply("There is no valid token. Create one with: coordctl token create"));
        return ExitCode.Success;
    }

    private static async Task<int> RevokeAsync(Invocation invocation)
    {
        // A whole token has its id in the second part. Its secret must not reach the audit log.
        var text = invocation.Parsed.Require(1, "name the token by its id; 'coordctl token list' shows all")[0].Trim();
        var request = new RevokeJoinTokenRequest { Id = (text.Split('.') is [_, var id, ..] ? id : text).ToLowerInvariant() };
        await invocation.Connection.CallAsync((server, call) => new Trust.TrustClient(server.Calls).RevokeJoinTokenAsync(request, call));
        invocation.Output.Line($"Token {request.Id} revoked.");
        return ExitCode.Success;
    }

    private static string ExpiryOf(JoinTokenInfo token) => $"{DateTimeOffset.FromUnixTimeSeconds(token.Expires):s}Z";
}
