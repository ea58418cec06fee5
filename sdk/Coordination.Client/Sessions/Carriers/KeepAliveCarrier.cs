using System.Collections.Concurrent;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Carries the renewals of a session on etcd's keep-alive stream, which every server has. The hello is a renewal of the lease 0: no such
/// lease exists, but only a member that reaches its leader responds.
/// </summary>
internal sealed class KeepAliveCarrier(ClientSession session, SessionLink link, Endpoint endpoint, Authenticator authenticator)
    : CallCarrier(session, link, endpoint, authenticator)
{
    private const long HelloLease = 0;

    /// <summary>The numbers of the renewals without a response, by lease. A session has at most one for each lease.</summary>
    private readonly ConcurrentDictionary<long, long> _pending = new() { [HelloLease] = 0 };

    protected override async Task ServeAsync(CallInvoker calls, CancellationToken closed)
    {
        while (true)
        {
            var headers = await GetHeadersAsync(calls, closed).ConfigureAwait(false);
            using var call = new Etcd.Lease.LeaseClient(calls).LeaseKeepAlive(headers, cancellationToken: closed);
            try
            {
                var repeated = FindPending();
                await RunBothAsync(
                    ended => SendAsync(calls, call.RequestStream, repeated, ended), ended => ReceiveAsync(call.ResponseStream, ended),
                    closed).ConfigureAwait(false);
                return;
            }
            catch (RpcException denial) when (
                denial.StatusCode == StatusCode.PermissionDenied && FindPending() is [not HelloLease and var lease, ..])
            {
                // A denial ends the stream, but concerns only the first lease without a response. A new stream continues with the rest.
                _pending.TryRemove(lease, out var number);
                Deliver(new() { Events = { new V1.LockEvent { Number = number, Code = (int)denial.StatusCode } } });
            }
        }
    }

    private long[] FindPending() => [.. _pending.ToArray().OrderBy(static each => each.Value).Select(static each => each.Key)];

    private async Task SendAsync(
        CallInvoker calls, IClientStreamWriter<Etcd.LeaseKeepAliveRequest> stream, long[] leases, CancellationToken ended)
    {
        while (true)
        {
            // An open stream outlives its token. A client that cannot sign in cannot watch its keys, so its leases must expire.
            await SignInAsync(calls, ended).ConfigureAwait(false);
            foreach (var lease in leases)
            {
                await stream.SendAsync(new Etcd.LeaseKeepAliveRequest { ID = lease }, ended).ConfigureAwait(false);
            }

            var renewals = (await Requests.ReadAsync(ended).ConfigureAwait(false)).Operations;
            leases = [.. renewals.Select(static renewal => renewal.Renew.LeaseId)];
            foreach (var renewal in renewals)
            {
                _pending[renewal.Renew.LeaseId] = renewal.Number;
            }
        }
    }

    private async Task ReceiveAsync(IAsyncStreamReader<Etcd.LeaseKeepAliveResponse> stream, CancellationToken ended)
    {
        while (await stream.MoveNext(ended).ConfigureAwait(false))
        {
            var response = stream.Current;
            if (!_pending.TryRemove(response.ID, out var number))
            {
                continue;
            }

            var renewed = new V1.LockEvent
            {
                Number = number,
                Kind = V1.LockEvent.Types.Kind.Renewed,
                Ttl = response.TTL,
                ClusterId = response.Header?.ClusterId ?? 0,
                Revision = response.Header?.Revision ?? 0,
            };
            Deliver(response.ID == HelloLease ? new() { Session = new() } : new() { Events = { renewed } });
        }
    }
}
