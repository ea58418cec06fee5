using System.Globalization;
using Coordination.Api.Locking;
using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>One link of a session with the member's side of it. Each tick delivers what is in transit, unless the link is slow.</summary>
internal sealed class SessionConnection(SessionWorld world, SessionLink link, Uri member, SessionMachine client)
{
    private const int TokenTicks = 20 * SessionMachine.TicksPerSecond;

    private readonly LockStreamServer _server = new(static _ => 0, merges: true);
    private readonly List<StepBatch> _running = [];
    private readonly List<WatchCreateRequest> _watches = [];
    private Uri[] _listed = [];
    private long _applied = world.Store.Revision;
    private long _tokenEnd = link.Headers is { Token: { } token } ? long.Parse(token, CultureInfo.InvariantCulture) : 0;
    private bool _isOpen;

    public Queue<LockStreamRequest> Requests { get; } = new();

    private MemberFault Fault => world.Members.GetValueOrDefault(member, MemberFault.Crashed);

    public void Tick()
    {
        if (Fault == MemberFault.Frozen || world.Random.Next(8) == 0)
        {
            return;
        }

        if (link.Kind == CarrierKind.Socket && !world.HasWebSockets)
        {
            client.OnFailure(link, new Status(StatusCode.Unimplemented, "no WebSocket"));
        }
        else if (Fault == MemberFault.Crashed)
        {
            client.OnFailure(link, new Status(StatusCode.Unavailable, "Connection refused"));
        }
        else if (_isOpen)
        {
            Serve();
        }
        else if (link.Headers is not null && _tokenEnd <= world.Now)
        {
            client.OnFailure(link, EtcdErrors.InvalidAuthToken);
        }
        else if (Fault != MemberFault.Lagging)
        {
            _isOpen = true;
            world.Count(link.Headers is null ? "sign-ins" : "resumed sessions");
            SendState(hasToken: link.Headers is null);
        }
    }

    private void SendState(bool hasToken)
    {
        (_listed, _tokenEnd) = ([.. world.Members.Keys], hasToken ? world.Now + TokenTicks : _tokenEnd);
        var members = _listed.Select(static address => new SessionMember { ClientUrls = { $"{address}" } });
        client.Receive(link, new() { Session = new() { Token = hasToken ? $"{_tokenEnd}" : "", Members = { members } } });
    }

    private void Serve()
    {
        while (Requests.TryDequeue(out var request))
        {
            Assert.Null(_server.Receive(request));
            var isTokenDue = world.RenewsTokens && world.Now >= _tokenEnd - (TokenTicks / 2);
            if (isTokenDue || !_listed.SequenceEqual(world.Members.Keys))
            {
                SendState(isTokenDue);
            }
        }

        while (_server.TakeRenewal() is { Renew.LeaseId: var lease } renewal)
        {
            _server.OnRenewed(renewal.Number, new() { Header = new(), ID = lease, TTL = world.Renew(lease) });
        }

        _server.TakeBatches(_running);
        if (Fault != MemberFault.Lagging)
        {
            _running.ForEach(Run);
            _running.Clear();
            _applied = Fault == MemberFault.Mute ? _applied : world.Store.Revision;
        }

        ServeWatches();
        _ = _server.NeedsTick && _server.Tick();
        while (_server.TakeResponse() is { } response)
        {
            client.Receive(link, response);
        }
    }

    private void Run(StepBatch batch)
    {
        if (!world.RenewsTokens && !batch.IsConfirmation && _tokenEnd <= world.Now)
        {
            world.Count("expired tokens");
            _server.OnFailure(batch, EtcdErrors.InvalidAuthToken);
        }
        else if (world.Store.Run(batch.CreateRequest(), world.Store.Revision) is { } response)
        {
            _server.OnResult(batch, response);
        }
        else
        {
            _server.OnFailure(batch, new Status(StatusCode.NotFound, "etcdserver: requested lease not found"));
        }
    }

    private void ServeWatches()
    {
        while (_server.TakeWatchRequest() is { } request)
        {
            _watches.RemoveAll(watch => watch.WatchId == request.CancelRequest?.WatchId);
            if (request.CreateRequest is { } created)
            {
                _watches.Add(created);
                _server.OnWatch(new WatchResponse { WatchId = created.WatchId, Created = true });
            }
        }

        foreach (var watch in _watches)
        {
            for (; watch.StartRevision <= _applied; watch.StartRevision++)
            {
                foreach (var key in world.Store.DeletedAt(watch.StartRevision, watch.Key, watch.RangeEnd))
                {
                    var deletion = new Event { Kv = new() { Key = key.Key, ModRevision = watch.StartRevision } };
                    _server.OnWatch(new WatchResponse { WatchId = watch.WatchId, Events = { deletion } });
                }
            }
        }
    }
}
