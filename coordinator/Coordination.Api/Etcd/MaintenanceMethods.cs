using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Protocol.Etcd;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Etcd;

/// <summary>The Maintenance service's methods by their names in the protocol.</summary>
internal sealed class MaintenanceMethods(
    MaintenanceService service, AlarmService alarms, SnapshotService snapshots, DowngradeService downgrades, CallSetup calls)
    : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Maintenance, context, calls);
        methods.Unary("Alarm", AlarmRequest.Parser, AlarmResponse.Parser, alarms.AlarmAsync);
        methods.Unary("Status", StatusRequest.Parser, StatusResponse.Parser, MethodAccess.User, service.StatusAsync);
        methods.Unary("Defragment", DefragmentRequest.Parser, DefragmentResponse.Parser, MethodAccess.Root, service.DefragmentAsync);
        methods.Unary("Hash", HashRequest.Parser, HashResponse.Parser, MethodAccess.Root, service.HashAsync);
        methods.Unary("HashKV", HashKVRequest.Parser, HashKVResponse.Parser, MethodAccess.Backup, service.HashKVAsync);
        methods.Unary("MoveLeader", MoveLeaderRequest.Parser, MoveLeaderResponse.Parser, MethodAccess.Root, service.MoveLeaderAsync);
        methods.Unary("Downgrade", DowngradeRequest.Parser, DowngradeResponse.Parser, MethodAccess.Root, downgrades.DowngradeAsync);
        methods.ServerStream(
            "Snapshot",
            SnapshotRequest.Parser,
            SnapshotResponse.Parser,
            (_, responses, caller, ended) =>
            {
                caller.CheckBackup();
                return snapshots.SnapshotAsync(responses, ended);
            });
    }
}
