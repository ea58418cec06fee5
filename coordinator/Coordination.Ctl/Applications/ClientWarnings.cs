using Coordination.Ctl.CommandLine;
using Grpc.Core;

namespace Coordination.Ctl.Applications;

/// <summary>Names the running clients before a command withdraws their access. It never blocks the command, which may be urgent.</summary>
internal static class ClientWarnings
{
    public static Task ForApplicationAsync(ApplicationStore store, string application, string effect) =>
        UnlessRefusedAsync(WriteAsync(store, application, user: null, effect));

    /// <summary>Does nothing unless the user is a credential of an application.</summary>
    public static Task ForUserAsync(Invocation invocation, string user) =>
        UnlessRefusedAsync(WriteForUserAsync(new ApplicationStore(invocation), user));

    private static async Task WriteForUserAsync(ApplicationStore store, string user)
    {
        var roles = await store.Accounts.FindRolesAsync(user) ?? [];
        foreach (var role in roles.Where(static role => role.StartsWith(Application.RolePrefix, StringComparison.Ordinal)))
        {
            var name = role[Application.RolePrefix.Length..];
            await WriteAsync(
                store, name, user, $"These clients lose their access and locks. 'coordctl app rotate {name}' replaces a password safely.");
        }
    }

    private static async Task WriteAsync(ApplicationStore store, string application, string? user, string effect)
    {
        var report = await CredentialReport.FindAsync(store, application);
        var idle = TimeSpan.FromMinutes(CredentialReport.IdleMinutesDefault);
        var lines = report?.Credentials.Where(credential => user is null || credential.User == user)
            .Select(credential => report.DescribeClients(credential.User, idle)).OfType<string>().ToList();
        if (lines is [_, ..])
        {
            await Console.Error.WriteLineAsync($"{string.Join('\n', lines)}\n{effect}");
        }
    }

    private static async Task UnlessRefusedAsync(Task warning)
    {
        try
        {
            await warning;
        }
        catch (RpcException)
        {
            // The command continues without a warning. If the cause persists, its own call reports it.
        }
    }
}
