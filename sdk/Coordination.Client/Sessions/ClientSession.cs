using System.Collections.Concurrent;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Runs the <see cref="SessionMachine"/> of a client. Callers, carriers and the <see cref="SessionClock"/> pass their inputs under one
/// lock, and then carry out its effects themselves. None of that blocks, needs the thread pool or runs the application's code: logs go to
/// the pool, and losses to <see cref="LossNotices"/>. Thread-safe.
/// </summary>
internal sealed class ClientSession : IThreadPoolWorkItem
{
    [ThreadStatic]
    private static List<(LockTicket Ticket, LockOutcome Outcome)>? _outcomes;

    private readonly Lock _lock = new();
    private readonly Connections _connections;
    private readonly SessionContext _context;
    private readonly SessionMachine _machine;
    private readonly ConcurrentDictionary<SessionLink, ISessionCarrier> _carriers = new(concurrencyLevel: 1, capacity: 1);
    private int _links;
    private bool _isTicking;
    private bool _isSending;
    private bool _isFlushQueued;
    private bool _isStopped;

    public ClientSession(Connections connections, TimeProvider leaseTime)
    {
        var options = connections.Options;
        var bestKind = options.CallInvokers is null ? CarrierKind.Socket
            : options.CallInvokersServeExtensions ? CarrierKind.Call
            : CarrierKind.KeepAlive;
        (_connections, _context) = (connections, new SessionContext(connections));
        _machine = new SessionMachine(_context, bestKind, options.AttemptTimeout, leaseTime, Random.Shared);
    }

    /// <summary>Gets the endpoint of the last link; null before the first.</summary>
    public Uri? Address { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Gets the carrier of the current link; null without one.</summary>
    public CarrierKind? Kind
    {
        get
        {
            lock (_lock)
            {
                return _machine.Link?.Kind;
            }
        }
    }

    /// <inheritdoc cref="SessionMachine.Keep"/>
    public void Keep(KeptLease lease)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isStopped, typeof(CoordinationClient));
            StartTickingLocked();
            _machine.Keep(lease);
        }

        Flush();
    }

    public void Drop(KeptLease lease)
    {
        lock (_lock)
        {
            _machine.Drop(lease);
        }
    }

    /// <inheritdoc cref="SessionMachine.TryBegin"/>
    public bool TryBegin(LockTicket ticket)
    {
        bool isDeferred;
        lock (_lock)
        {
            if (_isStopped || !_machine.TryBegin(ticket))
            {
                return false;
            }

            StartTickingLocked();
            _context.OnTicket(ticket);
            isDeferred = TryDeferLocked();
        }

        return FlushUnless(isDeferred);
    }

    /// <inheritdoc cref="LockStreamClient.TryRelease"/>
    public bool TryRelease(LockTicket ticket)
    {
        bool isDeferred;
        lock (_lock)
        {
            if (!_machine.TryRelease(ticket))
            {
                return false;
            }

            isDeferred = TryDeferLocked();
        }

        return FlushUnless(isDeferred);
    }

    /// <summary>Ends a ticket without deleting its key. The member learns of it with the next request or tick.</summary>
    public void Forget(LockTicket ticket)
    {
        lock (_lock)
        {
            _machine.Forget(ticket);
        }
    }

    /// <summary>Called by a carrier for each message, in their order.</summary>
    public void OnResponse(SessionLink link, V1.LockStreamResponse response)
    {
        bool isCurrent;
        lock (_lock)
        {
            _machine.Receive(link, response);
            isCurrent = _machine.Link == link;
        }

        if (isCurrent)
        {
            Address = link.Address;
            Log(_connections.Endpoints.NoteAnswer(link.Address));
        }

        Flush();
    }

    /// <summary>Called by a carrier that has ended.</summary>
    public void OnFailure(SessionLink link, Status status)
    {
        lock (_lock)
        {
            _machine.OnFailure(link, status);
        }

        Flush();
    }

    /// <summary>Called by the clock.</summary>
    public void Tick()
    {
        lock (_lock)
        {
            _machine.Tick();
            if (_machine.IsAtRest)
            {
                SessionClock.Remove(this);
                _isTicking = false;
            }
        }

        Flush();
    }

    /// <summary>Ends all tickets and leases, without deleting their keys. Returns the leases.</summary>
    public List<KeptLease> Stop()
    {
        List<KeptLease> leases;
        lock (_lock)
        {
            (_isStopped, leases) = (true, _machine.Stop());
        }

        Flush();
        return leases;
    }

    void IThreadPoolWorkItem.Execute()
    {
        lock (_lock)
        {
            _isFlushQueued = false;
        }

        Flush();
    }

    /// <summary>Loggers and listeners of metrics are the application's code, and can block or throw.</summary>
    private static void Log(Action? log) => _ = log is null ? null : Task.Run(log);

    private void StartTickingLocked()
    {
        if (!_isTicking)
        {
            SessionClock.Add(this);
            _isTicking = true;
        }
    }

    /// <summary>On a busy session, the callers that are queued in the pool add their operations before the next message is sent.</summary>
    private bool TryDeferLocked()
    {
        if (_machine.IsBusy && !_isFlushQueued)
        {
            _isFlushQueued = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return _machine.IsBusy;
    }

    private bool FlushUnless(bool isDeferred)
    {
        if (!isDeferred)
        {
            Flush();
        }

        return true;
    }

    /// <summary>Runs the machine's effects. One thread sends at a time, including the requests that other threads add.</summary>
    private void Flush()
    {
        var outcomes = _outcomes ??= [];
        while (true)
        {
            SessionEffect? effect;
            V1.LockStreamRequest? request = null;
            ISessionCarrier? carrier = null;
            lock (_lock)
            {
                outcomes.AddRange(_machine.Outcomes);
                _machine.Outcomes.Clear();
                if (_machine.Effects.TryDequeue(out effect))
                {
                    carrier = effect is OpenLink(var opened) ? _carriers[opened] = CreateCarrier(opened) : null;
                }
                else if (!_isSending && (request = _machine.TakeRequest()) is not null)
                {
                    (carrier, _isSending) = (_carriers[_machine.Link!], true);
                }
            }

            if (request is not null)
            {
                Send(carrier!, request);
            }

            outcomes.ForEach(static each => each.Ticket.Report(each.Outcome));
            outcomes.Clear();
            if (effect is not null)
            {
                Run(effect, carrier);
            }
            else if (request is null)
            {
                return;
            }
        }
    }

    private void Send(ISessionCarrier carrier, V1.LockStreamRequest request)
    {
        try
        {
            carrier.Send(request);
        }
        finally
        {
            lock (_lock)
            {
                _isSending = false;
            }
        }
    }

    private ISessionCarrier CreateCarrier(SessionLink link)
    {
        var endpoint = _connections.Endpoints.Get(link.Address);
        return link.Kind switch
        {
            CarrierKind.Socket => new SocketCarrier(this, link, endpoint, _connections.Options, _links++),
            CarrierKind.Call => new AttachCarrier(this, link, endpoint, _connections.Authenticator),
            _ => new KeepAliveCarrier(this, link, endpoint, _connections.Authenticator),
        };
    }

    private void Run(SessionEffect effect, ISessionCarrier? opened)
    {
        switch (effect)
        {
            case OpenLink:
                _ = _connections.Zones?.SearchIfDueAsync();
                opened!.Start();
                break;
            case CloseLink(var link, var failure):
                _carriers.TryRemove(link, out var carrier);
                carrier?.Close();
                Log(failure is { } status ? _context.NoteFailure(link.Address, status) : null);
                break;
            case LearnMembers(var link, var state):
                Log(_connections.LearnMembers(link.Address, state.ClusterId, state.Members));
                break;
            case ReportSignIn(var link):
                Log(() => _connections.Telemetry.TokenGot(link.Address));
                break;
            case ReportLease(var lease):
                LossNotices.Post(() => lease.OnEnded?.Invoke(lease.Cause));
                break;
        }
    }
}
