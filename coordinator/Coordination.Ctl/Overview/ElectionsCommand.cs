using System.Text;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Recipes;

namespace Coordination.Ctl.Overview;

/// <summary>The command <c>elections</c>: shows leaders and candidates, and hands a leadership over.</summary>
internal static class ElectionsCommand
{
    public static readonly Command Command = new("elections", "Shows leaders and candidates", RunAsync)
    {
        IsAddition = true,
        Arguments = "[prefix]",
        ArgumentsMax = 1,
        Description = "Without a prefix, it shows all elections, or those below elections/ if the user may not read all keys.\n"
            + "To change a leader:\n"
            + "  coordctl elections elections/orders --hand-over orders-2",
        Flags =
        [
            Flag.Text("hand-over", "the proposal, lease or host name of a candidate that shall become the leader"),
            Flag.Duration("wait", "with --hand-over: how long to wait until the candidate leads", "30s"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        if (invocation.Parsed.Has("hand-over"))
        {
            return await HandOverAsync(invocation);
        }

        var prefix = invocation.Parsed.Count > 0 ? invocation.Parsed[0] : "elections/";
        var keys = await StoredKeys.ReadPermittedAsync(invocation, prefix);
        keys = invocation.Parsed.Count > 0 ? keys : [.. keys, .. await StoredKeys.ReadOtherQueuesAsync(invocation, elections: true)];
        var listing = new Listing("election", "state", "proposal", "host", "process", "pid", "since", "lease", "priority");
        foreach (var waiter in Waiter.Group(keys, hasProposals: true).SelectMany(static queue => queue))
        {
            listing.Add(
                waiter.Queue,
                waiter.Position == 0 ? new Cell("leader", CellColor.Green) : "candidate",
                Encoding.UTF8.GetString(waiter.Key.Value),
                waiter.Description?.Host,
                waiter.Description?.Process,
                new Cell(waiter.Description?.Pid),
                Ages.CellSince(waiter),
                $"{waiter.Key.Lease:x}",
                waiter.Priority);
        }

        invocation.Output.Write(listing.ToReply(
            $"No election below '{prefix}' has candidates. For other names, use: coordctl elections PREFIX"));
        return ExitCode.Success;
    }

    private static async Task<int> HandOverAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        if (parsed.Count == 0 || parsed[0].TrimEnd('/') is not { Length: > 0 } name)
        {
            throw CommandException.BadArguments("--hand-over needs the name of an election: coordctl elections elections/orders ...");
        }

        var wait = parsed.Duration("wait");
        if (wait <= TimeSpan.Zero || wait > DurationLimits.TimerMax)
        {
            throw CommandException.BadArguments("--wait must be above 0 and below 49 days, such as 30s");
        }

        using var signals = new ProcessSignals();
        try
        {
            var (store, candidate) = (invocation.Client.Root, parsed.Text("hand-over"));

            // The candidates of 'run --leader a/b' wait in elections/a/b.
            var isInFull = !await HasCandidateAsync(store, name, candidate, signals.Stopping)
                && await HasCandidateAsync(store, ElectionName.OfProgram(name).Full, candidate, signals.Stopping);
            var election = new Election(store, isInFull ? ElectionName.OfProgram(name).Full : name);
            var leader = await election.HandOverAsync(candidate, wait, signals.Stopping);
            var listing = new Listing("election", "state", "proposal", "token");
            listing.Add(name, new Cell("leader", CellColor.Green), leader.Proposal.ToString(), leader.FencingToken.Value);
            invocation.Output.Write(listing.ToReply(string.Empty));
            return ExitCode.Success;
        }
        catch (Exception failure) when (failure is InvalidOperationException or TimeoutException)
        {
            throw new CommandException(ExitCode.Error, $"{failure.Message} 'coordctl elections' shows all candidates.");
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
    }

    private static async Task<bool> HasCandidateAsync(CoordinationNamespace store, string election, string name, CancellationToken stop)
    {
        try
        {
            var (candidates, _) = await WaiterKeys.ReadAsync(store, $"{election}/", stop);
            return Handover.FindNamed(candidates, name).Count > 0;
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return false;
        }
    }
}
