using Coordination.Api.Access;
using Coordination.Api.Administration;
using Coordination.Api.Requests;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Etcd;

/// <summary>
/// The part of etcd's KV service that is not about keys: compaction. etcd's clients expect that it frees the history of the whole store.
/// The revision belongs to partition 0, so the other partitions compact what they had at its time. Thread-safe.
/// </summary>
internal sealed class CompactionService(LocalPartition partition, PartitionMaps maps, RevisionTimes times, OtherMembers others)
{
    public async ValueTask<CompactionResponse> CompactAsync(CompactionRequest request, Caller caller)
    {
        var outcome = await partition.ExecuteAsync(new CompactCommand(request.Revision), caller).ConfigureAwait(false);
        if (!maps.Current.IsSingle)
        {
            await Task.WhenAll(
                FollowAsync(request.Revision), others.CallAsync(PartitionCallKind.FollowCompaction, request, CompactionResponse.Parser))
                .ConfigureAwait(false);
        }

        if (request.Physical)
        {
            await partition.CompactionFinishedAsync().ConfigureAwait(false);
        }

        return new CompactionResponse { Header = partition.Header(outcome) };
    }

    /// <summary>
    /// Compacts the partitions that this member leads, after partition 0 was compacted to a revision. A partition that misses this, or
    /// whose leader has started later than that revision, follows the next compaction.
    /// </summary>
    public Task FollowAsync(long revision) => Task.WhenAll(times.FindRevisionsBefore(revision)
        .Where(each => each.Replica.IsLeader && maps.Current.Find(each.Replica.Partition) is { Id: > 0, Stage: PartitionStage.Serving })
        .Select(static each => each.Replica.ProposeAsync(new CompactCommand(each.Revision))));
}
