using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Running;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Google.Protobuf;

namespace Coordination.Ctl.Leases;

/// <summary>The command <c>elect</c>: leads until it is stopped, or shows the leaders.</summary>
internal static class ElectCommand
{
    private static readonly ElectionOptions Options = new() { TimeToLive = TimeSpan.FromSeconds(60), CountsAllKeys = true };

    public static readonly Command Command = new("elect", "Observes and participates in leader election", RunAsync)
    {
        Arguments = "<election-name> [proposal]",
        Flags =
        [
            Flag.Switch("listen", "observation mode", shortName: 'l'),
            Flag.Number("priority", "of the waiting candidates, the one with the highest priority leads next"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var isListening = parsed.Is("listen");
        parsed.Require(1, 2, "elect takes one election name argument and an optional proposal argument");
        if (isListening ? parsed.Count == 2 : parsed.Count == 1)
        {
            throw CommandException.BadArguments(
                isListening ? "proposal given but -l is set" : "no proposal argument but -l not set");
        }

        var priority = parsed.Number("priority");
        if (priority is < int.MinValue or > int.MaxValue)
        {
            throw CommandException.BadArguments($"--priority must be between {int.MinValue} and {int.MaxValue}");
        }

        using var signals = new QueueSignals();
        var election = new Election(invocation.Client.Root, parsed[0], Options with { Priority = (int)priority });
        try
        {
            await (isListening ? ObserveAsync(invocation, election, signals.Stopping)
                : LeadAsync(invocation, election, parsed[1], signals.Stopping));
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            // Stopped by the user.
        }

        return ExitCode.Success;
    }

    private static async Task ObserveAsync(Invocation invocation, Election election, CancellationToken stop)
    {
        await foreach (var leader in election.ObserveAsync(stop))
        {
            if (leader is not null)
            {
                await ShowAsync(invocation, leader.Candidate);
            }
        }
    }

    private static async Task LeadAsync(Invocation invocation, Election election, string proposal, CancellationToken stop)
    {
        using var log = new RunLog();
        _ = election.WarnOfNamesakeAsync(log, stop);
        await BlockingKeys.WarnAsync(invocation.Client.Root, invocation.Parsed[0], log, stop);
        await using var leadership = await election.CampaignAsync(proposal, stop);
        await ShowAsync(invocation, leadership.Candidate);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, leadership.LostToken, leadership.HandoverToken);
        await Task.Delay(Timeout.Infinite, end.Token).ContinueWith(static _ => { }, TaskScheduler.Default);
        if (!stop.IsCancellationRequested)
        {
            if (leadership.IsLost)
            {
                log.Write($"the leadership was lost ({await leadership.FindLossReasonAsync()})");
            }

            throw new CommandException(
                ExitCode.Error, leadership.IsLost ? "elect: session expired" : "elect: the leadership was handed over");
        }
    }

    private static async Task ShowAsync(Invocation invocation, Client.Key candidate)
    {
        var request = new RangeRequest { Key = ByteString.CopyFrom(candidate.Bytes.Span) };
        var leader = await invocation.Connection.CallAsync((server, call) => server.KeyValues.RangeAsync(request, call));
        invocation.Output.Write(KeyReplies.Of(leader, invocation.Output.IsHex));
    }
}
