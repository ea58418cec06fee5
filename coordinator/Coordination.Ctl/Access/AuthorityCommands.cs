using System.Diagnostics;
using System.Security.Cryptography;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Ctl.Access;

/// <summary>The commands <c>ca ...</c>.</summary>
internal static class AuthorityCommands
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public static readonly Command Command = new("ca", "Shows and replaces the built-in certificate authority")
    {
        IsAddition = true,
        Commands =
        [
            new Command("rotate", "Replaces the CA and the certificates of all members, without a restart", RotateAsync)
            {
                ArgumentsMax = 0,
                Description = "Existing connection settings keep working. While a rotation is under way, the command only waits for it.",
                Flags = [Flag.Duration("wait", "time to wait for all members", "1m")],
            },
            new Command("show", "Prints the CA's certificate, for --cacert of other clients", ShowAsync)
            {
                ArgumentsMax = 0,
                Flags = [Flag.Switch("setting", "print it as the end of a connection setting")],
            },
        ],
    };

    /// <summary>Returns the built-in CA as in a connection setting; null if the cluster has none.</summary>
    public static async Task<string?> FindTextAsync(Connection connection)
    {
        try
        {
            var certificate = (await ReadAsync(connection)).Certificate;
            return certificate.IsEmpty ? null : EndpointAuthority.Encode(certificate.Span);
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.Unimplemented)
        {
            // etcd, or an earlier release.
            return null;
        }
    }

    private static async Task<int> RotateAsync(Invocation invocation)
    {
        var connection = invocation.Connection;
        await connection.CallAsync(static (server, call) => new Trust.TrustClient(server.Calls).RotateAuthorityAsync(new(), call));
        var began = Stopwatch.GetTimestamp();
        while (await ReadAsync(connection) is var state && (state.IsRotating || state.PendingMembers.Count > 0))
        {
            if (state.PendingMembers.Count > 0 && Stopwatch.GetElapsedTime(began) > invocation.Parsed.Duration("wait"))
            {
                throw new CommandException(
                    ExitCode.Error,
                    $"The rotation waits for {string.Join(", ", state.PendingMembers)}. It completes by itself when these members run, or "
                    + "are removed.");
            }

            await Task.Delay(Backoff.Spread(PollInterval));
        }

        invocation.Output.Line(
            "All members use the new CA, and reject the old one. Clients trust the old one until you update them: "
            + "'coordctl context refresh', 'coordctl ca show --setting'.");
        return ExitCode.Success;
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
