using System.Collections.Concurrent;
using System.IO.Pipelines;
using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Api.Calls;
using Coordination.Api.Gateway;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>
/// etcd's Watch service. Each call has a <see cref="WatchSession"/>, which writes its responses directly to the connection, many at a time,
/// and not with gRPC's writer. One instance serves all calls.
/// </summary>
/// <remarks>
/// A client that ends its requests still gets events. A call ends when the client cancels it, when the node stops, or for lack of a leader
/// if the client asked for that.
/// </remarks>
internal sealed class WatchService(
    WatchFeeds feeds, NodeIdentity identity, LeaderMonitor leaders, CallerIdentification callers, UserLimits limits, AuditLog audit,
    AccessMetrics refusals, WitnessCalls witness, CallMetrics metrics, ClientVersions versions, TimeProvider time,
    IHostApplicationLifetime lifetime, PartitionReplica replica, ApplicationAccounts accounts, KeyUses uses)
    : Watch.WatchBase
{
    private readonly ConcurrentDictionary<WatchSession, WatchOwner> _sessions = new();

    /// <summary>Gets the counters for calls of clients.</summary>
    public MethodCounters Counters { get; } = metrics.Add(
        ServiceNames.Watches, nameof(Watch), MethodType.DuplexStreaming);

    /// <inheritdoc/>
    public override async Task Watch(
        IAsyncStreamReader<WatchRequest> requestStream, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        var http = context.GetHttpContext();
        versions.OnStream(http.Request.Headers);
        var client = await IdentifyAsync(http).ConfigureAwait(false) with { Abort = http.Abort };
        await RunAsync(requestStream, http.Response.BodyWriter, client, context.CancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the client of a request. As in etcd, a client with an invalid token can open the stream, and each of its watches is refused.
    /// A witness refuses all watches.
    /// </summary>
    public async ValueTask<WatchOwner> IdentifyAsync(HttpContext http)
    {
        Caller? caller = null;
        Func<KeyRange, Status?> findRefusal;
        try
        {
            caller = await callers.IdentifyAsync(http.Features).ConfigureAwait(false);
            findRefusal = caller.FindReadRefusal;
        }
        catch (RpcException refusal) when (refusal.StatusCode != StatusCode.Unavailable)
        {
            findRefusal = _ => refusal.Status;
        }

        if (witness.FindWatchRefusal() is { } isWitness)
        {
            findRefusal = _ => isWitness;
        }

        var origin = audit.IsOn ? AuditOrigin.Of(GatewayWatch.Method, http.Features) : null;
        return WatchOwner.Of(http.Request.Headers, uses.Observe(findRefusal, http.Request.Headers), Counters) with
        {
            Name = $"{(caller?.User is { } user ? $"the user {user} at " : "")}{http.Connection.RemoteIpAddress?.ToString() ?? "a socket"}",
            Access = caller?.OpenStream(),
            Account = new StreamAccount(accounts, limits, caller, http.Connection.RemoteIpAddress),
            OnRefused = (request, status) => OnRefused(request, status, caller, origin),
        };
    }

    /// <summary>Returns the open watches of the clients that know nothing of partitions.</summary>
    public IEnumerable<(WatchCreation Watch, string Client)> FindOpen() => _sessions.Where(static each => !each.Value.KnowsPartitions)
        .SelectMany(static each => each.Key.FindOpen().Select(watch => (watch, each.Value.Name)));

    private void OnRefused(WatchCreateRequest request, Status status, Caller? caller, AuditOrigin? origin)
    {
        refusals.OnRefused(status);
        if (origin is not null)
        {
            // Only a full queue makes this wait, and the session cannot.
            _ = new AuditedCall(audit, origin.Method, request, origin) { Caller = caller }.FailAsync(status).AsTask();
        }
    }

    /// <summary>Serves one call. It always ends with an exception, which has the status for the client.</summary>
    /// <param name="requests">The requests of the client.</param>
    /// <param name="responses">Receives the responses as messages of a gRPC stream.</param>
    /// <param name="client">The client.</param>
    /// <param name="left">Canceled when the client has ended the call.</param>
    public async Task RunAsync(
        IAsyncStreamReader<WatchRequest> requests, PipeWriter responses, WatchOwner client, CancellationToken left)
    {
        var began = time.GetTimestamp();
        client.Counters?.OnStarted();
        try
        {
            await ServeAsync(requests, responses, client, left).ConfigureAwait(false);
        }
        catch (Exception ended)
        {
            client.Counters?.OnHandled((ended as RpcException)?.StatusCode ?? StatusCode.Cancelled);
            client.Counters?.OnTook(time.GetElapsedTime(began));
            throw;
        }
    }

    private async Task ServeAsync(
        IAsyncStreamReader<WatchRequest> requests, PipeWriter responses, WatchOwner client, CancellationToken left)
    {
        var lost = client.NeedsLeader ? leaders.Lost : CancellationToken.None;
        if (client.NeedsLeader && leaders.IsLost)
        {
            throw EtcdErrors.Refuse(EtcdErrors.NoLeader);
        }

        // The call of a client in this process has been counted as a stream.
        using var account = client.Account;
        await (account?.OpenWatchStreamAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        var evicted = account?.Evicted ?? CancellationToken.None;

        // A member with a stalled or full disk has no new events. The client resumes at another one.
        var bypassed = client.NeedsLeader ? replica.Bypassed : CancellationToken.None;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(left, lost, bypassed, evicted, lifetime.ApplicationStopping);
        var session = new WatchSession(feeds, requests, responses, identity, client, time, ending);
        try
        {
            _sessions[session] = client;
            await session.RunAsync().ConfigureAwait(false);
        }
        finally
        {
            _sessions.TryRemove(session, out _);
        }

        if (lost.IsCancellationRequested)
        {
            throw EtcdErrors.Refuse(EtcdErrors.NoLeader);
        }

        if (evicted.IsCancellationRequested)
        {
            throw EtcdErrors.Refuse(EtcdErrors.AccessWithdrawn);
        }

        left.ThrowIfCancellationRequested();
        throw EtcdErrors.Refuse(
            !bypassed.IsCancellationRequested ? Refusals.Stopped : replica.IsBypassedForStall ? Refusals.DiskStalled : Refusals.LeftBehind);
    }
}
