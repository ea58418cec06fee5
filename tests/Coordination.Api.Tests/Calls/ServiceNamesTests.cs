using Coordination.Api.Calls;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf.Reflection;

namespace Coordination.Api.Tests.Calls;

public sealed class ServiceNamesTests
{
    [Fact]
    public void Names_are_those_of_the_protocol_definitions()
    {
        ServiceDescriptor[] services =
        [
            KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Protocol.Etcd.Cluster.Descriptor, Maintenance.Descriptor, Auth.Descriptor,
            Protocol.Etcd.Locks.Lock.Descriptor, Protocol.Etcd.Elections.Election.Descriptor, Partitions.Descriptor,
            Services.Descriptor, Protocol.V1.Queues.Descriptor, Protocol.V1.Configuration.Descriptor, Protocol.V1.Audit.Descriptor,
            Folders.Descriptor, Batches.Descriptor, Sessions.Descriptor, Locks.Descriptor, Elections.Descriptor, LockStreams.Descriptor,
            Budgets.Descriptor, Trust.Descriptor, Protocol.V1.Timelines.Descriptor, global::Grpc.Health.V1.Health.Descriptor,
            global::Grpc.Reflection.V1Alpha.ServerReflection.Descriptor,
        ];

        Assert.Equal(services.Select(static service => service.FullName), ServiceNames.All);
    }
}
