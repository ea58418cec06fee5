using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Overview;

/// <summary>The command <c>queues</c>: the messages in each queue, or the dead letters of one.</summary>
internal static class QueuesCommand
{
    public static readonly Command Command = new("queues", "Shows queues, or the dead letters of one", CoordinatorErrors.Explain(RunAsync))
    {
        IsAddition = true,
        Arguments = "[queue]",
        ArgumentsMax = 1,
        Flags = [Flag.Number("requeue", "the number of a dead letter that shall be delivered again")],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        if (invocation.Parsed.Count == 0)
        {
            return await ListAsync(invocation);
        }

        var name = invocation.Parsed[0];
        if (invocation.Parsed.Number("requeue") is > 0 and var sequence)
        {
            await invocation.Connection.CallAsync((server, call) => new Queues.QueuesClient(server.Calls).RequeueAsync(
                new RequeueRequest { Name = name, Sequence = sequence }, call));
        }

        var response = await invocation.Connection.CallAsync(
            (server, call) => new Queues.QueuesClient(server.Calls).ListDeadLettersAsync(new ListDeadLettersRequest { Name = name }, call));
        var listing = new Listing("number", "message", "reason");
        foreach (var letter in response.Letters)
        {
            listing.Add(letter.Sequence, letter.HasText ? letter.Text : $"{letter.Body.Length} bytes", letter.Reason);
        }

        invocation.Output.Write(listing.ToReply($"The queue '{name}' has no dead letters."));
        return ExitCode.Success;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var listing = new Listing("queue", "ready", "claimed", "delayed", "dead");
        var request = new ListQueuesRequest();
        do
        {
            var page = await invocation.Connection.CallAsync(
                (server, call) => new Queues.QueuesClient(server.Calls).ListQueuesAsync(request, call));
            foreach (var queue in page.Queues)
            {
                var dead = new Cell(queue.Dead, queue.Dead > 0 ? CellColor.Red : CellColor.None);
                listing.Add(queue.Name, queue.Ready, queue.Claimed, queue.Delayed, dead);
            }

            request.From = page.Next;
        }
        while (!request.From.IsEmpty);

        invocation.Output.Write(listing.ToReply("There are no queues below 'queues/'."));
        return ExitCode.Success;
    }
}
