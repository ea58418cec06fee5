using System.Diagnostics.CodeAnalysis;

namespace Coordination.Client;

/// <summary>The confirmations of one kind of ticket that are due or unanswered on the current stream. Not thread-safe.</summary>
internal sealed class Confirmations
{
    /// <summary>A member stops reading when it has 2,048 steps, and renewals must still get through.</summary>
    private const int SentMax = 256;

    private readonly Queue<LockTicket> _due = new();

    public HashSet<LockTicket> Sent { get; } = [];

    public bool HasDue => _due.Count > 0;

    public void Add(LockTicket ticket)
    {
        _due.Enqueue(ticket);
        ticket.Confirmation = ConfirmationStage.Due;
    }

    public bool TryTake([NotNullWhen(true)] out LockTicket? ticket)
    {
        while (Sent.Count < SentMax && _due.TryDequeue(out ticket))
        {
            if (ticket.Confirmation == ConfirmationStage.Due)
            {
                Sent.Add(ticket);
                ticket.Confirmation = ConfirmationStage.Sent;
                return true;
            }
        }

        ticket = null;
        return false;
    }

    public void End(LockTicket ticket)
    {
        Sent.Remove(ticket);
        ticket.Confirmation = ConfirmationStage.None;
    }

    /// <summary>Called when the stream has ended, and with it the confirmation of each ticket.</summary>
    public void Clear() => _due.Clear();
}
