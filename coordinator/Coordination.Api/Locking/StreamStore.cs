using Coordination.Api.Access;
using Coordination.Api.Administration.Conflicts;
using Coordination.Api.Calls;
using Coordination.Api.Etcd;
using Coordination.Api.Locking.Writes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Microsoft.AspNetCore.Http.Features;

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

    public ValueTask<LeaseKeepAliveResponse> RenewAsync(long lease) =>
        leases.KeepAliveAsync(new LeaseKeepAliveRequest { ID = lease }, Caller, canWait: true);

    private LockStep Sample(LockStep step)
    {
        if (step is { Kind: StepKind.Entry or StepKind.Read, Operation: Acquisition acquisition })
        {
            recent.Add(acquisition);
        }

        return step;
    }
}
