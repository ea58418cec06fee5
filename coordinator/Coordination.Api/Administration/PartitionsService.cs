using Coordination.Api.Access;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Api.Administration;

/// <summary>What the cluster is made of: its partitions, and their replicas on all members. From any thread.</summary>
internal sealed class PartitionsService(
    PartitionMaps maps, PartitionPictures pictures, PartitionChanges changes, LostPartitions losses, LeaderMoves moves,
    PartitionStores stores, PartitionRouter router, EtcdServiceOptions options)
{
    public async ValueTask<ListPartitionsResponse> ListPartitionsAsync(ListPartitionsRequest request)
    {
        var all = maps.Current.All.ToList();
        var response = new ListPartitionsResponse { Count = (uint)all.Count };
        var listed = request.Limit == 0 ? all : all.Take((int)Math.Min(request.Limit, all.Count));
        response.Partitions.AddRange(await Task.WhenAll(listed.Select(pictures.DescribeAsync)).ConfigureAwait(false));
        return response;
    }

    public ValueTask<ListRoutesResponse> ListRoutesAsync(ListRoutesRequest request)
    {
        var routes = maps.Current.All.Where(static entry => entry.IsRouted).Select(entry => new PartitionRoute
        {
            PartitionId = entry.Id,
            Prefix = UnsafeByteOperations.UnsafeWrap(entry.Prefix),
            LeaderTerm = stores.FindReplica(entry.Id) is { IsLeader: true } replica ? replica.Term : 0,
        });
        return new(new ListRoutesResponse { Routes = { routes } });
    }

    public async ValueTask<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request)
    {
        await moves.MoveAsync(request.PartitionId, request.MemberId).ConfigureAwait(false);
        return new MoveLeaderResponse();
    }

    public async ValueTask<CreatePartitionResponse> CreatePartitionAsync(CreatePartitionRequest request)
    {
        var created = await changes.CreateAsync(request.Prefix.ToByteArray(), request.ReplicaCount, request.Automatic)
            .ConfigureAwait(false);
        return new CreatePartitionResponse { Partition = await pictures.DescribeAsync(created).ConfigureAwait(false) };
    }

    public async ValueTask<MoveReplicaResponse> MoveReplicaAsync(MoveReplicaRequest request)
    {
        var moved = await changes.MoveReplicaAsync(request.PartitionId, request.FromMemberId, request.ToMemberId).ConfigureAwait(false);
        return new MoveReplicaResponse { Partition = await pictures.DescribeAsync(moved).ConfigureAwait(false) };
    }

    public async ValueTask<CompactPartitionResponse> CompactPartitionAsync(CompactPartitionRequest request, Caller caller)
    {
        // The command has no caller, because a full partition may lack the last copy of the users. So partition 0 confirms them first.
        caller.CheckRoot();
        await router.RangeAsync(new() { Key = ByteString.CopyFrom(0), CountOnly = true }, caller).ConfigureAwait(false);
        caller.CheckRoot();
        var store = stores.For(maps.Current.Find(request.PartitionId) ?? throw PartitionRefusals.NotFound(request.PartitionId));
        var isCurrent = request.Revision == 0;
        var revision = isCurrent ? (await store.ReadAlarmsAsync().ConfigureAwait(false)).Header.Revision : request.Revision;
        var outcome = await store.ApplyAsync(new CompactCommand(revision)).ConfigureAwait(false);
        return outcome.Error == ApplyError.None || (isCurrent && outcome.Error == ApplyError.Compacted)
            ? new CompactPartitionResponse { Revision = revision }
            : throw EtcdErrors.Refuse(Refusals.Of(outcome.Error));
    }

    public ValueTask<GetSelfCompactionResponse> GetSelfCompactionAsync(GetSelfCompactionRequest request) => new(
        options.SelfCompactionAge is { } age
            ? new GetSelfCompactionResponse { Enabled = true, KeptSeconds = (long)Math.Ceiling(age.TotalSeconds) }
            : new GetSelfCompactionResponse());

    public async ValueTask<RepairPartitionResponse> RepairPartitionAsync(RepairPartitionRequest request)
    {
        var repaired = await losses.RepairAsync(request.PartitionId, request.MemberId).ConfigureAwait(false);
        return new RepairPartitionResponse { Partition = await pictures.DescribeAsync(repaired).ConfigureAwait(false) };
    }

    public async ValueTask<JoinPartitionResponse> JoinPartitionAsync(JoinPartitionRequest request) =>
        new() { PartitionId = await changes.JoinAsync(request.PartitionId).ConfigureAwait(false) };

    public async ValueTask<DropPartitionResponse> DropPartitionAsync(DropPartitionRequest request)
    {
        await (request.Force ? losses.DropAsync(request.PartitionId) : changes.DropAsync(request.PartitionId)).ConfigureAwait(false);
        return new DropPartitionResponse();
    }
}
