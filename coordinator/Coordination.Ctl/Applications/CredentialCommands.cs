using System.Diagnostics;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Grpc.Core;

namespace Coordination.Ctl.Applications;

/// <summary>The commands <c>app credentials</c>, <c>app rotate</c> and <c>app retire</c>. They keep no state between runs.</summary>
internal static class CredentialCommands
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private static readonly Flag Wait = Flag.Duration("wait", "wait this long for the old credentials to be unused, and retire them", "0s");

    private static readonly Flag Idle = Flag.Duration(
        "idle", "time without requests and streams after which a credential is unused", $"{CredentialReport.IdleMinutesDefault}m");

    public static readonly Command List = new("credentials", "Lists the credentials of an application, and their clients", ListAsync)
    {
        Arguments = "<name>",
        ArgumentsMax = 1,
    };

    public static readonly Command Rotate = new("rotate", "Adds a password to an application, and prints its setting", RotateAsync)
    {
        Arguments = "<name>",
        ArgumentsMax = 1,
        Description = "The old passwords keep working until --wait or 'coordctl app retire' finds them unused.",
        Flags = [Idle, Wait],
    };

    public static readonly Command Retire = new("retire", "Deletes the old credentials of an application, if they are unused", RetireAsync)
    {
        Arguments = "<name> [credential]",
        ArgumentsMax = 2,
        Description = "Without a credential, it retires all passwords except the newest, which a client must have used.",
        Flags = [Flag.Switch("force", "retire them although their clients lose their access and locks"), Idle, Wait],
    };

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var name = AppCommands.NameOf(invocation);
        var store = new ApplicationStore(invocation);
        await store.GetAsync(name);
        var report = await CredentialReport.GetAsync(store, name);
        await (report.Gap is { } gap ? Console.Error.WriteLineAsync(gap) : Task.CompletedTask);
        invocation.Output.Write(report.List().ToReply($"The application {name} has no credential."));
        return ExitCode.Success;
    }

    private static async Task<int> RotateAsync(Invocation invocation)
    {
        var name = AppCommands.NameOf(invocation);
        if (invocation.Output.Format is not (OutputFormat.Simple or OutputFormat.Json))
        {
            throw CommandException.BadArguments("the new setting can be printed only with --write-out=simple or json");
        }

        var store = new ApplicationStore(invocation);
        var (application, report) = (await store.GetAsync(name), await CredentialReport.GetAsync(store, name));
        var old = await ListPasswordsAsync(store, application, report);
        if (old.Count == 0 && report.Credentials.Any())
        {
            throw new CommandException(ExitCode.Error, $"The application '{name}' has no password. See 'coordctl app credentials {name}'.");
        }

        var (cluster, password) = (await ConnectionSetting.ReadAsync(invocation.Connection), ConnectionSetting.CreatePassword());
        var user = await store.Credentials.AddAsync(application, password);
        var setting = cluster.Write(user, password);
        await Console.Error.WriteLineAsync($"Credential {user} added. Deploy this setting. The password is not shown again:");
        var json = GoJson.Object(("application", name), ("credential", user), ("endpoints", setting));
        invocation.Output.Write(new Reply([setting]) { Json = json });
        var clients = old.Select(one => report.DescribeClients(one, invocation.Parsed.Duration("idle"))).OfType<string>();
        await Console.Error.WriteLineAsync(invocation.Parsed.Has("wait")
            ? await DeleteUnusedAsync(invocation, application, old, user, isForced: false)
            : string.Join('\n', clients.Append($"When all clients have the new setting, run: coordctl app retire {name}")));
        return ExitCode.Success;
    }

    private static async Task<int> RetireAsync(Invocation invocation)
    {
        var (name, isForced) = (AppCommands.NameOf(invocation), invocation.Parsed.Is("force"));
        var store = new ApplicationStore(invocation);
        var (application, report) = (await store.GetAsync(name), await CredentialReport.GetAsync(store, name));
        if (invocation.Parsed.Arguments is [_, var named])
        {
            invocation.Output.Line((await store.Credentials.ListAsync(application)).Exists(credential => credential.User == named)
                ? await DeleteUnusedAsync(invocation, application, [named], successor: null, isForced)
                : throw new CommandException(
                    ExitCode.Error, $"'{named}' was not created for '{name}'. See 'coordctl app credentials {name}'."));
        }
        else
        {
            var all = await ListPasswordsAsync(store, application, report);
            invocation.Output.Line(await DeleteUnusedAsync(invocation, application, [.. all.SkipLast(1)], all.LastOrDefault(), isForced));
        }

        return ExitCode.Success;
    }

    private static async Task<List<string>> ListPasswordsAsync(ApplicationStore store, Application application, CredentialReport report) =>
    [
        .. (await store.Credentials.ListAsync(application)).Select(static credential => credential.User)
            .Where(user => report.Find(user) is not { HasPassword: false }),
    ];

    /// <summary>Deletes users when that breaks no client, and returns the message for the operator.</summary>
    private static async Task<string> DeleteUnusedAsync(
        Invocation invocation, Application application, List<string> users, string? successor, bool isForced)
    {
        var (store, name) = (new ApplicationStore(invocation), application.Name);
        if (users.Count == 0)
        {
            return $"The application {name} has no old password.";
        }

        var isUnused = await WaitUntilUnusedAsync(invocation, name, users, successor);

        // Another command can have retired the successor during the wait.
        if ((await store.Credentials.ListAsync(application)).TrueForAll(credential => users.Contains(credential.User)))
        {
            throw new CommandException(ExitCode.Error, $"'{name}' would have no credential left. Run 'coordctl app rotate {name}' first.");
        }

        if (!isUnused && !isForced)
        {
            var command = $"coordctl app retire {name}{(successor is null ? $" {users[0]}" : "")}";
            throw new CommandException(ExitCode.Error, $"Nothing was retired. Run '{command}' later, or with --force to cut off clients.");
        }

        foreach (var user in users)
        {
            await store.Accounts.DeleteUserAsync(user);
        }

        await store.Credentials.PrepareAsync(application, application.Grants);
        await Console.Error.WriteLineAsync("Make a backup now. A restore of an earlier one brings back the earlier credentials.");
        return $"Retired from {name}: {string.Join(", ", users)}.";
    }

    /// <summary>Prints the obstacles whenever they change. Returns false if some remain after <c>--wait</c>.</summary>
    private static async Task<bool> WaitUntilUnusedAsync(Invocation invocation, string name, List<string> users, string? successor)
    {
        var (store, began, shown) = (new ApplicationStore(invocation), Stopwatch.GetTimestamp(), "");
        while (string.Join('\n', await FindObstaclesAsync()) is { Length: > 0 } obstacles)
        {
            await (obstacles == shown ? Task.CompletedTask : Console.Error.WriteLineAsync(obstacles));
            shown = obstacles;
            if (Stopwatch.GetElapsedTime(began) >= invocation.Parsed.Duration("wait"))
            {
                return false;
            }

            await Task.Delay(PollInterval);
        }

        return true;

        async Task<List<string>> FindObstaclesAsync()
        {
            try
            {
                return await store.Accounts.AreEnabledAsync()
                    ? (await CredentialReport.GetAsync(store, name)).FindObstacles(users, successor, invocation.Parsed.Duration("idle"))
                    : ["Users are disabled, so members do not know which credential a client has."];
            }
            catch (RpcException failure) when (failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
            {
                return ["The cluster does not respond."];
            }
        }
    }
}
