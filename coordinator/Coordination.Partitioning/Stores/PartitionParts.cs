using System.Runtime.CompilerServices;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// Reads all keys of a partition as they were at one revision, from the replica of any member, in parts of a limited size. Thread-safe.
/// </summary>
internal sealed class PartitionParts(
    PartitionHost host, PartitionMaps maps, PartitionStores stores, ReplicaNetwork network, ClusterMembers members, AccessControl access,
    EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>The number of keys in a part from an earlier release, which does not limit the size of responses.</summary>
    private const int EarlierKeysMax = 8;

    /// <summary>How long a member can take for a part.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>Returns the members that may have a usable replica of a partition, this one first.</summary>
    public IReadOnlyList<ulong> FindSources(PartitionEntry entry)
    {
        var others = entry.Replicas.Where(member => member != host.MemberId);
        return stores.FindLocal(entry.Id) is null ? [.. others] : [host.MemberId, .. others];
    }

    /// <summary>Reads the keys from the replica of a member.</summary>
    /// <exception cref="RefusedException">
    /// The member does not respond or has no replica, or the revision was compacted in the meantime.
    /// </exception>
    public async IAsyncEnumerable<IReadOnlyList<KeyValue>> ReadAsync(
        PartitionEntry entry, ulong member, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var revision = await FindRevisionAsync(entry, member, cancellationToken).ConfigureAwait(false);
        foreach (var slice in maps.Current.Split(KeyRange.OfPrefix(entry.Prefix)).Where(slice => slice.Partition.Id == entry.Id))
        {
            var request = new RangeRequest
            {
                Key = Bytes.ToByteString(slice.Range.Start),
                RangeEnd = Bytes.ToByteString(slice.Range.End ?? [0]),
                Revision = revision,
                Limit = EarlierKeysMax,
                Serializable = true,
            };
            RangeResponse part;
            do
            {
                part = await AskAsync(entry.Id, member, request, Patience, cancellationToken).ConfigureAwait(false);
                yield return part.Kvs;
                request.Key = part.Kvs.Count > 0 ? ByteString.CopyFrom([.. part.Kvs[^1].Key.Span, 0]) : request.Key;
            }
            while (part.More);
        }
    }

    /// <summary>Returns the current revision, or the last one of the replica if the partition has no leader.</summary>
    private async Task<long> FindRevisionAsync(PartitionEntry entry, ulong member, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = ByteString.CopyFrom(entry.Prefix), CountOnly = true };
        try
        {
            return (await AskAsync(entry.Id, member, request, 2 * options.ElectionTimeout, cancellationToken).ConfigureAwait(false))
                .Header.Revision;
        }
        catch (RefusedException refusal) when (refusal.Refusal.Kind == RefusalKind.Unavailable)
        {
            request.Serializable = true;
            return (await AskAsync(entry.Id, member, request, Patience, cancellationToken).ConfigureAwait(false)).Header.Revision;
        }
    }

    private async Task<RangeResponse> AskAsync(
        uint partition, ulong member, RangeRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var patience = new AnswerTimeout(timeout, () => network.GetAnswerProgress(member), time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            if (member == host.MemberId)
            {
                var store = stores.FindLocal(partition) ?? throw new RefusedException(Refusals.NoReplica);
                var read = request.CountOnly
                    ? store.RangeAsync(request, access.Server).AsTask()
                    : store.ReadPartAsync(request).AsTask();
                return await read.WaitAsync(ending.Token).ConfigureAwait(false);
            }

            var call = !request.CountOnly && members.CanLimitParts(member)
                ? PartitionCallCodec.Encode(PartitionCallKind.Part, request)
                : PartitionCallCodec.Encode(PartitionCallKind.Range, request, access.Server);
            var result = await network.CallAsync(member, partition, call, ending.Token).ConfigureAwait(false);
            return result.End == PartitionCallEnd.Answered
                ? PartitionCallCodec.Decode(result.Answer, RangeResponse.Parser)
                : throw new RefusedException(Refusals.NoReplica);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RefusedException(Refusals.TimedOut);
        }
    }
}
