using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// The session of a client, as a pure state machine without a thread, a timer or a connection. It signs in, renews the leases, confirms the
/// locks, ends both at their deadlines, and chooses the member. Its owner, a <see cref="ClientSession"/> or the simulation, passes messages
/// and ticks in, and takes <see cref="Effects"/>, <see cref="Outcomes"/> and requests out. Not thread-safe.
/// </summary>
/// <remarks>
/// One link carries everything, so a renewal cannot succeed at one member while a second one hides a loss. A link that is late stays open
/// until another member has responded, because a slow cluster looks the same as a frozen member.
/// </remarks>
internal sealed class SessionMachine
{
    public const int TicksPerSecond = 20;

    /// <summary>The time between two calls of <see cref="Tick"/>. It is real time, because tests can stop the leases' clock.</summary>
    public static readonly TimeSpan TickTime = TimeSpan.FromSeconds(1) / TicksPerSecond;

    private const int TicksPerLockTick = TicksPerSecond / LockStreamClient.TicksPerSecond;
    private const int IdleTicksMax = 30 * TicksPerSecond;

    /// <summary>A link that fails earlier counts as a failed attempt.</summary>
    private const int StableTicks = TicksPerSecond;

    /// <summary>The time between two attempts to get a better carrier, for example after an upgrade of the members.</summary>
    private const int UpgradeTicks = 60 * TicksPerSecond;

    /// <summary>A server that refused will most likely refuse again.</summary>
    private const int RefusedTicks = TicksPerSecond;

    /// <summary>Servers up to 0.3.0 delay all sign-ins of an address that has more than one failure in 10 seconds.</summary>
    private const int RejectedTicksMax = 30 * TicksPerSecond;

    private static readonly Status Silent = new(StatusCode.DeadlineExceeded, "no response in time");
    private static readonly Status NoSessions = new(StatusCode.Unimplemented, "the server has no sessions");

    private readonly ISessionContext _context;
    private readonly CarrierKind _bestKind;
    private readonly int _attemptTicks;
    private readonly RenewalSchedule _leases;
    private readonly LockStreamClient _locks;
    private readonly SessionFailover _failover;
    private readonly HashSet<long> _due = [];
    private readonly List<KeptLease> _ended = [];
    private long _ticks;
    private long _movedAt;
    private int _idleTicks;
    private int _declines;
    private bool _areLocksLate;

    /// <summary>The length and the end of the pause after the last rejection of the password.</summary>
    private (int Ticks, long Until) _signInPause;

    /// <param name="context">The endpoints and the token of the client.</param>
    /// <param name="bestKind">The first carrier to try.</param>
    /// <param name="attemptTimeout">The time within which a member must respond.</param>
    /// <param name="leaseTime">The clock of the leases.</param>
    /// <param name="random">Spreads the pauses.</param>
    public SessionMachine(ISessionContext context, CarrierKind bestKind, TimeSpan attemptTimeout, TimeProvider leaseTime, Random random)
    {
        (_context, _bestKind, _attemptTicks) = (context, bestKind, (int)Math.Ceiling(attemptTimeout / TickTime));
        _leases = new RenewalSchedule(leaseTime, attemptTimeout);
        _locks = new LockStreamClient((_attemptTicks + TicksPerLockTick - 1) / TicksPerLockTick);
        _failover = new SessionFailover(_attemptTicks, random);
    }

    public Queue<SessionEffect> Effects { get; } = new();

    /// <summary>Gets what the owners of tickets must learn. The machine's owner clears it.</summary>
    public List<(LockTicket Ticket, LockOutcome Outcome)> Outcomes { get; } = [];

    /// <summary>Gets the link for the requests; null if there is none.</summary>
    public SessionLink? Link { get; private set; }

    /// <summary>Gets a value that indicates whether the machine has nothing to do, and needs no ticks.</summary>
    public bool IsAtRest => IsIdle && Link is null && _failover.Attempts.Count == 0;

    /// <summary>Gets a value that indicates whether operations wait for their results, so that new ones can wait for a batch.</summary>
    public bool IsBusy => _locks.HasUnanswered;

    private bool IsIdle => _leases.IsEmpty && _locks.IsEmpty;

    private bool IsLinkWorking => Link is not null && !_leases.IsLate && !_areLocksLate;

    private bool IsSignInPaused => _ticks < _signInPause.Until && _context.Headers is null;

    /// <summary>Begins to renew a lease.</summary>
    public void Keep(KeptLease lease)
    {
        _leases.Add(lease);
        FailOver();
    }

    public void Drop(KeptLease lease) => _leases.Remove(lease);

    /// <summary>Begins the operation of a ticket. Returns false if its owner must use transactions and watches.</summary>
    public bool TryBegin(LockTicket ticket)
    {
        if ((Link?.Kind ?? _bestKind) == CarrierKind.KeepAlive || IsSignInPaused)
        {
            return false;
        }

        _locks.Begin(ticket);
        FailOver();
        return true;
    }

    /// <inheritdoc cref="LockStreamClient.TryRelease"/>
    public bool TryRelease(LockTicket ticket) => _locks.TryRelease(ticket);

    /// <inheritdoc cref="LockStreamClient.Forget"/>
    public void Forget(LockTicket ticket) => _locks.Forget(ticket);

    /// <summary>Returns the next message for the <see cref="Link"/>; null if there is none.</summary>
    public V1.LockStreamRequest? TakeRequest() => _locks.TakeRequest();

    /// <summary>Handles a message. The first one of an attempt makes it the <see cref="Link"/>.</summary>
    public void Receive(SessionLink link, V1.LockStreamResponse response)
    {
        if (FindFailure(link, response) is { } failure)
        {
            OnFailure(link, failure);
            return;
        }

        if (link != Link && !TryAdopt(link))
        {
            return;
        }

        if (response.Session is { } state)
        {
            Update(link, state);
        }

        _locks.Receive(response, Outcomes);
        if (_locks.RenewalResults.Count > 0)
        {
            while (_locks.RenewalResults.TryDequeue(out var result))
            {
                _leases.Receive(result);
            }

            Beat();
        }
    }

    /// <summary>Handles the end of a link or of an attempt. Ignores links that it has closed.</summary>
    public void OnFailure(SessionLink link, Status status)
    {
        if (link != Link && !_failover.Attempts.Contains(link))
        {
            return;
        }

        // Only the response to a hello decides about access. A link from before authentication was enabled has no user.
        var canRetry = (CallFailure.IsTokenRejected(status) && _context.TryForget(link.Headers))
            || (link == Link && CallFailure.IsAccessDenied(status));
        var isDenied = !canRetry && CallFailure.IsAccessDenied(status);
        var isOptional = link != Link && link.LastKind is not null;
        var nextKind = canRetry || isDenied ? null : FindNextKind(link, status, isOptional ? link.LastKind : null);
        var isBlamed = !canRetry && nextKind is null && !(isOptional && link.Address == Link?.Address);
        Close(link, isBlamed ? status : null);
        if (nextKind is { } kind)
        {
            Open(new SessionLink(link.Address, kind) { LastKind = isOptional ? link.LastKind : null });
        }
        else if (!canRetry && (isDenied || IsRefusal(status)))
        {
            OnRefused(link, status, isDenied, isOptional);
        }
        else
        {
            _failover.OnFailure(link.Address);
        }

        FailOver();
    }

    public void Tick()
    {
        _ticks++;
        _failover.Tick();
        _idleTicks = IsIdle ? _idleTicks + 1 : 0;
        Link?.Ticks += 1;
        foreach (var attempt in _failover.Attempts.FindAll(attempt => ++attempt.Ticks > _attemptTicks))
        {
            OnFailure(attempt, Silent);
        }

        var isLockTick = _ticks % TicksPerLockTick == 0;
        _areLocksLate = isLockTick ? !_locks.Tick(Outcomes) : _areLocksLate;
        Beat();
        if (_idleTicks > IdleTicksMax)
        {
            CloseAll();
        }
        else if (IsLinkWorking)
        {
            Settle(Link!, isLockTick);
        }

        FailOver();
    }

    /// <summary>Ends all links, tickets and leases. Returns the leases.</summary>
    public List<KeptLease> Stop()
    {
        CloseAll();
        _locks.RefuseAll(Outcomes);
        return _leases.EndAll(LeaseLossCause.Disposed);
    }

    private static bool IsRefusal(Status status) => CallFailure.KindOf(status) is FailureKind.Refused or FailureKind.Faulted;

    private Status? FindFailure(SessionLink link, V1.LockStreamResponse response)
    {
        if (response.End is { } end)
        {
            return new Status(end.Code == 0 ? StatusCode.Unavailable : (StatusCode)end.Code, end.Message);
        }

        for (var i = 0; i < response.Events.Count; i++)
        {
            // An open link cannot send a new token.
            if (response.Events[i] is { Code: not 0 } failed && new Status((StatusCode)failed.Code, failed.Message) is var status
                && CallFailure.IsTokenRejected(status))
            {
                return status;
            }
        }

        return link != Link && response.Session is null ? NoSessions : null;
    }

    /// <summary>Returns the carrier to try at the same endpoint; null for none.</summary>
    private CarrierKind? FindNextKind(SessionLink link, Status status, CarrierKind? last)
    {
        // A member with a stalled disk or little memory serves no session, but keeps a reserve for etcd's renewals.
        var isDeclinedByAll = CallFailure.IsDeclined(status) && ++_declines >= _context.RankEndpoints().Count;
        var next = status.StatusCode == StatusCode.Unimplemented ? link.Kind + 1 : CarrierKind.KeepAlive;
        return (isDeclinedByAll || IsRefusal(status)) && link.Kind < next && next <= (last ?? CarrierKind.KeepAlive) ? next : null;
    }

    /// <summary>No carrier is left. The tickets continue with unary calls, which report the cause.</summary>
    private void OnRefused(SessionLink link, Status status, bool isDenied, bool isOptional)
    {
        if (status.Detail == CallFailure.PasswordRejected)
        {
            var pause = Math.Clamp(2 * _signInPause.Ticks, RefusedTicks, RejectedTicksMax);
            _signInPause = (pause, _ticks + pause);
        }

        if (!isOptional)
        {
            CloseAll();
            _locks.RefuseAll(Outcomes, isDenied);
            _failover.OnFailure(link.Address, RefusedTicks);
        }
    }

    /// <summary>Sends the heartbeat if one is due: the renewals, and the confirmations of the keys of their leases.</summary>
    private void Beat()
    {
        _leases.Check(Link is not null, _due, _ended);
        _ended.ForEach(lease => Effects.Enqueue(new ReportLease(lease)));
        _ended.Clear();
        if (_due.Count > 0)
        {
            _locks.Beat(_due);
            _due.Clear();
        }
    }

    /// <summary>Begins the next attempt, if the session needs one.</summary>
    private void FailOver()
    {
        if (!IsLinkWorking && !IsIdle && _failover.IsDue && !IsSignInPaused
            && _failover.TakeNext(_context.RankEndpoints(), (_leases.FindShortestRemaining() ?? TimeSpan.MaxValue) / TickTime) is { } next)
        {
            Open(new SessionLink(next, _bestKind));
        }
    }

    /// <summary>Ends the failover while a link works, and looks for a better link from time to time.</summary>
    private void Settle(SessionLink link, bool isLockTick)
    {
        _failover.Attempts.FindAll(static attempt => attempt.LastKind is null).ForEach(attempt => Close(attempt, failure: null));
        var better = isLockTick ? _context.FindBetterEndpoint(link.Address) : null;
        if (link.Ticks < StableTicks)
        {
            return;
        }

        _declines = 0;
        _failover.Reset(link.Address);
        if (_failover.Attempts.Count > 0 || IsIdle || IsSignInPaused)
        {
            return;
        }

        if (link.Kind != _bestKind && link.Ticks % UpgradeTicks == 0)
        {
            Open(new SessionLink(link.Address, _bestKind) { LastKind = link.Kind - 1 });
        }
        else if (better is not null && _ticks >= _movedAt + StableTicks)
        {
            _movedAt = _ticks;
            Open(new SessionLink(better, _bestKind) { LastKind = link.Kind });
        }
    }

    private bool TryAdopt(SessionLink link)
    {
        if (!_failover.Attempts.Remove(link))
        {
            return false;
        }

        if (Link is { } former)
        {
            Close(former, IsLinkWorking ? null : Silent);
        }

        CloseAll();
        (Link, link.Ticks, _signInPause) = (link, 0, default);
        if (link.Kind == CarrierKind.KeepAlive)
        {
            _locks.RefuseAll(Outcomes);
        }

        _locks.Connect(pings: link.Kind != CarrierKind.KeepAlive);
        _leases.Restart();
        Beat();
        return true;
    }

    private void Update(SessionLink link, V1.SessionState state)
    {
        if (state.Token.Length > 0)
        {
            if (link.Headers is null)
            {
                Effects.Enqueue(new ReportSignIn(link));
            }

            link.Headers = _context.Accept(state.Token) ?? link.Headers;
        }

        Effects.Enqueue(new LearnMembers(link, state));
    }

    private void Open(SessionLink link)
    {
        (link.Headers, link.NeedsOwnConnection) = (_context.Headers, Link is not null || _failover.Attempts.Count > 0);
        _failover.Attempts.Add(link);
        Effects.Enqueue(new OpenLink(link));
    }

    private void Close(SessionLink link, Status? failure)
    {
        Effects.Enqueue(new CloseLink(link, failure));
        _failover.Attempts.Remove(link);
        if (link == Link)
        {
            var wasLate = !IsLinkWorking;
            (Link, _areLocksLate) = (null, false);
            _locks.Disconnect(wasLate);
            _leases.Restart(wasLate);
        }
    }

    private void CloseAll()
    {
        while ((_failover.Attempts.LastOrDefault() ?? Link) is { } link)
        {
            Close(link, failure: null);
        }
    }
}
