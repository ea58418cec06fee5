using System.Diagnostics;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Leases;

/// <summary>The command <c>lease keep-alive</c>.</summary>
internal static class KeepAliveCommand
{
    private const string NotFound = "etcdserver: requested lease not found";

    public static readonly Command Command = new("keep-alive", "Keeps leases alive (renew)", RunAsync)
    {
        Arguments = "<leaseID>",
        Flags = [Flag.Switch("once", "Resets the keep-alive time to its original value and exits immediately")],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var lease = LeaseCommands.ReadLease(invocation.Parsed, "lease keep-alive command needs lease ID as argument");
        var isOnce = invocation.Parsed.Is("once");
        using var connection = invocation.ConnectToMembers();
        var ttl = TimeSpan.Zero;
        while (true)
        {
            var response = ttl > TimeSpan.Zero && connection.Servers.Count > 1
                ? await RenewWithFailoverAsync(connection, lease, ttl)
                : await RenewAsync(connection, lease, connection.Timeout);
            if (response.TTL <= 0)
            {
                if (isOnce)
                {
                    throw new CommandException(ExitCode.BadConnection, NotFound);
                }

                invocation.Output.Line($"lease {lease:x16} expired or revoked.");
                return ExitCode.Success;
            }

            invocation.Output.Write(LeaseReplies.Of(response));
            if (isOnce)
            {
                return ExitCode.Success;
            }

            ttl = TimeSpan.FromSeconds(response.TTL);
            await Task.Delay(ttl / 3);
        }
    }

    /// <summary>Tries the servers in turn. Each attempt takes at most a quarter of the TTL.</summary>
    private static async Task<LeaseKeepAliveResponse> RenewWithFailoverAsync(Connection connection, long lease, TimeSpan ttl)
    {
        var elapsed = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                return await RenewAsync(connection, lease, ttl / 4 < connection.Timeout ? ttl / 4 : connection.Timeout);
            }
            catch (Exception error) when ((elapsed.Elapsed < ttl || elapsed.Elapsed < connection.Timeout) && IsInterrupted(error))
            {
                await connection.FailOverAsync(connection.Current, CancellationToken.None);
            }
        }
    }

    private static bool IsInterrupted(Exception error) =>
        error is OperationCanceledException || (error is RpcException failure && CallFailure.KindOf(failure) == FailureKind.Interrupted);

    /// <summary>Renews a lease with a new stream, so that each renewal can use another server.</summary>
    private static async Task<LeaseKeepAliveResponse> RenewAsync(Connection connection, long lease, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        return await connection.OpenAsync(
            async (server, headers) =>
            {
                using var stream =
                    server.Leases.LeaseKeepAlive(new CallOptions(connection.RequireLeader(headers), cancellationToken: limit.Token));
                await stream.RequestStream.SendAsync(new LeaseKeepAliveRequest { ID = lease }, limit.Token);
                return await stream.ResponseStream.MoveNext(limit.Token)
                    ? stream.ResponseStream.Current
                    : throw new RpcException(new Status(StatusCode.Unavailable, "the server has closed the stream"));
            },
            limit.Token);
    }
}
