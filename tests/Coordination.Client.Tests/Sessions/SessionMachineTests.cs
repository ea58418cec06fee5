using Coordination.Protocol.V1;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Client.Tests.Sessions;

/// <summary>Single decisions of a session. <c>SessionSimulationTests</c> checks its invariants under faults.</summary>
public sealed class SessionMachineTests
{
    private static readonly Uri[] Endpoints = [new("http://a"), new("http://b"), new("http://c")];
    private static readonly Status Unknown = new(StatusCode.Unimplemented, "unknown");

    private readonly FakeTimeProvider _time = new();
    private readonly Context _context = new();
    private readonly SessionMachine _machine;

    public SessionMachineTests() => _machine = new(_context, CarrierKind.Socket, TimeSpan.FromSeconds(3), _time, new Random(1));

    [Theory, InlineData(0.5, 2), InlineData(1, 1)]
    public void A_renewal_is_due_after_a_third_of_its_lease_and_takes_those_along_that_are_due_soon(double later, int renewals)
    {
        Keep(1);
        Connect();
        Pass(later);
        Keep(2);

        Pass(2.95 - later);
        Assert.Empty(TakeOperations());
        Pass(0.05);
        Assert.Equal(renewals, TakeOperations().Count);
    }

    [Fact]
    public void A_lease_that_has_ended_stays_so_after_a_late_response()
    {
        var lease = Keep(1);
        var link = Connect();
        Pass(3);
        var renewal = Assert.Single(TakeOperations());

        _time.Advance(TimeSpan.FromSeconds(6));
        Receive(link, renewal.Number, Kind.Renewed);

        Assert.Equal(LeaseLossCause.NotRenewedInTime, lease.Cause);
        Assert.Contains(new ReportLease(lease), _machine.Effects);
    }

    [Fact]
    public void A_late_link_stays_if_it_responds_before_another_member()
    {
        Keep(1);
        var link = Connect();
        Pass(4.5);
        var attempt = Assert.Single(TakeAttempts());

        Receive(link, TakeOperations()[0].Number, Kind.Renewed);
        Pass(0.05);

        Assert.Equal(Endpoints[1], attempt.Address);
        Assert.Same(link, _machine.Link);
        Assert.Equal([new CloseLink(attempt, Failure: null)], _machine.Effects);
    }

    [Fact]
    public void A_hold_ends_without_confirmations_although_its_lease_is_renewed()
    {
        var lease = Keep(1);
        var link = Connect();
        var ticket = Hold(link);

        for (var second = 0; second < 10; second++)
        {
            Assert.Equal(LockStage.Holding, ticket.Stage);
            Pass(1);
            TakeOperations().FindAll(static sent => sent.Renew is not null).ForEach(sent => Receive(link, sent.Number, Kind.Renewed));
        }

        Assert.Equal((LeaseLossCause.None, LockOutcome.Unconfirmed), (lease.Cause, _machine.Outcomes[^1].Outcome));
    }

    [Fact]
    public void A_slow_cluster_costs_one_move_per_heartbeat_and_no_lock()
    {
        var lease = Keep(1);
        var ticket = Hold(Connect());

        for (var beat = 0; beat < 3; beat++)
        {
            while (!_machine.Effects.OfType<OpenLink>().Any())
            {
                TakeOperations();
                Pass(0.05);
            }

            var (link, operations) = (Connect(), TakeOperations());
            Pass(2.5);
            Assert.Empty(TakeAttempts());
            operations.ForEach(sent => Receive(link, sent.Number, sent.Renew is null ? Kind.Granted : Kind.Renewed));
        }

        Assert.Equal((LeaseLossCause.None, LockStage.Holding), (lease.Cause, ticket.Stage));
    }

    [Fact]
    public void A_client_with_a_certificate_keeps_its_lock_when_authentication_is_enabled()
    {
        _context.HasUser = false;
        Keep(1);
        var ticket = Hold(Connect());

        _machine.OnFailure(_machine.Link!, new Status(StatusCode.InvalidArgument, "etcdserver: user name is empty"));

        Assert.Equal((CarrierKind.Socket, LockStage.Holding), (Connect().Kind, ticket.Stage));
    }

    [Fact]
    public void Unanswered_confirmations_of_registrations_do_not_delay_that_of_a_lock()
    {
        Keep(1, seconds: 600);
        var link = Connect();
        for (var i = 0; i < 300; i++)
        {
            _machine.TryBegin(StreamedKey.Observe($"{i}", TimeSpan.FromSeconds(3)));
        }

        TakeOperations().ForEach(sent => Receive(link, sent.Number, Kind.Changed));
        var ticket = Hold(link);
        Pass(2);
        TakeOperations();
        Pass(1.5);

        Assert.Equal(ticket.Number, Assert.Single(TakeOperations()).Confirm.Operation);
    }

    [Fact]
    public void A_heartbeat_is_one_message_with_the_renewal_and_the_confirmation()
    {
        Keep(1);
        var ticket = Hold(Connect());

        Pass(3);

        var operations = _machine.TakeRequest()!.Operations;
        Assert.Equal((2, 1L, ticket.Number), (operations.Count, operations[0].Renew.LeaseId, operations[1].Confirm.Operation));
    }

    [Fact]
    public void A_server_without_sessions_renews_leases_and_is_asked_again_after_a_minute()
    {
        Keep(1, seconds: 600);
        var ticket = Begin();
        _machine.OnFailure(Assert.Single(TakeAttempts()), Unknown);

        // Release 0.3.0 takes the hello for a ping.
        _machine.Receive(Assert.Single(TakeAttempts()), new LockStreamResponse());
        var plain = Connect();
        Assert.Equal((Endpoints[0], CarrierKind.KeepAlive), (plain.Address, plain.Kind));
        Assert.Equal([(ticket, LockOutcome.Refused)], _machine.Outcomes);
        Assert.False(_machine.TryBegin(ticket));

        Pass(60);
        _machine.OnFailure(Assert.Single(TakeAttempts()), Unknown);
        _machine.OnFailure(Assert.Single(TakeAttempts()), Unknown);
        Assert.Same(plain, _machine.Link);
        Pass(60);
        Assert.Equal(CarrierKind.Socket, Connect().Kind);
    }

    [Fact]
    public void Renewals_use_the_reserve_for_keep_alive_streams_when_all_members_decline()
    {
        Keep(1);

        foreach (var endpoint in Endpoints)
        {
            var attempt = Assert.Single(TakeAttempts());
            Assert.Equal((endpoint, CarrierKind.Socket), (attempt.Address, attempt.Kind));
            _machine.OnFailure(attempt, new Status(StatusCode.Unknown, "etcdserver: too many requests"));
        }

        Assert.Equal(CarrierKind.KeepAlive, Connect().Kind);
    }

    [Fact]
    public void A_rejected_password_ends_the_holds_and_is_retried_after_growing_pauses()
    {
        Keep(1, seconds: 600);
        var ticket = Hold(Connect());
        _machine.OnFailure(_machine.Link!, new Status(StatusCode.Unauthenticated, "etcdserver: invalid auth token"));

        foreach (var pause in new[] { 1, 2, 4, 8, 16, 30, 30 })
        {
            var attempt = Assert.Single(TakeAttempts());
            Assert.Null(attempt.Headers);
            _machine.OnFailure(attempt, new Status(StatusCode.InvalidArgument, CallFailure.PasswordRejected));
            Pass(pause - 0.05);
            Assert.Empty(TakeAttempts());
            while (_machine.Effects.Count == 0)
            {
                Pass(0.05);
            }
        }

        Assert.Equal((ticket, LockOutcome.Unconfirmed), _machine.Outcomes[^1]);
    }

    [Fact]
    public void A_session_moves_to_a_better_endpoint_only_when_that_has_responded()
    {
        Keep(1, seconds: 600);
        var link = Connect();
        _context.Better = Endpoints[2];

        Pass(1);

        Assert.Same(link, _machine.Link);
        Assert.Equal(Endpoints[2], Connect().Address);
    }

    [Fact]
    public void An_idle_session_closes_its_link()
    {
        var lease = Keep(1);
        Connect();

        _machine.Drop(lease);
        Pass(31);

        Assert.True(_machine.IsAtRest);
    }

    private KeptLease Keep(long id, int seconds = 9)
    {
        var lease = new KeptLease(new LeaseId(id), TimeSpan.FromSeconds(seconds), _time.GetTimestamp(), _time);
        _machine.Keep(lease);
        return lease;
    }

    private LockTicket Begin()
    {
        var ticket = new LockTicket(new() { Acquire = new() { LeaseId = 1 } }) { TimeToLive = TimeSpan.FromSeconds(9) };
        Assert.True(_machine.TryBegin(ticket));
        return ticket;
    }

    private LockTicket Hold(SessionLink link)
    {
        var ticket = Begin();
        Receive(link, Assert.Single(TakeOperations()).Number, Kind.Granted);
        return ticket;
    }

    private SessionLink Connect()
    {
        var link = Assert.Single(TakeAttempts());
        _machine.Receive(link, new() { Session = new() });
        Assert.Same(link, _machine.Link);
        _machine.Effects.Clear();
        return link;
    }

    private void Receive(SessionLink link, long number, Kind kind) =>
        _machine.Receive(link, new() { Events = { new LockEvent { Number = number, Kind = kind, Ttl = 9, FencingToken = 5 } } });

    private List<SessionLink> TakeAttempts()
    {
        List<SessionLink> links = [.. _machine.Effects.OfType<OpenLink>().Select(static opened => opened.Link)];
        _machine.Effects.Clear();
        return links;
    }

    private List<LockOperation> TakeOperations() =>
        _machine.TakeRequest() is { } request ? [.. request.Operations, .. TakeOperations()] : [];

    private void Pass(double seconds)
    {
        for (var ticks = Math.Round(seconds * SessionMachine.TicksPerSecond); ticks > 0; ticks--)
        {
            _time.Advance(SessionMachine.TickTime);
            _machine.Tick();
        }
    }

    private sealed class Context : ISessionContext
    {
        public CallHeaders? Headers { get; private set; } = CallHeaders.Of("token");

        public Uri? Better { get; set; }

        public bool HasUser { get; set; } = true;

        public bool TryForget(CallHeaders? rejected)
        {
            Headers = HasUser ? null : Headers;
            return HasUser;
        }

        public CallHeaders? Accept(string token) => Headers = CallHeaders.Of(token);

        public IReadOnlyList<Uri> RankEndpoints() => Endpoints;

        public Uri? FindBetterEndpoint(Uri current) => Better;
    }
}
