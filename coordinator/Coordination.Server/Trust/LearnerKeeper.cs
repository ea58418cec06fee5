using Coordination.Api.Etcd;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Network;
using Grpc.Core;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Trust;

/// <summary>
/// Completes joins. A learner promotes itself when it has the data, and the leader removes learners that never start. Runs on every member
/// from its creation until it is disposed.
/// </summary>
internal sealed partial class LearnerKeeper : IAsyncDisposable
{
    /// <summary>The time without a connection after which a learner that has never started is removed.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly ClusterService _cluster;
    private readonly ReplicaNetwork _peers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _task;

    public LearnerKeeper(
        PartitionReplica home, ClusterMembers members, ClusterService cluster, ReplicaNetwork peers, TimeProvider time,
        ILogger<LearnerKeeper> logger)
    {
        (_home, _members, _cluster, _peers, _time, _logger) = (home, members, cluster, peers, time, logger);
        _task = BackgroundTask.Start("completing joins", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var known = _home.Metadata.Current;
        var members = _members.Read(known);
        if (!members.Any(static member => member.IsLearner))
        {
            await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
            return;
        }

        try
        {
            await PromoteSelfAsync(members).WaitAsync(stopping);
            await RemoveAbandonedAsync(members).WaitAsync(stopping);
        }
        catch (RpcException refusal)
        {
            // The learner is still catching up, or the leader has changed.
            LogPostponed(refusal.Status.Detail);
        }

        await Task.Delay(Interval, _time, stopping);
    }

    /// <summary>Two voters lose their quorum with either machine. So the second member waits until a third one runs.</summary>
    private async Task PromoteSelfAsync(IReadOnlyList<ClusterMember> members)
    {
        var connected = _peers.Network.GetStatus().Where(static link => link.ConnectedSince is not null)
            .Select(static link => link.Peer.Value).ToHashSet();
        if (members.Any(member => member is { IsLearner: true, HasStarted: true } && member.Id == _members.SelfId)
            && members.Count(member => member.HasStarted && connected.Contains(member.Id)) >= 2)
        {
            await _cluster.PromoteAsync(new MemberPromoteRequest { ID = _members.SelfId });
            LogPromoted();
        }
    }

    private async Task RemoveAbandonedAsync(IReadOnlyList<ClusterMember> members)
    {
        var absent = _peers.Network.GetStatus().Where(static link => link.DownTime > AbandonedAfter).Select(static link => link.Peer.Value);
        if (_home.GetStatus().Leader == _members.SelfId
            && members.FirstOrDefault(member => member is { IsLearner: true, HasStarted: false } && absent.Contains(member.Id)) is { } gone)
        {
            await _cluster.RemoveAsync(new MemberRemoveRequest { ID = gone.Id });
            LogAbandoned(gone.Id, gone.PeerUrls[0]);
        }
    }

    [LoggerMessage(8702, LogLevel.Information, "this member has joined, and is no longer a learner")]
    private partial void LogPromoted();

    [LoggerMessage(8703, LogLevel.Warning, "removed the learner {Member:x} at {Url}, which began to join and did not start")]
    private partial void LogAbandoned(ulong member, string url);

    [LoggerMessage(8704, LogLevel.Debug, "a join is not complete yet: {Reason}")]
    private partial void LogPostponed(string reason);
}
