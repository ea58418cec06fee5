using Coordination.Ctl.Applications;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Contexts;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Access;

/// <summary>The commands <c>user ...</c>.</summary>
internal static class UserCommands
{
    private static readonly Flag Interactive = Flag.Switch(
        "interactive", "Ask for the password on the terminal; false reads it from stdin without a prompt", value: true);

    public static readonly Command Command = new("user", "User related commands")
    {
        Commands =
        [
            new Command("add", "Adds a new user", AddAsync)
            {
                Arguments = "<user name or user:password>",
                Flags =
                [
                    Interactive,
                    Flag.Text("new-user-password", "Supply password from the command line flag"),
                    Flag.Switch("no-password", "Create a user without password (CN based auth only)"),
                ],
            },
            new Command("delete", "Deletes a user", DeleteAsync) { Arguments = "<user name>" },
            new Command("get", "Gets detailed information of a user", GetAsync)
            {
                Arguments = "<user name>",
                Flags = [Flag.Switch("detail", "Show permissions of roles granted to the user")],
            },
            new Command("grant-role", "Grants a role to a user", GrantAsync) { Arguments = "<user name> <role name>" },
            new Command("list", "Lists all users", ListAsync),
            new Command("passwd", "Changes password of user", ChangePasswordAsync) { Arguments = "<user name>", Flags = [Interactive] },
            new Command("revoke-role", "Revokes a role from a user", RevokeAsync) { Arguments = "<user name> <role name>" },
        ],
    };

    private static async Task<int> AddAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var user = parsed.Require(1, "user add command requires user name as its argument")[0];
        var password = "";
        var hasPassword = !parsed.Is("no-password");
        if (hasPassword && parsed.Text("new-user-password") is { Length: > 0 } given)
        {
            password = given;
        }
        else if (hasPassword && user.Split(':', 2) is [var name, var rest])
        {
            (user, password) = (name, rest);
        }
        else if (hasPassword)
        {
            password = ReadPassword(parsed, user);
        }

        if (user.Length == 0)
        {
            throw CommandException.BadArguments("empty user name is not allowed");
        }

        // Older servers only know the password.
        var request = new AuthUserAddRequest
        {
            Name = user,
            Password = password,
            Options = new UserAddOptions { NoPassword = !hasPassword },
        };
        var response = await invocation.Connection.CallAsync((server, call) => server.Auth.UserAddAsync(request, call));
        invocation.Output.Write(HeaderReply.Of(response, response.Header, $"User {user} created"));
        return ExitCode.Success;
    }

    private static async Task<int> DeleteAsync(Invocation invocation)
    {
        var user = invocation.Parsed.Require(1, "user delete command requires user name as its argument")[0];
        await ClientWarnings.ForUserAsync(invocation, user);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Auth.UserDeleteAsync(new AuthUserDeleteRequest { Name = user }, call));
        invocation.Output.Write(HeaderReply.Of(response, response.Header, $"User {user} deleted"));
        return ExitCode.Success;
    }

    private static async Task<int> GetAsync(Invocation invocation)
    {
        var user = invocation.Parsed.Require(1, "user get command requires user name as its argument")[0];
        var connection = invocation.Connection;
        var response = await connection.CallAsync(
            (server, call) => server.Auth.UserGetAsync(new AuthUserGetRequest { Name = user }, call));
        if (!invocation.Parsed.Is("detail"))
        {
            invocation.Output.Write(new Reply(output =>
                output.Line($"User: {user}").Line($"Roles:{string.Concat(response.Roles.Select(role => $" {role}"))}"))
            {
                Message = response,
            });
            return ExitCode.Success;
        }

        invocation.Output.Line($"User: {user}");
        foreach (var role in response.Roles)
        {
            var permissions = await connection.CallAsync(
                (server, call) => server.Auth.RoleGetAsync(new AuthRoleGetRequest { Role = role }, call));
            invocation.Output.Line("");
            invocation.Output.Write(RoleReplies.Of(role, permissions));
        }

        return ExitCode.Success;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        invocation.Parsed.Require(0, "user list command requires no arguments");
        var response = await invocation.Connection.CallAsync(
            static (server, call) => server.Auth.UserListAsync(new AuthUserListRequest(), call));
        invocation.Output.Write(new Reply(response.Users) { Message = response });
        return ExitCode.Success;
    }

    private static async Task<int> ChangePasswordAsync(Invocation invocation)
    {
        var user = invocation.Parsed.Require(1, "user passwd command requires user name as its argument")[0];

        // A person can cancel at the prompt after the warning. A script sends the new password before that of --user.
        var piped = Console.IsInputRedirected ? ReadPassword(invocation.Parsed, user) : null;
        await ClientWarnings.ForUserAsync(invocation, user);
        var request = new AuthUserChangePasswordRequest { Name = user, Password = piped ?? ReadPassword(invocation.Parsed, user) };
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Auth.UserChangePasswordAsync(request, call));
        invocation.Output.Write(HeaderReply.Of(response, response.Header, "Password updated"));
        if (ContextSettings.SavePassword(invocation.Parsed, invocation.Settings, user, request.Password) is { } context)
        {
            await Console.Error.WriteLineAsync($"The context {context} has the new password. Other machines need it, too.");
        }

        return ExitCode.Success;
    }

    private static async Task<int> GrantAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(2, "user grant command requires user name and role name as its argument");
        var (user, role) = (parsed[0], parsed[1]);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = user, Role = role }, call));
        invocation.Output.Write(HeaderReply.Of(response, response.Header, $"Role {role} is granted to user {user}"));
        return ExitCode.Success;
    }

    private static async Task<int> RevokeAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(2, "user revoke-role requires user name and role name as its argument");
        var (user, role) = (parsed[0], parsed[1]);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Auth.UserRevokeRoleAsync(new AuthUserRevokeRoleRequest { Name = user, Role = role }, call));
        invocation.Output.Write(HeaderReply.Of(response, response.Header, $"Role {role} is revoked from user {user}"));
        return ExitCode.Success;
    }

    private static string ReadPassword(ParsedArguments parsed, string user)
    {
        if (!parsed.Is("interactive"))
        {
            return Console.In.ReadLine() ?? "";
        }

        var password = PasswordPrompt.Prompt($"Password of {user}: ");
        return PasswordPrompt.Prompt($"Type password of {user} again for confirmation: ") == password
            ? password
            : throw CommandException.BadArguments("given passwords are different");
    }
}
