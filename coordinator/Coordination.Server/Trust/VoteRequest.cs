using Coordination.Api.Etcd;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Grpc.Core;

namespace Coordination.Server.Trust;

/// <summary>
/// The last step of a join: the learner sends <c>member promote</c> for itself, and the leader's planner decides when that is safe. The
/// learner must ask, because a leader of release 0.3 gives no vote unasked. Runs from its creation until it is disposed.
/// </summary>
internal sealed partial class VoteRequest : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly ClusterService _cluster;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _task;

    public VoteRequest(
        PartitionReplica home, ClusterMembers members, ClusterService cluster, TimeProvider time, ILogger<VoteRequest> logger)
    {
        (_home, _members, _cluster, _time, _logger) = (home, members, cluster, time, logger);
        _task = BackgroundTask.Start("asking for a vote", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var known = _home.Metadata.Current;
        var members = _members.Read(known);
        if (!JoinPlan.IsWaiting(members, _members.SelfId))
        {
            await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
            return;
        }

        try
        {
            if (JoinPlan.HasEnoughMembers(members, _home.Planner.Observe().IsConnected))
            {
                await _cluster.PromoteAsync(new MemberPromoteRequest { ID = _members.SelfId }).AsTask().WaitAsync(stopping);
                LogPromoted();
            }
        }
        catch (RpcException refusal)
        {
            // The learner is still catching up, or the leader has changed.
            LogPostponed(refusal.Status.Detail);
        }

        await Task.Delay(RetryPause, _time, stopping);
    }

    [LoggerMessage(8702, LogLevel.Information, "this member has joined, and is no longer a learner")]
    private partial void LogPromoted();

    [LoggerMessage(8704, LogLevel.Debug, "a join is not complete yet: {Reason}")]
    private partial void LogPostponed(string reason);
}
