using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Api.Calls;
using Coordination.Api.Etcd;
using Coordination.Api.Local;
using Coordination.Api.Requests;
using Coordination.Api.Watching;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Coordination.Api.Locking;

/// <summary>
/// Serves lock streams. Each transaction is a call of the KV service, with its <see cref="CallBoundary"/>. Confirmations are a part of the
/// heartbeat, so like renewals they count for no limit on requests. Thread-safe.
/// </summary>
internal sealed class LockStreamService(
    PartitionMaps maps, WatchService watches, LeaseService leases, UserLimits limits, AuditLog audit, ClientMemory memory,
    ApplicationAccounts accounts, PartitionRouter router, LocalPartition home, ClusterMembers members, SessionTokens tokens)
{
    /// <summary>Returns the method that serves one call.</summary>
    /// <param name="txn">The method for transactions.</param>
    /// <param name="features">The features of the call.</param>
    public LocalStreamMethod<LockStreamRequest, LockStreamResponse> Open(
        BoundMethod<TxnRequest, TxnResponse> txn, IFeatureCollection features) => async (requests, responses, caller, ended) =>
    {
        // grpc-proxy adds its namespace only to the keys of the methods that it knows.
        if (features.GetRequiredFeature<IHttpRequestFeature>().Headers.ContainsKey("X-Forwarded-Host"))
        {
            throw EtcdErrors.Refuse(
                new Status(StatusCode.FailedPrecondition, "coordination: a lock stream cannot pass a proxy; use transactions and watches"));
        }

        // User limits and the audit log count requests, so writes are not merged while either is on.
        var server = new LockStreamServer(key => maps.Current.OwnerOf(key.Span).Id, merges: !limits.IsOn && !audit.IsOn);
        var session = new ServedSession(home, members, tokens, caller, features.Get<SessionSignIn>()?.Token);
        var origin = CopyOrigin(features);
        if (tokens.IsRenewable(caller))
        {
            // The token in the headers expires while a holder has nothing to write.
            origin.Set(new BasicUser(caller.User!, caller));
        }

        var owner = new WatchOwner(NeedsLeader: true)
        {
            FindRefusal = caller.FindReadRefusal,
            Access = caller.OpenStream(),
            Limits = limits.FindWatches(caller),
            Budget = ApplicationWatches.Find(accounts, caller.User),
        };
        using var watch = new LocalWatch(watches, owner, ended);
        using var call = new LockStreamCall(
            server, session, requests, watch,
            batch => batch.IsConfirmation ? router.TxnAsync(batch.CreateRequest(), caller) : txn(batch.CreateRequest(), origin),
            lease => leases.KeepAliveAsync(new LeaseKeepAliveRequest { ID = lease }, caller, canWait: true), memory, ended);
        await call.RunAsync(responses).ConfigureAwait(false);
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
