using Google.Protobuf;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>Lists and creates the partitions of a coordinator. The namespace of the client does not apply. Thread-safe.</summary>
internal sealed class PartitionClient(UnaryCaller caller)
{
    /// <summary>Returns the prefixes of all partitions, including those that are being created.</summary>
    public async Task<IReadOnlyList<Key>> ListPrefixesAsync(CancellationToken cancellationToken)
    {
        var response = await caller.CallAsync(
            Rpc.ListPartitions,
            static (endpoint, call) => new V1.Partitions.PartitionsClient(endpoint.Calls).ListPartitionsAsync(new(), call),
            cancellationToken).ConfigureAwait(false);
        return [.. response.Partitions.Select(static partition => new Key(partition.Prefix.Memory))];
    }

    /// <summary>Creates a partition, and waits until it serves requests.</summary>
    /// <exception cref="RequestRefusedException">The partition exists, or another one is being changed.</exception>
    public Task CreateAsync(Key prefix, int replicas, CancellationToken cancellationToken)
    {
        var request = new V1.CreatePartitionRequest { Prefix = ByteString.CopyFrom(prefix.Bytes.Span), ReplicaCount = (uint)replicas };
        return caller.CallAsync(
            Rpc.CreatePartition, (endpoint, call) => new V1.Partitions.PartitionsClient(endpoint.Calls).CreatePartitionAsync(request, call),
            cancellationToken);
    }
}
