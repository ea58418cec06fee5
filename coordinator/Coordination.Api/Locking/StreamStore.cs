using Coordination.Api.Access;
using Coordination.Api.Administration.Conflicts;
using Coordination.Api.Calls;
using Coordination.Api.Etcd;
using Coordination.Api.Locking.Writes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Microsoft.AspNetCore.Http.Features;
using LockOperation = Coordination.Protocol.V1.LockOperation;

namespace Coordination.Api.Locking;

/// <summary>
/// What a lock stream does with the store, in the name of its user. Each transaction is a call of the KV service, with its
/// <see cref="CallBoundary"/>. Confirmations are a part of the heartbeat, so like renewals they count for no limit. Thread-safe.
/// </summary>
internal sealed class StreamStore(
    PartitionMaps maps, PartitionRouter router, LeaseService leases, MergedWrites writes, RecentRequests recent, CallBoundary boundary)
{
    /// <summary>Gets the method for transactions.</summary>
    public required MethodBinding Txn { get; init; }

    /// <summary>Gets the features that identify the caller of each transaction.</summary>
    public required IFeatureCollection Origin { get; init; }

    /// <summary>Gets the user that has opened the stream.</summary>
    public required Caller Caller { get; init; }

    public CallBoundary Boundary => boundary;

    public uint PartitionOf(ByteString key) => maps.Current.OwnerOf(key.Span).Id;

    /// <summary>Runs a step that cannot be merged.</summary>
    public ValueTask<TxnResponse> RunAsync(LockStep step) => step.Kind == StepKind.Confirmation
        ? router.TxnAsync(step.Request, Caller)
        : boundary.UnaryAsync(Txn, (request, user) => router.TxnAsync(Sample(step).Request, user), step.Request, Origin);

    /// <summary>Adds a write that has passed the boundary to those of the member.</summary>
    public void Add(StreamWrite write)
    {
        Sample(write.Step);
        writes.Add(write);
    }

    /// <summary>Renews, grants or revokes a lease.</summary>
    public ValueTask<LeaseKeepAliveResponse> RunAsync(LockOperation operation) => operation.Renew is { } renewal
        ? leases.KeepAliveAsync(new LeaseKeepAliveRequest { ID = renewal.LeaseId }, Caller, canWait: true)
        : ChangeLeaseAsync(operation);

    private async ValueTask<LeaseKeepAliveResponse> ChangeLeaseAsync(LockOperation operation)
    {
        // The stream can run on a replica's thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var call = new CallMemory(boundary.Memory, CallMemory.BufferedCopies);
        call.Enter();
        if (operation.Grant is { } grant)
        {
            var request = new LeaseGrantRequest { ID = grant.LeaseId, TTL = grant.Ttl, ForSession = true };
            var granted = await leases.BoundGrant!(request, Origin).ConfigureAwait(false);
            return new() { Header = granted.Header, ID = granted.ID, TTL = granted.TTL };
        }

        var revoke = operation.Revoke;
        var revocation = new LeaseRevokeRequest { ID = revoke.LeaseId, Reason = revoke.Reason, Detail = revoke.Detail };
        var revoked = await leases.BoundRevoke!(revocation, Origin).ConfigureAwait(false);
        return new() { Header = revoked.Header, ID = revoke.LeaseId };
    }

    private LockStep Sample(LockStep step)
    {
        if (step is { Kind: StepKind.Entry or StepKind.Read, Operation: Acquisition acquisition })
        {
            recent.Add(acquisition);
        }

        return step;
    }
}
