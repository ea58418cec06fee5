using System.Globalization;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Overview;

/// <summary>
/// The command <c>history</c>: the timeline of a lock, an election or a service, or the changes of a key, with user and time if the members
/// write an audit log.
/// </summary>
internal static class HistoryCommand
{
    private const int ValueCharacters = 60;

    private static readonly string[] Prefixes = ["locks/", "elections/", "services/"];

    public static readonly Command Command = new("history", "Shows who held a lock, led, served or changed a key, and when", RunAsync)
    {
        IsAddition = true,
        Arguments = "<name or key>",
        ArgumentsMax = 1,
        Description = """
            For a name such as locks/orders, elections/report or services/shop, it shows each holder or instance, and why it ended. The
            cluster's own leaders are in .cluster. Times are local, such as 03:00 or '2026-01-31 03:00:15', or 10m for ten minutes ago.

            For a key, the changes since the last compaction come from the store. Who made them, and when, comes from the audit logs of the
            members, which --audit-log turns on and users with the role root can read.
            """,
        Flags =
        [
            Flag.Text("at", "only what lasted in this minute or second"),
            Flag.Text("since", "only what lasted until this time or longer"),
            Flag.Text("until", "only what began before this time"),
            Flag.Number("limit", "the number of the newest entries of a name", 100),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(1, "history needs a name or a key: coordctl history locks/NAME");
        var request = ReadRequest(parsed);
        var (name, isTimed) = (request.Name, request.From.Length + request.To.Length > 0 || parsed.Has("limit"));
        var key = ByteString.CopyFromUtf8(parsed[0]);
        var isName = await HasTimelineAsync(invocation, name);
        var exists = !isTimed && await ExistsAsync(invocation, key);
        var changes = !isTimed && (isName != true || exists) ? await KeyChanges.ReadAsync(invocation.Connection, key) : null;
        var full = changes is [_, ..] || parsed[0].EndsWith('/') ? null : await FindFullNameAsync(invocation, name, isName == true);

        if (isName == false && full is null && changes is not [_, ..] && await FindShardsAsync(invocation, name) is { } shards)
        {
            throw new CommandException(
                ExitCode.Error, $"each shard of this service has its own timeline; ask for {shards}INDEX, or for {shards}errors");
        }

        // The name of a lock can be mistyped, or belong to the timeline of another name.
        var isUnknownName = isName == false && !exists && HasPrefix(name);
        if (changes is [_, ..] || (changes is not null && full is null && !isUnknownName))
        {
            await WriteChangesAsync(invocation, key, changes);
            return ExitCode.Success;
        }

        if (full is not null && isName == true)
        {
            await Console.Error.WriteLineAsync($"This is the timeline of {full}. For that of {name}, add a slash at the end.");
        }

        request.Name = full ?? name;
        await TimelineReport.WriteAsync(invocation, request, parsed.Number("limit"));
        return ExitCode.Success;
    }

    private static GetTimelineRequest ReadRequest(ParsedArguments parsed)
    {
        if (parsed.Number("limit") < 1 || (parsed.Has("at") && (parsed.Has("since") || parsed.Has("until"))))
        {
            throw CommandException.BadArguments("--limit must be at least 1, and --at excludes --since and --until");
        }

        var at = FindTime("at");
        return new GetTimelineRequest
        {
            Name = parsed[0].EndsWith('/') ? parsed[0][..^1] : parsed[0],
            From = Write((at ?? FindTime("since"))?.Start),
            To = Write((at ?? FindTime("until"))?.End),
        };

        (DateTimeOffset Start, DateTimeOffset End)? FindTime(string flag) => !parsed.Has(flag) ? null
            : TimeArgument.Find(parsed.Text(flag), DateTimeOffset.UtcNow, TimeZoneInfo.Local)
                ?? throw CommandException.BadArguments(
                    $"--{flag} is not a time; write 03:00, '2026-01-31 03:00:15', or 10m for ten minutes ago");

        static string Write(DateTimeOffset? time) => time?.ToString("O", CultureInfo.InvariantCulture) ?? string.Empty;
    }

    /// <summary>Returns null for etcd and earlier releases, and for an invalid name.</summary>
    private static async Task<bool?> HasTimelineAsync(Invocation invocation, string name, bool isPrefix = false)
    {
        var request = new ListTimelinesRequest { Prefix = name, Limit = 1 };
        try
        {
            var found = await invocation.Connection.CallAsync(
                (server, call) => new Timelines.TimelinesClient(server.Calls).ListTimelinesAsync(request, call));
            return found.Names is [var first] && (isPrefix || first.Name == name);
        }
        catch (RpcException refusal) when (
            refusal.StatusCode is StatusCode.Unimplemented or StatusCode.FailedPrecondition or StatusCode.InvalidArgument)
        {
            return null;
        }
    }

    /// <summary>Returns the prefix of the timelines of a sharded service; null if there are none.</summary>
    private static async Task<string?> FindShardsAsync(Invocation invocation, string name)
    {
        var prefix = $"{(HasPrefix(name) ? "" : "elections/")}{name}{ShardNames.Folder}";
        return await HasTimelineAsync(invocation, prefix, isPrefix: true) == true ? prefix : null;
    }

    private static bool HasPrefix(string name) => Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>
    /// Applications leave out the prefix of a name, so people do, too. An election wins even if the name itself has a timeline, because
    /// <c>run --leader a/b</c> also holds <c>a/b</c> for earlier releases.
    /// </summary>
    private static async Task<string?> FindFullNameAsync(Invocation invocation, string name, bool isName)
    {
        foreach (var prefix in !isName ? Prefixes : name.Contains('/', StringComparison.Ordinal) && !HasPrefix(name) ? ["elections/"] : [])
        {
            if (await HasTimelineAsync(invocation, prefix + name) == true)
            {
                return prefix + name;
            }
        }

        return null;
    }

    /// <summary>It reads only the member's own state, because timelines are also read while the cluster has no leader.</summary>
    private static async Task<bool> ExistsAsync(Invocation invocation, ByteString key)
    {
        var request = new RangeRequest { Key = key, CountOnly = true, Serializable = true };
        try
        {
            return (await invocation.Connection.CallAsync((server, call) => server.KeyValues.RangeAsync(request, call))).Count > 0;
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.PermissionDenied)
        {
            return false;
        }
    }

    private static async Task WriteChangesAsync(Invocation invocation, ByteString key, IReadOnlyList<Event> changes)
    {
        var trail = changes.Count == 0
            ? AuditTrail.Empty
            : await AuditTrail.ReadAsync(invocation.Connection, changes[0].Kv.ModRevision, changes[^1].Kv.ModRevision);
        var listing = new Listing("revision", "change", "value", "user", "address", "time");
        foreach (var change in changes)
        {
            var isDelete = change.Type == Event.Types.EventType.Delete;
            var entry = trail.Find(change.Kv.ModRevision, key, isDelete);
            listing.Add(
                change.Kv.ModRevision, isDelete ? new Cell("delete", CellColor.Red) : new Cell("put", CellColor.Green),
                isDelete ? null : Shorten(change.Kv.Value), entry?.User, entry?.Address, TimeOf(entry));
        }

        invocation.Output.Write(listing.ToReply($"The key '{invocation.Parsed[0]}' has not changed since the last compaction."));
        foreach (var problem in trail.Problems)
        {
            await Console.Error.WriteLineAsync(problem);
        }
    }

    private static string? TimeOf(AuditEntry? entry) =>
        DateTimeOffset.TryParse(entry?.Ts, CultureInfo.InvariantCulture, out var time)
            ? time.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture)
            : null;

    private static string Shorten(ByteString value)
    {
        var quoted = GoText.Quote(value.Span)[1..^1];
        return quoted.Length <= ValueCharacters ? quoted : $"{quoted[..(ValueCharacters - 3)]}...";
    }
}
