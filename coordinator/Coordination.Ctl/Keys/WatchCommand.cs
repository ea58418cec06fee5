using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Keys;

/// <summary>The command <c>watch</c>, with one range in its arguments or several in its interactive mode.</summary>
internal static class WatchCommand
{
    public static readonly Command Command = new("watch", "Watches events stream on keys or prefixes", RunAsync)
    {
        Arguments = "<key or prefix> [range_end] [-- exec-command arg1 arg2 ...]",
        Flags =
        [
            Flag.Switch("interactive", "Interactive mode", shortName: 'i'),
            Flag.Switch("prefix", "Watch on a prefix if prefix is set"),
            Flag.Switch("prev-kv", "get the previous key-value pair before the event happens"),
            Flag.Switch("progress-notify", "get periodic watch progress notification from server"),
            Flag.Number("rev", "Revision to start watching"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        if (invocation.Parsed.Is("interactive"))
        {
            await RunInteractiveAsync(invocation);
        }

        await FollowAsync(invocation, WatchArguments.Read(invocation.Parsed));
        throw new CommandException(ExitCode.Interrupted, "watch is canceled by the server");
    }

    private static async Task RunInteractiveAsync(Invocation invocation)
    {
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var words = ShellWords.Split(line);
            switch (words is [var first, ..] ? first : "")
            {
                case "watch":
                    var watch = WatchArguments.Read(ArgumentParser.Parse([.. words.Skip(1)], Command.Flags));
                    _ = FollowInBackgroundAsync(invocation, watch);
                    break;
                case "progress":
                    var now = await invocation.Connection.CallAsync(
                        static (server, call) => server.KeyValues.RangeAsync(new RangeRequest { Key = KeyArguments.Zero }, call));
                    invocation.Output.Line($"progress notify: {now.Header.Revision}");
                    break;
                default:
                    await Console.Error.WriteLineAsync($"Invalid command {line} (only support watch and progress)");
                    break;
            }
        }

        throw new CommandException(ExitCode.InvalidInput, "Error reading watch request line: EOF");
    }

    private static async Task FollowInBackgroundAsync(Invocation invocation, WatchArguments watch)
    {
        try
        {
            await FollowAsync(invocation, watch);
        }
        catch (Exception failure) when (failure is Grpc.Core.RpcException or CommandException or IOException)
        {
            // The other watches of this process continue.
            await Console.Error.WriteLineAsync(ErrorText.Of(failure));
        }
    }

    private static async Task FollowAsync(Invocation invocation, WatchArguments watch)
    {
        var output = invocation.Output;
        using var connection = invocation.ConnectToMembers();
        await foreach (var response in WatchFollower.FollowAsync(connection, watch.Request))
        {
            if (response.Canceled)
            {
                var reason = response.CompactRevision > 0
                    ? "etcdserver: mvcc: required revision has been compacted"
                    : response.CancelReason;
                await Console.Error.WriteLineAsync($"watch was canceled ({reason})");
                return;
            }

            if (response.Events.Count == 0)
            {
                output.Line($"progress notify: {response.Header.Revision}");
            }

            output.Write(Describe(response, output.IsHex));
            foreach (var change in watch.Program.Count > 0 ? response.Events : [])
            {
                await ExecuteAsync(watch.Program, response, change);
            }
        }
    }

    private static async Task ExecuteAsync(IReadOnlyList<string> program, WatchResponse response, Event change)
    {
        var exitCode = await ExecutedProgram.RunAsync(program, new Dictionary<string, string>
        {
            ["ETCD_WATCH_REVISION"] = $"{response.Header.Revision}",
            ["ETCD_WATCH_EVENT_TYPE"] = GoText.Quote(NameOf(change)),
            ["ETCD_WATCH_KEY"] = GoText.Quote(change.Kv.Key.Span),
            ["ETCD_WATCH_VALUE"] = GoText.Quote(change.Kv.Value.Span),
        });
        if (exitCode != 0)
        {
            var shown = string.Join(' ', program.Select(GoText.Quote));
            await Console.Error.WriteLineAsync($"command [{shown}] error (exit status {exitCode})");
            Environment.Exit(exitCode);
        }
    }

    private static Reply Describe(WatchResponse response, bool isHex) => new(output =>
    {
        foreach (var change in response.Events)
        {
            output.Line(NameOf(change)).KeyValue(change.PrevKv, isHex).KeyValue(change.Kv, isHex);
        }
    })
    {
        Message = response,
        Json = GoJson.Object(
            ("Header", response.Header), ("Events", response.Events), ("CompactRevision", response.CompactRevision),
            ("Canceled", response.Canceled), ("Created", response.Created)),
        Fields = lines =>
        {
            lines.Header(response.Header);
            foreach (var change in response.Events)
            {
                lines.Value("Type", NameOf(change)).KeyValue("Prev", change.PrevKv).KeyValue("", change.Kv);
            }
        },
    };

    private static string NameOf(Event change) => change.Type == Event.Types.EventType.Delete ? "DELETE" : "PUT";
}
