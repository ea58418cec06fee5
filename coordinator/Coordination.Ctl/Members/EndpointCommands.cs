using System.Diagnostics;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Maintenance;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Members;

/// <summary>The commands <c>endpoint ...</c>, which ask each server.</summary>
internal static class EndpointCommands
{
    private const string PermissionDenied = "etcdserver: permission denied";

    public static readonly Flag Cluster = Flag.Switch("cluster", "use all endpoints from the cluster member list");

    public static readonly Command Command = new("endpoint", "Endpoint related commands")
    {
        Commands =
        [
            new Command("hashkv", "Prints the KV history hash for each endpoint in --endpoints", HashAsync)
            {
                Flags = [Cluster, Flag.Number("rev", "maximum revision to hash (default: all revisions)")],
            },
            new Command("health", "Checks the healthiness of endpoints specified in `--endpoints` flag", CheckAsync) { Flags = [Cluster] },
            new Command("status", "Prints out the status of endpoints specified in `--endpoints` flag", ShowStatusAsync)
            {
                Flags = [Cluster],
                Description = "The simple format has endpoint, ID, version, db size, is leader, is learner, raft term, raft index, "
                    + "raft applied index, errors.",
            },
        ],
    };

    private static async Task<int> CheckAsync(Invocation invocation)
    {
        var connection = await ConnectAsync(invocation);
        var checks = connection.Servers.Select(server => CheckAsync(connection, server)).ToList();
        List<(string Name, TimeSpan Took, string Error)> results = [];
        while (checks.Count > 0)
        {
            var next = await Task.WhenAny(checks);
            checks.Remove(next);
            results.Add(await next);
        }

        invocation.Output.Write(EndpointReplies.Health(results));
        var healthy = results.Count(static result => result.Error.Length == 0);
        if (healthy == results.Count)
        {
            return ExitCode.Success;
        }

        // Scripts expect the error of etcdctl, although a majority can be healthy.
        await Console.Error.WriteLineAsync($"Healthy endpoints: {healthy} of {results.Count}.");
        throw new CommandException(ExitCode.Error, "unhealthy cluster");
    }

    private static async Task<(string Name, TimeSpan Took, string Error)> CheckAsync(Connection connection, ServerEndpoint server)
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8("health") };
            await connection.CallAsync(server, (calls, call) => calls.KeyValues.RangeAsync(request, call));
        }
        catch (RpcException failure) when (failure.Status.Detail != PermissionDenied)
        {
            if (failure.Status.DebugException is UnreachableServerException reason)
            {
                await Console.Error.WriteLineAsync($"{server.Name} does not respond ({reason.Message}).");
            }

            return (server.Name, Stopwatch.GetElapsedTime(start), ErrorText.Of(failure));
        }
        catch (RpcException)
        {
            // The permission is checked after a majority has responded, so the server is healthy.
        }

        return (server.Name, Stopwatch.GetElapsedTime(start), await DescribeAlarmsAsync(connection, server));
    }

    /// <summary>Returns etcd's text for the active alarms, with which writes are refused; empty without alarms.</summary>
    private static async Task<string> DescribeAlarmsAsync(Connection connection, ServerEndpoint server)
    {
        try
        {
            var response = await connection.CallAsync(
                server, static (calls, call) => calls.Maintenance.AlarmAsync(new AlarmRequest(), call));
            return response.Alarms.Count == 0
                ? ""
                : $"Active Alarm(s): {string.Concat(response.Alarms.Select(static alarm => $"{AlarmCommands.NameOf(alarm)} "))}";
        }
        catch (RpcException)
        {
            return "Unable to fetch the alarm list";
        }
    }

    private static async Task<int> ShowStatusAsync(Invocation invocation)
    {
        (var isComplete, List<(string Name, StatusResponse Status)> all) = await AskAllAsync(
            invocation, "get the status of endpoint", static (calls, call) => calls.Maintenance.StatusAsync(new StatusRequest(), call));
        invocation.Output.Write(EndpointReplies.Status(all));
        return isComplete ? ExitCode.Success : ExitCode.Error;
    }

    private static async Task<int> HashAsync(Invocation invocation)
    {
        var request = new HashKVRequest { Revision = invocation.Parsed.Number("rev") };
        (var isComplete, List<(string Name, HashKVResponse Hash)> all) = await AskAllAsync(
            invocation, "get the hash of endpoint", (calls, call) => calls.Maintenance.HashKVAsync(request, call));
        invocation.Output.Write(EndpointReplies.Hash(all));
        return isComplete ? ExitCode.Success : throw new CommandException(ExitCode.Error, ErrorText.TimedOut);
    }

    private static async Task<(bool IsComplete, List<(string Name, T Response)> Responses)> AskAllAsync<T>(
        Invocation invocation, string action, Func<Client.Endpoint, CallOptions, AsyncUnaryCall<T>> call)
    {
        var connection = await ConnectAsync(invocation);
        List<(string, T)> all = [];
        foreach (var server in connection.Servers)
        {
            try
            {
                all.Add((server.Name, await connection.CallAsync(server, call)));
            }
            catch (RpcException error)
            {
                await Console.Error.WriteLineAsync($"Failed to {action} {server.Name} ({ErrorText.Of(error)})");
            }
        }

        return (all.Count == connection.Servers.Count, all);
    }

    /// <summary>Returns the connection, which has all members with the flag <see cref="Cluster"/>.</summary>
    public static async Task<Connection> ConnectAsync(Invocation invocation)
    {
        if (invocation.Parsed.Is("cluster"))
        {
            await invocation.Connection.UseMembersAsync();
        }

        return invocation.Connection;
    }
}
