using System.Diagnostics;
using System.Security.Cryptography;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Access;

/// <summary>The commands <c>ca ...</c>.</summary>
internal static class AuthorityCommands
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Running members take the new CA within this time.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(3);

    public static readonly Command Command = new("ca", "Shows and replaces the built-in certificate authority")
    {
        IsAddition = true,
        Commands =
        [
            ClusterAddressCommand.Command,
            new Command("rotate", "Replaces the CA and the certificates of all members, without a restart", RotateAsync)
            {
                ArgumentsMax = 0,
                Description = "A connection setting works for five rotations. The command names older ones, and then needs --force.\n"
                    + "While a rotation is under way, the command only waits for it.",
                Flags =
                [
                    Flag.Switch("force", "confirm that the named connection settings have the current CA"),
                    Flag.Duration("wait", "time to wait for all members", "1m"),
                ],
            },
            new Command("show", "Prints the CA's certificate, for --cacert of other clients", ShowAsync)
            {
                ArgumentsMax = 0,
                Flags = [Flag.Switch("setting", "print it as the end of a connection setting")],
            },
        ],
    };

    /// <summary>Returns the built-in CA as in a connection setting; null if the cluster has none.</summary>
    public static async Task<string?> FindTextAsync(Connection connection) =>
        await connection.FindAuthorityAsync() is { } authority ? EndpointAuthority.Encode(authority.Certificate.Span) : null;

    private static async Task<int> RotateAsync(Invocation invocation)
    {
        var connection = invocation.Connection;
        if (!(await ReadAsync(connection)).IsRotating)
        {
            await CheckSettingsAsync(invocation);
            await connection.CallAsync(static (server, call) => new Trust.TrustClient(server.Calls).RotateAuthorityAsync(new(), call));
        }

        await WaitForMembersAsync(connection, invocation.Parsed.Duration("wait"));
        invocation.Output.Line(
            "All members use the new CA, and reject the old one. Clients trust the old one until you update them: "
            + "'coordctl context refresh', 'coordctl ca show --setting'. Make a backup, unless a backup worker runs.");
        return ExitCode.Success;
    }

    private static async Task WaitForMembersAsync(Connection connection, TimeSpan limit)
    {
        const string Outlook = "completes by itself when these members run, or are removed.";
        var (began, shown) = (Stopwatch.GetTimestamp(), "");
        while (await ReadAsync(connection) is var state && (state.IsRotating || state.PendingMembers.Count > 0))
        {
            var (pending, waited) = (string.Join(", ", state.PendingMembers), Stopwatch.GetElapsedTime(began));
            if (pending.Length > 0 && waited > limit)
            {
                throw new CommandException(ExitCode.Error, $"The rotation waits for {pending}. It {Outlook}");
            }

            if (pending.Length > 0 && waited > QuietTime && pending != shown)
            {
                shown = pending;
                await Console.Error.WriteLineAsync($"Waiting for {pending}. The rotation {Outlook}");
            }

            await Task.Delay(Backoff.Spread(PollInterval));
        }
    }

    private static async Task CheckSettingsAsync(Invocation invocation)
    {
        var ending = (await invocation.Connection.ListSettingsAsync()).Where(static setting => setting.EndsWithNextRotation);
        if (string.Join(", ", ending.Select(static setting => setting.User)) is not [_, ..] users)
        {
            return;
        }

        var problem = $"The connection settings of these users can be too old for this rotation: {users}. So can tokens and copies of "
            + "ca.pem. Give the settings the suffix from 'coordctl ca show --setting', and run 'coordctl context refresh'.";
        await Console.Error.WriteLineAsync(invocation.Parsed.Is("force")
            ? $"warning: {problem}"
            : throw new CommandException(ExitCode.Error, $"Nothing was changed. {problem} Then repeat the command with --force."));
    }

    private static async Task<int> ShowAsync(Invocation invocation)
    {
        var certificate = (await ReadAsync(invocation.Connection)).Certificate;
        invocation.Output.Line(
            certificate.IsEmpty ? throw new CommandException(ExitCode.Error, "This cluster has no built-in CA.")
            : invocation.Parsed.Is("setting") ? EndpointAuthority.Mark + EndpointAuthority.Encode(certificate.Span)
            : PemEncoding.WriteString("CERTIFICATE", certificate.Span));
        return ExitCode.Success;
    }

    private static Task<GetAuthorityResponse> ReadAsync(Connection connection) =>
        connection.CallAsync(static (server, call) => new Trust.TrustClient(server.Calls).GetAuthorityAsync(new(), call));
}
