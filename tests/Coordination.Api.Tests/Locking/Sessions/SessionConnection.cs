using System.Globalization;
using Coordination.Api.Locking;
using Coordination.Api.Tests.Locking.Simulation;
using Coordination.Client;
using Coordination.Protocol.V1;
using Coordination.Replication.Leases;
using Coordination.Replication.Reads;
using Grpc.Core;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>One link of a session with the member's side of it. Each tick delivers what is in transit, unless the link is slow.</summary>
internal sealed class SessionConnection(SessionWorld world, SessionLink link, Uri member, SessionMachine client)
{
    private const int TokenTicks = 20 * SessionMachine.TicksPerSecond;

    private readonly MemberProcess? _process = world.FindProcess(member);
    private readonly List<(LockOperation Operation, Task<LeaseAnswer> Answer)> _renewals = [];
    private IReadOnlyList<ulong> _listed = [];
    private long _tokenEnd = link.Headers is { Token: { } token } ? long.Parse(token, CultureInfo.InvariantCulture) : 0;
    private Task<LinearizableRead>? _hello;
    private ServedStream? _stream;

    public Queue<LockStreamRequest> Requests { get; } = new();

    public void Tick()
    {
        var fault = world.Members.GetValueOrDefault(member);
        if (fault == MemberFault.Frozen || world.Random.Next(8) == 0)
        {
            return;
        }

        if (link.Kind == CarrierKind.Socket && !world.HasWebSockets)
        {
            client.OnFailure(link, new Status(StatusCode.Unimplemented, "no WebSocket"));
        }
        else if (_process is null || _process != world.FindProcess(member))
        {
            client.OnFailure(link, new Status(StatusCode.Unavailable, "Connection refused"));
        }
        else if (_stream is not null)
        {
            Receive(_stream.Server);
            Serve(_stream, losesWakeUps: fault == MemberFault.Mute);
        }
        else if (link.Headers is not null && _tokenEnd <= world.Now)
        {
            client.OnFailure(link, EtcdErrors.InvalidAuthToken);
        }
        else if ((_hello ??= _process.Replica.ReadAsync().AsTask()) is { IsCompleted: true, Result.IsConfirmed: true })
        {
            _stream = new ServedStream(_process.Replica.Waiters);
            world.Count(link.Headers is null ? "sign-ins" : "resumed sessions");
            SendState(hasToken: link.Headers is null);
        }
    }

    public void Close() => _stream?.Server.OnEnded();

    private void SendState(bool hasToken)
    {
        (_listed, _tokenEnd) = (_process!.Replica.GetMembers().Voters, hasToken ? world.Now + TokenTicks : _tokenEnd);
        var members = _listed.Select(static id => new SessionMember { ClientUrls = { $"{SessionWorld.AddressOf(id)}" } });
        client.Receive(link, new() { Session = new() { Token = hasToken ? $"{_tokenEnd}" : "", Members = { members } } });
    }

    private void Receive(LockStreamServer server)
    {
        while (Requests.TryDequeue(out var request))
        {
            if (!world.RenewsTokens && _tokenEnd <= world.Now && request.Operations.FirstOrDefault(NeedsToken) is { } refused)
            {
                world.Count("expired tokens");
                var (code, message) = ((int)EtcdErrors.InvalidAuthToken.StatusCode, EtcdErrors.InvalidAuthToken.Detail);
                request.Operations.Remove(refused);
                client.Receive(link, new() { Events = { new LockEvent { Number = refused.Number, Code = code, Message = message } } });
            }

            Assert.Null(server.Receive(request));
            var isTokenDue = world.RenewsTokens && world.Now >= _tokenEnd - (TokenTicks / 2);
            if (isTokenDue || !_listed.SequenceEqual(_process!.Replica.GetMembers().Voters))
            {
                SendState(isTokenDue);
            }
        }

        static bool NeedsToken(LockOperation operation) => operation is { Acquire: not null } or { Release.FencingToken: > 0 };
    }

    private void Serve(ServedStream stream, bool losesWakeUps)
    {
        Renew(stream.Server);
        while (stream.DeliverResult(world.Random))
        {
            world.Count("steps");
        }

        (losesWakeUps ? [] : stream.Waiters.Woken).ForEach(stream.Server.OnWoken);
        stream.Waiters.Woken.Clear();
        stream.TakeSteps(_process!.Writes, due: world.Now + 1).ForEach(read => _process.Start(read));
        while (stream.Server.TakeResponse() is { } response)
        {
            client.Receive(link, response);
        }
    }

    private void Renew(LockStreamServer server)
    {
        while (server.TakeRenewal() is { } renewal)
        {
            _renewals.Add((renewal, _process!.Replica.Leases.RenewAsync(renewal.Renew.LeaseId, canWait: true).AsTask()));
        }

        foreach (var (operation, answer) in _renewals.FindAll(static each => each.Answer.IsCompleted))
        {
            _renewals.Remove((operation, answer));
            if (answer is { Result: { IsConfirmed: true, RemainingSeconds: var seconds } })
            {
                server.OnRenewed(operation.Number, new() { Header = new(), ID = operation.Renew.LeaseId, TTL = seconds });
            }
            else
            {
                server.OnRenewalFailure(operation.Number, EtcdErrors.TimedOut);
            }
        }
    }
}
