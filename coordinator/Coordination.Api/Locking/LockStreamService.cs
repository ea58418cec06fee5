using Coordination.Api.Access;
using Coordination.Api.Administration.Conflicts;
using Coordination.Api.Calls;
using Coordination.Api.Etcd;
using Coordination.Api.Local;
using Coordination.Api.Locking.Waiters;
using Coordination.Api.Locking.Writes;
using Coordination.Api.Requests;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Coordination.Api.Locking;

/// <summary>Serves lock streams. Thread-safe.</summary>
internal sealed class LockStreamService(
    PartitionMaps maps, LeaseService leases, CallBoundary boundary, MergedWrites writes, WaiterTables tables, LocalClients clients,
    PartitionRouter router, RecentRequests recent, LocalPartition home, ClusterMembers members, SessionTokens tokens, LeaderMonitor leaders,
    LongBypass longBypass)
{
    /// <summary>Returns the method that serves one call.</summary>
    /// <param name="txn">The method for transactions.</param>
    /// <param name="features">The features of the call.</param>
    public LocalStreamMethod<LockStreamRequest, LockStreamResponse> Open(
        MethodBinding txn, IFeatureCollection features) => async (requests, responses, caller, ended) =>
    {
        // grpc-proxy adds its namespace only to the keys of the methods that it knows.
        if (features.GetRequiredFeature<IHttpRequestFeature>().Headers.ContainsKey("X-Forwarded-Host"))
        {
            throw EtcdErrors.Refuse(
                new Status(StatusCode.FailedPrecondition, "coordination: a lock stream cannot pass a proxy; use transactions and watches"));
        }

        var session = new ServedSession(home, members, tokens, caller, features.Get<SessionSignIn>()?.Token);
        var origin = CopyOrigin(features);
        if (tokens.IsRenewable(caller))
        {
            // The token in the headers expires while a holder has nothing to write.
            origin.Set(new BasicUser(caller.User!, caller));
        }

        var store = new StreamStore(maps, router, leases, writes, recent, boundary) { Txn = txn, Origin = origin, Caller = caller };
        var inputs = new StreamInputs();
        var waiters = new StreamWaiters(tables, clients, caller, woken => inputs.Add(woken));

        // A member without a leader, or with a stalled or full disk, applies nothing. The client resumes at another one.
        var (lost, bypassed) = (leaders.Lost, longBypass.Token);
        using var bypass = new StreamBypass(home.Replica, () => inputs.Signal.Set());
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(ended, lost, bypassed);
        using var call = new LockStreamCall(store, waiters, inputs, session, bypass, boundary.Memory);
        try
        {
            await call.RunAsync(requests, responses, ending).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested || bypassed.IsCancellationRequested)
        {
            throw EtcdErrors.Refuse(lost.IsCancellationRequested ? Refusals.NoLeader : bypass.Refusal);
        }
    };

    /// <summary>Copies what identifies the caller. A transaction can outlive the stream, whose features Kestrel then reuses.</summary>
    private static FeatureCollection CopyOrigin(IFeatureCollection features)
    {
        var headers = new Dictionary<string, StringValues>(
            features.GetRequiredFeature<IHttpRequestFeature>().Headers, StringComparer.OrdinalIgnoreCase);
        var connection = features.Get<IHttpConnectionFeature>();
        var copy = new FeatureCollection();
        copy.Set<IHttpRequestFeature>(new HttpRequestFeature { Headers = new HeaderDictionary(headers) });
        copy.Set<IHttpConnectionFeature>(
            new HttpConnectionFeature { RemoteIpAddress = connection?.RemoteIpAddress, RemotePort = connection?.RemotePort ?? 0 });
        copy.Set(features.Get<BasicUser>());
        copy.Set(features.Get<CertificateUser>());
        return copy;
    }
}
