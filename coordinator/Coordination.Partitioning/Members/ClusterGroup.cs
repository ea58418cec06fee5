using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Members;
using Coordination.Replication.Metadata;
using Coordination.Replication.Proposals;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Makes the group of partition 0 match the members in the cluster's metadata, with the steps of <see cref="WantedMembers"/>. The leader of
/// the group changes it. Runs from its creation until it is disposed.
/// </summary>
internal sealed partial class ClusterGroup : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly PartitionHost _host;
    private readonly ClusterMembers _members;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _task;

    public ClusterGroup(PartitionHost host, ClusterMembers members, TimeProvider time, ILogger<ClusterGroup> logger)
    {
        _host = host;
        _members = members;
        _time = time;
        _logger = logger;
        _task = BackgroundTask.Start("changing the members of the cluster", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var replica = _host.Default;
        var version = replica.View.Metadata.Version;
        if (!MemberRows.HaveChanged(replica.View.Metadata) || WantedOf(_members.All).AreReached(replica.GetMembers()))
        {
            await replica.Metadata.WaitForChangeAsync(version, stopping).ConfigureAwait(false);
            return;
        }

        if (replica.IsLeader)
        {
            await ChangeAsync(replica, stopping).ConfigureAwait(false);
        }

        await Task.Delay(Interval, _time, stopping).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes the next change. Reads the members from the leader first: a new leader may not have applied the last changes yet, and would
    /// undo them.
    /// </summary>
    private async Task ChangeAsync(PartitionReplica replica, CancellationToken stopping)
    {
        var read = await replica.Metadata.ReadAsync().WaitAsync(stopping).ConfigureAwait(false);
        if (read.IsConfirmed && replica.Planner.Reconcile(WantedOf(_members.Read(read.Snapshot))) is var (step, ending)
            && await ending.WaitAsync(stopping).ConfigureAwait(false) is not ProposalEnd.NotCaughtUp and var end)
        {
            LogChanged(Names(step.AddLearners), Names(step.Promote), Names(step.Demote), Names(step.Remove), end);
        }
    }

    private static WantedMembers WantedOf(IReadOnlyList<ClusterMember> members) => new(
        [.. members.Where(static member => member.IsVoter).Select(static member => member.Id).Order()],
        [.. members.Where(static member => !member.IsVoter).Select(static member => member.Id).Order()])
    {
        Witnesses = [.. members.Where(static member => member.IsWitness).Select(static member => member.Id)],
    };

    private static string Names(IReadOnlyList<ulong> members) => string.Join(", ", members.Select(static member => $"{member:x}"));

    [LoggerMessage(
        3048, LogLevel.Information,
        "changing the members of the cluster: added [{Added}], given a vote [{Promoted}], demoted [{Demoted}], removed [{Removed}]: {End}")]
    private partial void LogChanged(string added, string promoted, string demoted, string removed, ProposalEnd end);
}
