using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Overview;

/// <summary>The command <c>locks</c>: who holds locks, and who waits for them.</summary>
internal static class LocksCommand
{
    public static readonly Command Command = new("locks", "Shows who holds locks, who waits for them, and for how long", RunAsync)
    {
        IsAddition = true,
        Arguments = "[prefix]",
        ArgumentsMax = 1,
        Description = "Without a prefix, it shows all locks, or those below locks/ if the user may not read all keys.\n"
            + "A dash means that the time is unknown.",
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var prefix = invocation.Parsed.Count > 0 ? invocation.Parsed[0] : "locks/";
        var keys = await StoredKeys.ReadPermittedAsync(invocation, prefix);
        keys = invocation.Parsed.Count > 0 ? keys : [.. keys, .. await StoredKeys.ReadOtherQueuesAsync(invocation, elections: false)];
        var listing = new Listing("lock", "state", "host", "process", "pid", "since", "lease");
        foreach (var waiter in Waiter.Group(keys, hasProposals: false).SelectMany(static queue => queue))
        {
            listing.Add(
                waiter.Queue,
                waiter.Position > 0 ? new Cell("waiting", CellColor.Yellow)
                    : FindBlockingKey(waiter, keys) is { } blocking ? new Cell($"blocked by {blocking}", CellColor.Yellow)
                    : waiter.Description is { Blocked: true } ? new Cell("blocked by an older key", CellColor.Yellow)
                    : new Cell("held", CellColor.Green),
                waiter.Description?.Host,
                waiter.Description?.Process,
                new Cell(waiter.Description?.Pid),
                Ages.CellSince(waiter),
                $"{waiter.Key.Lease:x}");
        }

        invocation.Output.Write(listing.ToReply($"No lock below '{prefix}' is held. For other names, use: coordctl locks PREFIX"));
        return ExitCode.Success;
    }

    /// <summary>Unlike the SDKs, <c>coordctl lock</c> waits for every older key below the name.</summary>
    private static string? FindBlockingKey(Waiter first, IEnumerable<StoredKey> keys) => first.Description?.Process == "coordctl"
        ? keys.Where(key => key.CreateRevision < first.Key.CreateRevision).Select(static key => key.Name)
            .FirstOrDefault(name => name.StartsWith($"{first.Queue}/", StringComparison.Ordinal))
        : null;
}
