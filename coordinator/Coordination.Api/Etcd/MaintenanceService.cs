using Coordination.Api.Calls;
using Coordination.Api.Requests;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Corruption;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Planning;
using Coordination.StateMachine.Mvcc;
using Coordination.Storage.Files;

namespace Coordination.Api.Etcd;

/// <summary>
/// etcd's Maintenance service, but for alarms (<see cref="AlarmService"/>) and snapshots (<see cref="SnapshotService"/>). From any thread.
/// </summary>
internal sealed class MaintenanceService(
    LocalPartition partition, PartitionHost host, ClusterMembers members, LeaderMoves moves, ServiceMetrics metrics)
{
    /// <summary>What etcd reports for a quota that was turned off.</summary>
    private const long NoQuota = -1;

    public ValueTask<StatusResponse> StatusAsync(StatusRequest request)
    {
        var replica = partition.Replica;
        var status = replica.GetStatus();
        var cluster = members.Version;
        var header = partition.Header(replica.View.Revision);
        var response = new StatusResponse
        {
            Header = header,
            Version = EtcdVersion.Server,
            DbSize = replica.SizeBytes,
            DbSizeInUse = Math.Min(replica.SizeInUseBytes, replica.SizeBytes),
            DbSizeQuota = partition.Space.QuotaBytes ?? NoQuota,
            Leader = status.Leader,
            RaftIndex = status.CommittedIndex,
            RaftAppliedIndex = status.AppliedIndex,
            RaftTerm = header.RaftTerm,
            IsLearner = VoterKeeper.IsLearner(replica),
            StorageVersion = cluster.Current.ToString(),
            DowngradeInfo = new DowngradeInfo
            {
                Enabled = cluster.DowngradeTarget is not null,
                TargetVersion = cluster.DowngradeTarget?.ToString() ?? string.Empty,
            },
        };
        if (status.Leader == 0)
        {
            response.Errors.Add(EtcdErrors.NoLeader.Detail);
        }

        if (host.IsDiskFull)
        {
            response.Errors.Add(EtcdErrors.DiskFull.Detail);
        }

        if (replica.IsBypassedForStall || replica.DiskStall is { IsHung: true })
        {
            response.Errors.Add(Refusals.DiskStalled.Text);
        }

        var alarms = status.Alarms.Union(host.Partitions.Skip(1).SelectMany(static other => other.GetStatus().Alarms));
        response.Errors.AddRange(alarms.Select(AlarmService.Describe));
        return ValueTask.FromResult(response);
    }

    public async ValueTask<HashResponse> HashAsync(HashRequest request)
    {
        var (view, hash) = await MeasuredHashAsync(revision: 0, isOfRevision: false).ConfigureAwait(false);
        return new HashResponse { Header = partition.Header(view.Revision), Hash = hash };
    }

    public async ValueTask<HashKVResponse> HashKVAsync(HashKVRequest request)
    {
        var (view, hash) = await MeasuredHashAsync(request.Revision, isOfRevision: true).ConfigureAwait(false);
        return new HashKVResponse
        {
            Header = partition.Header(view.Revision),
            Hash = hash,
            CompactRevision = view.CompactRevision,
            HashRevision = request.Revision <= 0 ? view.Revision : request.Revision,
        };
    }

    public async ValueTask<DefragmentResponse> DefragmentAsync(DefragmentRequest request)
    {
        try
        {
            await metrics.DefragmentAsync(host.DefragmentAsync).ConfigureAwait(false);
            return new DefragmentResponse();
        }
        catch (DiskFullException full)
        {
            throw EtcdErrors.Refuse(EtcdErrors.CannotDefragment(full.Message));
        }
    }

    public async ValueTask<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request)
    {
        if (partition.Replica.IsLeader)
        {
            await moves.GiveVoteAsync(request.TargetID).ConfigureAwait(false);
        }

        return await partition.TransferLeadershipAsync(request.TargetID).ConfigureAwait(false) switch
        {
            LeadershipTransferEnd.Done => new MoveLeaderResponse(),
            LeadershipTransferEnd.NotLeader => throw EtcdErrors.Refuse(EtcdErrors.NotLeader),
            LeadershipTransferEnd.InvalidTarget => throw EtcdErrors.Refuse(EtcdErrors.BadLeaderTransferee),
            _ when partition.Replica.IsLeader && partition.Replica.Planner.Observe().FindProblem(request.TargetID) is { } reason =>
                throw new ExplainedException(EtcdErrors.LeaderTransferTimedOut, $"member {request.TargetID:x} {reason.Describe()}"),
            _ => throw EtcdErrors.Refuse(EtcdErrors.LeaderTransferTimedOut),
        };
    }

    private async ValueTask<(StoreView View, uint Hash)> MeasuredHashAsync(long revision, bool isOfRevision)
    {
        (StoreView View, uint Hash) hashed = default;
        await metrics.HashAsync(
            isOfRevision, async () => hashed = await HistoryHashes.ComputeAsync(partition, revision).ConfigureAwait(false))
            .ConfigureAwait(false);
        return hashed;
    }
}
