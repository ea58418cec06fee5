using Coordination.Api.Access;
using Coordination.Api.Administration.Conflicts;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Administration;

/// <summary>The Partitions service's methods by their names in the protocol, and their routes.</summary>
internal sealed class PartitionsMethods(PartitionsService service, PartitionCheck check, CallSetup calls) : IServiceMethods
{
    private const string All = HttpRoutes.Prefix + "/partitions";
    private const string One = All + "/{partition_id}";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Partitions, context, calls);
        methods.Unary(
            "ListPartitions", ListPartitionsRequest.Parser, ListPartitionsResponse.Parser,
            MethodAccess.User, service.ListPartitionsAsync, HttpRoute.Get(All));
        methods.Unary(
            "ListRoutes", ListRoutesRequest.Parser, ListRoutesResponse.Parser,
            MethodAccess.User, service.ListRoutesAsync, HttpRoute.Get(All + "/routes"));
        methods.Unary(
            "MoveLeader", MoveLeaderRequest.Parser, MoveLeaderResponse.Parser,
            MethodAccess.Root, service.MoveLeaderAsync, HttpRoute.Post(One + "/leader"));
        methods.Unary(
            "CreatePartition", CreatePartitionRequest.Parser, CreatePartitionResponse.Parser,
            MethodAccess.Root, service.CreatePartitionAsync, HttpRoute.Post(All));
        methods.Unary(
            "CheckPartition", CheckPartitionRequest.Parser, CheckPartitionResponse.Parser,
            check.CheckAsync, HttpRoute.Get(All + "/conflicts"));
        methods.Unary(
            "MoveReplica", MoveReplicaRequest.Parser, MoveReplicaResponse.Parser,
            MethodAccess.Root, service.MoveReplicaAsync, HttpRoute.Post(One + "/replicas"));
        methods.Unary(
            "CompactPartition", CompactPartitionRequest.Parser, CompactPartitionResponse.Parser,
            service.CompactPartitionAsync, HttpRoute.Post(One + "/compaction"));
        methods.Unary(
            "GetSelfCompaction", GetSelfCompactionRequest.Parser, GetSelfCompactionResponse.Parser,
            MethodAccess.User, service.GetSelfCompactionAsync, HttpRoute.Get(All + "/self-compaction"));
        methods.Unary(
            "RepairPartition", RepairPartitionRequest.Parser, RepairPartitionResponse.Parser,
            MethodAccess.Root, service.RepairPartitionAsync, HttpRoute.Post(One + "/repair"));
        methods.Unary(
            "JoinPartition", JoinPartitionRequest.Parser, JoinPartitionResponse.Parser,
            MethodAccess.Root, service.JoinPartitionAsync, HttpRoute.Post(One + "/join"));
        methods.Unary(
            "DropPartition", DropPartitionRequest.Parser, DropPartitionResponse.Parser,
            MethodAccess.Root, service.DropPartitionAsync, HttpRoute.Delete(One));
    }
}
