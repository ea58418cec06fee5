using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using Grpc.Reflection;
using Grpc.Reflection.V1Alpha;
using ServiceDescriptor = Google.Protobuf.Reflection.ServiceDescriptor;

namespace Coordination.Api.Calls;

/// <summary>Describes the other services to tools such as grpcurl. Parses the protocol definitions when the first client asks.</summary>
internal sealed class ReflectionService : ServerReflection.ServerReflectionBase
{
    private readonly Lazy<ReflectionServiceImpl> _service = new(
        static () => new ReflectionServiceImpl(GetDescriptors()), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Returns the definitions of the other services. The first call parses them.</summary>
    public static ServiceDescriptor[] GetDescriptors() =>
    [
        KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Protocol.Etcd.Cluster.Descriptor, Maintenance.Descriptor, Auth.Descriptor,
        Protocol.Etcd.Locks.Lock.Descriptor, Protocol.Etcd.Elections.Election.Descriptor, Partitions.Descriptor,
        Services.Descriptor, Queues.Descriptor, Protocol.V1.Configuration.Descriptor, Protocol.V1.Audit.Descriptor, Folders.Descriptor,
        Batches.Descriptor, Sessions.Descriptor, Locks.Descriptor, Elections.Descriptor, LockStreams.Descriptor, Budgets.Descriptor,
        Trust.Descriptor, Protocol.V1.Timelines.Descriptor, Grpc.Health.V1.Health.Descriptor,
    ];

    public override Task ServerReflectionInfo(
        IAsyncStreamReader<ServerReflectionRequest> requestStream, IServerStreamWriter<ServerReflectionResponse> responseStream,
        ServerCallContext context) =>
        _service.Value.ServerReflectionInfo(requestStream, responseStream, context);
}
