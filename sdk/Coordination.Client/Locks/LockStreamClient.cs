using Grpc.Core;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// The client's side of the lock protocol (<c>lock_streams.proto</c>), as a pure state machine without a clock, a task or a connection. It
/// keeps the open tickets, numbers their operations, repeats them on each new stream, and ends the holds that are not confirmed in time. It
/// is a part of the <see cref="SessionMachine"/>. Not thread-safe.
/// </summary>
/// <param name="overdueTicks">The number of ticks after which an operation without an answer needs another member.</param>
internal sealed class LockStreamClient(int overdueTicks)
{
    public const int TicksPerSecond = 4;
    public const int OperationsMax = 128;

    /// <summary>The limit of release 0.3. Later members accept more.</summary>
    public const int OperationBytesMax = 4096;

    /// <summary>Limits the work that a member gets at once, so that resuming many locks is not mistaken for a failure.</summary>
    private const int UnansweredMax = 1024;

    /// <summary>A postponed ticket waits for at least one whole tick.</summary>
    private const int PostponedTicks = 2;

    /// <summary>A frozen member delays a waiter's turn, but only the rare removal of a holder. Default leases need no ping.</summary>
    private const int WaiterPingTicks = 4;
    private const int HolderPingTicks = 24;

    private readonly HashSet<LockTicket> _open = [];
    private readonly Queue<LockTicket> _unsent = new();
    private readonly Dictionary<long, LockTicket> _sent = [];
    private readonly HashSet<LockTicket> _unanswered = [];
    private readonly HashSet<LockTicket> _failed = [];
    private readonly Queue<long> _forgotten = new();
    private readonly Queue<long> _unsentRenewals = new();
    private readonly Dictionary<long, long> _sentRenewals = [];
    private readonly Confirmations _lockConfirmations = new();

    /// <summary>These never make a stream late, so those in a partition without a majority must not delay the locks'.</summary>
    private readonly Confirmations _keyConfirmations = new();
    private bool _isConnected;
    private bool _pings;
    private bool _isPingDue;
    private long _lastNumber;
    private int _silentTicks;
    private int? _pingTicks;

    public bool IsEmpty => _open.Count == 0;

    public bool HasUnanswered => _unanswered.Count > 0;

    /// <summary>Gets the events of renewals, which the owner takes.</summary>
    public Queue<V1.LockEvent> RenewalResults { get; } = new();

    public void Begin(LockTicket ticket)
    {
        _open.Add(ticket);
        if (!ticket.IsPostponed)
        {
            Enqueue(ticket);
        }
    }

    /// <summary>
    /// Renews leases on the current stream, ahead of all tickets, and confirms their keys. Only the owner knows whether a repetition of a
    /// renewal is in time.
    /// </summary>
    public void Beat(HashSet<long> leases)
    {
        foreach (var lease in leases)
        {
            _unsentRenewals.Enqueue(lease);
        }

        foreach (var ticket in _open.Where(ticket => ticket.UnconfirmedTicks > 0 && leases.Contains(ticket.Lease)))
        {
            Confirm(ticket);
        }
    }

    /// <summary>Begins to delete a ticket's key. Returns false if the ticket has ended or has no token.</summary>
    public bool TryRelease(LockTicket ticket)
    {
        if (ticket.Stage is LockStage.Releasing or LockStage.Ended || ticket.Token == 0)
        {
            return false;
        }

        (ticket.Stage, ticket.ReleasedNumber, ticket.Ticks, ticket.Attempts) = (LockStage.Releasing, ticket.Number, 0, 0);
        Detach(ticket);
        Enqueue(ticket);
        return true;
    }

    /// <summary>Ends a ticket without deleting its key. A release continues.</summary>
    public void Forget(LockTicket ticket)
    {
        if (ticket.Stage is LockStage.Releasing or LockStage.Ended)
        {
            return;
        }

        if (ticket.Number != 0)
        {
            _forgotten.Enqueue(ticket.Number);
            ticket.MayArriveLate |= ticket.Token == 0;
        }

        End(ticket);
    }

    /// <summary>Called when a member has answered the hello of a stream. So no operation reaches a server that lacks them.</summary>
    /// <param name="pings">Whether the stream answers pings.</param>
    public void Connect(bool pings) => (_isConnected, _pings) = (true, pings);

    /// <summary>Called when the stream has ended. Its member may still run the operations that it has received.</summary>
    /// <param name="wasLate">Whether it was left for being late. Its unanswered tickets then get more time on the next one.</param>
    public void Disconnect(bool wasLate = false)
    {
        foreach (var ticket in _open)
        {
            ticket.MayArriveLate |= ticket is { Number: not 0, Token: 0 };
            ticket.LateStreams += wasLate && ticket.Ticks > 0 ? 1 : 0;
            (ticket.ReleasedNumber, ticket.Ticks) = (0, 0);
            Detach(ticket);
            Enqueue(ticket);
        }

        _forgotten.Clear();
        _unsentRenewals.Clear();
        _sentRenewals.Clear();
        _lockConfirmations.Clear();
        _keyConfirmations.Clear();
        (_isConnected, _isPingDue, _silentTicks, _pingTicks) = (false, false, 0, null);
    }

    /// <summary>Ends the stream and all tickets, which count as <see cref="LockOutcome.Refused"/>.</summary>
    /// <param name="outcomes">Receives the outcomes.</param>
    /// <param name="isDenied">Whether the user has no access, so that holders cannot continue in another way.</param>
    public void RefuseAll(List<(LockTicket Ticket, LockOutcome Outcome)> outcomes, bool isDenied = false)
    {
        Disconnect();
        while (_unsent.TryDequeue(out var ticket))
        {
            if (ticket.Stage != LockStage.Ended)
            {
                outcomes.Add((ticket, Refuse(ticket, isDenied)));
            }
        }
    }

    /// <summary>Returns the next message for the stream; null if there is none.</summary>
    public V1.LockStreamRequest? TakeRequest()
    {
        if (_isPingDue)
        {
            _isPingDue = false;
            return new V1.LockStreamRequest();
        }

        if (!_isConnected
            || (_unsentRenewals.Count + _forgotten.Count + _unsent.Count == 0 && !_lockConfirmations.HasDue && !_keyConfirmations.HasDue))
        {
            return null;
        }

        var request = new V1.LockStreamRequest();
        var operations = request.Operations;
        while (operations.Count < OperationsMax && _unsentRenewals.TryDequeue(out var lease))
        {
            operations.Add(new V1.LockOperation { Number = ++_lastNumber, Renew = new() { LeaseId = lease } });
            _sentRenewals.Add(_lastNumber, lease);
        }

        while (operations.Count < OperationsMax && (_lockConfirmations.TryTake(out var due) || _keyConfirmations.TryTake(out due)))
        {
            operations.Add(new V1.LockOperation { Number = ++_lastNumber, Confirm = new() { Operation = due.Number } });
        }

        while (operations.Count < OperationsMax && _forgotten.TryDequeue(out var number))
        {
            operations.Add(new V1.LockOperation { Number = ++_lastNumber, Release = new() { Acquisition = number } });
        }

        while (operations.Count < OperationsMax && _unanswered.Count < UnansweredMax && _unsent.TryDequeue(out var ticket))
        {
            ticket.IsUnsent = false;
            if (ticket.Stage != LockStage.Ended)
            {
                operations.Add(Send(ticket));
            }
        }

        return operations.Count > 0 ? request : null;
    }

    /// <summary>Handles a message of the current stream, and adds what the owners of the tickets must learn to a list.</summary>
    public void Receive(V1.LockStreamResponse response, List<(LockTicket Ticket, LockOutcome Outcome)> outcomes)
    {
        (_silentTicks, _pingTicks) = (0, null);
        foreach (var received in response.Events)
        {
            // An unknown number is that of an acquisition that was released or forgotten since.
            if (_sent.TryGetValue(received.Number, out var ticket) && Handle(ticket, received) is { } outcome)
            {
                outcomes.Add((ticket, outcome));
            }
            else if (_sentRenewals.Remove(received.Number, out var lease))
            {
                received.LeaseId = lease;
                RenewalResults.Enqueue(received);
            }
        }
    }

    /// <summary>Lets time pass, and retries failed operations. Returns false while the current stream is late.</summary>
    public bool Tick(List<(LockTicket Ticket, LockOutcome Outcome)> outcomes)
    {
        Age(outcomes);
        if (!_isConnected)
        {
            return true;
        }

        RefuseOverdueRegistrations(outcomes);
        var isHealthy = true;
        var pending = _unanswered.Concat(_failed).Where(static ticket => ticket.Acquisition is not null);
        foreach (var ticket in pending.Concat(_lockConfirmations.Sent))
        {
            isHealthy &= ++ticket.Ticks <= GetPatience(ticket);
        }

        foreach (var ticket in _failed)
        {
            Enqueue(ticket);
        }

        _failed.Clear();
        if (_pingTicks is not null)
        {
            return ++_pingTicks <= Math.Max(1, overdueTicks / 3) && isHealthy;
        }

        if (_pings && ++_silentTicks >= WaiterPingTicks
            && (_silentTicks >= HolderPingTicks || _open.Any(static ticket => ticket.Stage == LockStage.Waiting)))
        {
            (_isPingDue, _pingTicks) = (true, 0);
        }

        return isHealthy;
    }

    private static double GetTicksToLive(LockTicket ticket) => ticket.TimeToLive.TotalSeconds * TicksPerSecond;

    /// <summary>A holder with a short lease must find another member before its hold ends.</summary>
    private double GetPatience(LockTicket ticket) => ticket is { Stage: LockStage.Holding, LateStreams: 0 }
        ? Math.Min(overdueTicks, Math.Ceiling(GetTicksToLive(ticket) / RenewalSchedule.LateShare))
        : overdueTicks * RenewalSchedule.GetPatienceFactor(ticket.LateStreams);

    private Confirmations ConfirmationsOf(LockTicket ticket) => ticket.Acquisition is null ? _keyConfirmations : _lockConfirmations;

    /// <summary>Ends the holds and the waits whose time is up. Confirms the keys that no heartbeat of this client covers.</summary>
    private void Age(List<(LockTicket Ticket, LockOutcome Outcome)> outcomes)
    {
        foreach (var ticket in _open)
        {
            if (ticket.IsOverdue)
            {
                outcomes.Add((ticket, LockOutcome.Late));
            }

            if (++ticket.UnconfirmedTicks > GetTicksToLive(ticket) && ticket.Stage == LockStage.Holding)
            {
                Forget(ticket);
                outcomes.Add((ticket, LockOutcome.Unconfirmed));
            }
            else if (ticket is { IsPostponed: true, UnconfirmedTicks: >= PostponedTicks })
            {
                Enqueue(ticket);
            }
            else if (ticket.UnconfirmedTicks > (GetTicksToLive(ticket) / RenewalSchedule.RenewalsPerTimeToLive) + 1)
            {
                Confirm(ticket);
            }
        }
    }

    /// <summary>A ticket whose operation has no answer yet needs none: that answer confirms it.</summary>
    private void Confirm(LockTicket ticket)
    {
        if (ticket is { Number: not 0, Confirmation: ConfirmationStage.None } && !_unanswered.Contains(ticket))
        {
            ConfirmationsOf(ticket).Add(ticket);
        }
    }

    /// <summary>Registrations in a partition without a majority must not block or end the stream. A ping shows whether it works.</summary>
    private void RefuseOverdueRegistrations(List<(LockTicket Ticket, LockOutcome Outcome)> outcomes)
    {
        foreach (var ticket in _unsent.Concat(_unanswered).Concat(_failed).Where(static ticket => ticket.Acquisition is null).ToList())
        {
            if (ticket.Stage != LockStage.Ended && ++ticket.Ticks > overdueTicks)
            {
                Forget(ticket);
                outcomes.Add((ticket, LockOutcome.Refused));
                (_isPingDue, _pingTicks) = (_isPingDue || _pingTicks is null, _pingTicks ?? 0);
            }
        }
    }

    private V1.LockOperation Send(LockTicket ticket)
    {
        var operation = new V1.LockOperation { Number = ticket.Number = ++_lastNumber };
        _sent.Add(ticket.Number, ticket);
        _unanswered.Add(ticket);
        ticket.Attempts++;
        if (ticket.Acquisition is not { } acquisition)
        {
            operation.MergeFrom(ticket.Operation);
            return operation;
        }

        if (ticket.Stage == LockStage.Releasing)
        {
            operation.Release = new() { Acquisition = ticket.ReleasedNumber, Key = acquisition.Key, FencingToken = ticket.Token };
            ticket.ReleasedNumber = 0;
            return operation;
        }

        operation.Acquire = ticket is { Token: 0, MayArriveLate: false } ? acquisition : new(acquisition)
        {
            IsRetry = ticket.MayArriveLate,
            FencingToken = ticket.Token,
            IsGranted = ticket.Stage == LockStage.Holding,
        };
        return operation;
    }

    private LockOutcome? Handle(LockTicket ticket, V1.LockEvent received)
    {
        ticket.Token = ticket.Token == 0 ? received.FencingToken : ticket.Token;
        if (received.Kind == Kind.Failed)
        {
            return Fail(ticket, new Status((StatusCode)received.Code, received.Message));
        }

        // Like a renewal, the confirmation of a hold counts from its request.
        (ticket.UnconfirmedTicks, ticket.Ticks) = (ticket.Stage == LockStage.Holding ? ticket.Ticks : 0, 0);
        ticket.LateStreams = 0;
        _unanswered.Remove(ticket);
        if (received.Kind == Kind.Confirmed)
        {
            ConfirmationsOf(ticket).End(ticket);
        }
        else if (ticket.Acquisition is null)
        {
            ticket.Lease = received.LeaseId;
            ticket.OnKey(received);
        }

        switch (received.Kind, ticket.Stage)
        {
            case (Kind.Registered, _):
                End(ticket);
                return LockOutcome.Registered;
            case (Kind.Queued, LockStage.Entering):
                ticket.Stage = LockStage.Waiting;
                return LockOutcome.Queued;
            case (Kind.Granted, LockStage.Entering or LockStage.Waiting):
                ticket.Stage = LockStage.Holding;
                return received.IsDelayed ? LockOutcome.Delayed : LockOutcome.Granted;
            case (Kind.Busy or Kind.Lost or Kind.Released, _):
                End(ticket);
                return received.Kind switch { Kind.Busy => LockOutcome.Busy, Kind.Lost => LockOutcome.Lost, _ => LockOutcome.Released };
            default:
                // An observation continues, and a resumed ticket is where it was.
                return null;
        }
    }

    private LockOutcome? Fail(LockTicket ticket, Status status)
    {
        var kind = CallFailure.KindOf(status);
        ticket.MayArriveLate |= ticket.Token == 0 && kind is FailureKind.Interrupted or FailureKind.Faulted;
        if (kind is FailureKind.Refused or FailureKind.Faulted)
        {
            return Refuse(ticket, isDenied: status.StatusCode == StatusCode.PermissionDenied);
        }

        Detach(ticket);
        _failed.Add(ticket);
        return null;
    }

    private LockOutcome Refuse(LockTicket ticket, bool isDenied)
    {
        var outcome = isDenied && ticket.Stage == LockStage.Holding ? LockOutcome.Unconfirmed : LockOutcome.Refused;
        End(ticket);
        return outcome;
    }

    private void Enqueue(LockTicket ticket)
    {
        if (!ticket.IsUnsent)
        {
            (ticket.IsUnsent, ticket.IsPostponed) = (true, false);
            _unsent.Enqueue(ticket);
        }
    }

    private void End(LockTicket ticket)
    {
        ticket.Stage = LockStage.Ended;
        Detach(ticket);
        _open.Remove(ticket);

        // Otherwise the attempts of a long outage would pile up.
        while (_unsent.TryPeek(out var first) && first.Stage == LockStage.Ended)
        {
            _unsent.Dequeue();
        }
    }

    private void Detach(LockTicket ticket)
    {
        _sent.Remove(ticket.Number);
        _unanswered.Remove(ticket);
        _failed.Remove(ticket);
        ConfirmationsOf(ticket).End(ticket);
        ticket.Number = 0;
    }
}
