using Coordination.Client;
using Google.Protobuf;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>A process with the client's state machine, its current stream, and the leases that its callers share.</summary>
internal sealed class ModelProcess(LockWorld world)
{
    public const int Moves = 2;
    public const int OverdueTicks = 6;

    private readonly List<(LockTicket Ticket, LockOutcome Outcome)> _outcomes = [];

    public LockStreamClient Client { get; } = new(OverdueTicks);

    public ModelInstance Instance => field ??= new(world, Client, ByteString.CopyFromUtf8($"instances/{world.Count("instances")}"));

    public ModelStream? Stream { get; private set; }

    public Stack<long> SpareLeases { get; } = new();

    /// <summary>Sends or receives a message. Returns false if there is none.</summary>
    public bool Move(int move)
    {
        if (Stream is null)
        {
            world.Streams.Add(Stream = new ModelStream(world));
            Client.Connect(pings: true);
        }
        else if (move == 0 && Client.TakeRequest() is { } request)
        {
            Stream.Requests.Enqueue(request);
        }
        else if (move == 1 && Stream.Responses.TryDequeue(out var response))
        {
            Client.Receive(response, _outcomes);
            Report();
            while (Client.RenewalResults.TryDequeue(out var result))
            {
                Instance.OnRenewal(result);
            }
        }
        else if (move == 1 && Stream.HasEnded)
        {
            Break();
        }
        else
        {
            return false;
        }

        return true;
    }

    public void Tick()
    {
        if (Stream is not null && !Client.Tick(_outcomes))
        {
            world.Count("silent streams");
            Break();
        }
    }

    /// <summary>Leaves the stream. Its responses are lost, and its requests may still arrive.</summary>
    public void Break()
    {
        Stream = null;
        Client.Disconnect();
    }

    /// <summary>Meets a member of an earlier release.</summary>
    public void FallBack()
    {
        Stream = null;
        Client.RefuseAll(_outcomes);
        Report();
    }

    private void Report()
    {
        foreach (var (ticket, outcome) in _outcomes.Where(static each => each.Ticket.Acquisition is not null))
        {
            world.Callers.Single(caller => caller.Ticket == ticket).OnOutcome(outcome);
        }

        _outcomes.Clear();
    }
}
