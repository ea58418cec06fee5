using Coordination.Client;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>A process that takes one lock again and again, and checks both invariants of its session after each tick.</summary>
internal sealed class SessionCaller : ISessionContext
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(3);

    private readonly SessionWorld _world;
    private readonly SessionMachine _machine;
    private readonly Dictionary<SessionLink, SessionConnection> _connections = [];
    private readonly Uri[] _seeds;
    private Uri[] _endpoints;
    private KeptLease? _granted;
    private KeptLease? _lease;
    private LockTicket? _ticket;
    private int _balanced;
    private long _releaseAt;
    private long? _wrongSince;
    private long _cutOffAt = long.MinValue;
    private bool _isRemoved;

    public SessionCaller(SessionWorld world)
    {
        _world = world;
        _machine = new SessionMachine(this, CarrierKind.Socket, AttemptTimeout, world.Time, world.Random);
        _endpoints = _seeds = world.IsBalanced
            ? [SessionWorld.Balancer]
            : [.. world.Members.Keys.OrderBy(_ => world.Random.Next()).Take(world.Random.Next(1, 4))];
    }

    public CallHeaders? Headers { get; private set; }

    public bool IsCutOff { get; set; }

    private bool WasCutOff => _cutOffAt + _world.TimeToLiveTicks >= _world.Now;

    public bool TryForget(CallHeaders? rejected)
    {
        Assert.True(WasCutOff || !_world.RenewsTokens, "A session needs the password again.");
        Headers = Headers == rejected ? null : Headers;
        return true;
    }

    public CallHeaders? Accept(string token) => Headers = CallHeaders.Of(token);

    public IReadOnlyList<Uri> RankEndpoints() => _endpoints;

    public Uri? FindBetterEndpoint(Uri current) => null;

    /// <summary>Called when an operator deletes a key.</summary>
    public void OnRemoved(ByteString key) => _isRemoved |= _ticket?.Acquisition!.Key == key;

    public void Tick()
    {
        _cutOffAt = IsCutOff ? _world.Now : _cutOffAt;
        _machine.Tick();
        Flush();
        foreach (var connection in IsCutOff ? [] : _connections.Values.ToList())
        {
            connection.Tick();
        }

        Flush();
        Check();
        if (_ticket is null && !IsCutOff)
        {
            Acquire();
        }
        else if (_ticket is { Stage: LockStage.Holding } && _world.Now >= _releaseAt)
        {
            _machine.TryRelease(_ticket);
        }
    }

    private void Acquire()
    {
        if (_granted is null || !_world.Cluster.HasLease(_granted.Id.Value) || _granted.Remaining < _world.TimeToLive * 0.8)
        {
            // A grant is a unary call, which needs no session.
            _granted = _world.Now % 10 != 0 ? null
                : new KeptLease(new LeaseId(_world.Grant()), _world.TimeToLive, _world.Time.GetTimestamp(), _world.Time);
            return;
        }

        (_lease, _granted) = (_granted, null);
        var entry = new AcquireOperation
        {
            Key = ByteString.CopyFromUtf8($"lock/{_lease.Id}"),
            LeaseId = _lease.Id.Value,
            Queue = ByteString.CopyFromUtf8("lock/"),
            Permits = 1,
        };
        (_ticket, _isRemoved, _wrongSince) = (new LockTicket(new() { Acquire = entry }) { TimeToLive = _world.TimeToLive }, false, null);
        _machine.Keep(_lease);
        Assert.True(_machine.TryBegin(_ticket));
    }

    /// <summary>The first invariant: the process believes only what the cluster confirms, and learns of each change in time.</summary>
    private void Check()
    {
        if (_ticket is not { Stage: LockStage.Holding or LockStage.Waiting, Acquisition.Key: var key } || _lease!.Remaining == default)
        {
            return;
        }

        Assert.True(_world.Cluster.HasLease(_lease.Id.Value), "A lease has expired before its owner knew.");
        var isHolding = _ticket.Stage == LockStage.Holding;
        var isWrong = !_world.Cluster.Keys.Contains(key) || (isHolding != (_world.Cluster.Keys[0] == key));
        Assert.False(isWrong && isHolding && !_isRemoved, "A lock has two holders.");
        _wrongSince = isWrong && (isHolding || !WasCutOff) ? _wrongSince ?? _world.Now : null;

        // A heartbeat, its timeout and the failover. A waiter's timeout does not depend on its lease.
        var limit = _world.TimeToLiveTicks + (isHolding ? 0 : AttemptTimeout / SessionMachine.TickTime);
        Assert.False(_world.Now - _wrongSince > limit, isHolding ? "A removed holder continues." : "A waiter has missed its turn.");
    }

    private void Flush()
    {
        while (_machine.Effects.TryDequeue(out var effect))
        {
            Run(effect);
        }

        while (_machine.TakeRequest() is { } request)
        {
            _connections[_machine.Link!].Requests.Enqueue(request);
        }

        foreach (var (_, outcome) in _machine.Outcomes.FindAll(each => each.Ticket == _ticket))
        {
            OnOutcome(outcome);
        }

        _machine.Outcomes.Clear();
    }

    private void Run(SessionEffect effect)
    {
        switch (effect)
        {
            case OpenLink(var link):
                var member = _world.IsBalanced ? _world.Members.Keys.ElementAt(_balanced++ % _world.Members.Count) : link.Address;
                _connections[link] = new SessionConnection(_world, link, member, _machine);
                break;
            case CloseLink(var link, _):
                _connections.Remove(link, out var closed);
                closed?.Close();
                break;
            case LearnMembers(_, var state) when !_world.IsBalanced:
                _endpoints = [.. _seeds.Union(state.Members.Select(static listed => new Uri(listed.ClientUrls[0])))];
                break;
            case ReportLease(var lease) when lease == _lease:
                // The second invariant: a process that reaches a healthy majority loses nothing.
                Assert.True(WasCutOff, $"A lease was lost: {lease.Cause}.");
                _world.Count("expired leases");
                End(revokes: false);
                break;
        }
    }

    private void OnOutcome(LockOutcome outcome)
    {
        _world.Count($"{outcome}");
        if (outcome == LockOutcome.Granted)
        {
            _releaseAt = _world.Now + _world.Random.Next(3 * _world.TimeToLiveTicks);
        }
        else if (outcome != LockOutcome.Queued)
        {
            Assert.True(outcome == LockOutcome.Released || _isRemoved || WasCutOff, $"A lock has ended as {outcome}.");
            End(revokes: !IsCutOff);
        }
    }

    private void End(bool revokes)
    {
        _machine.Forget(_ticket!);
        _machine.Drop(_lease!);
        if (revokes)
        {
            _world.Cluster.Propose(new LeaseRevokeCommand(_lease!.Id.Value));
        }

        (_ticket, _lease) = (null, null);
    }
}
