using Coordination.Partitioning.Changes;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Completes the removal of members that partitions needed for their majority. <see cref="PartitionDirector"/> moves their replicas away.
/// It runs on the leader of partition 0, so the removal continues when a member fails. Runs from its creation until it is disposed.
/// </summary>
internal sealed partial class MemberDrain : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly PartitionHost _host;
    private readonly ClusterMembers _members;
    private readonly MemberRemoval _removal;
    private readonly RespondingMembers _responding;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _task;

    public MemberDrain(
        PartitionHost host, ClusterMembers members, MemberRemoval removal, RespondingMembers responding, TimeProvider time,
        ILogger<MemberDrain> logger)
    {
        _host = host;
        _members = members;
        _removal = removal;
        _responding = responding;
        _time = time;
        _logger = logger;
        _task = BackgroundTask.Start("removing members", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var known = _host.Default.Metadata.Current;
        var members = _members.Read(known);
        if (!members.Any(static member => member.IsDraining))
        {
            await _host.Default.Metadata.WaitForChangeAsync(known.Version, stopping).ConfigureAwait(false);
            return;
        }

        if (_host.Default.IsLeader)
        {
            var responding = await _responding.FindAsync().WaitAsync(stopping).ConfigureAwait(false);
            var drained = members.FirstOrDefault(member => _removal.IsDrained(known, members, member, responding));
            if (drained is not null && await _removal.RemoveDrainedAsync(drained.Id, responding).WaitAsync(stopping).ConfigureAwait(false))
            {
                LogRemoved(drained.Id, drained.Name);
            }
        }

        await Task.Delay(Interval, _time, stopping).ConfigureAwait(false);
    }

    [LoggerMessage(
        3056, LogLevel.Information, "removed member {Member:x} ('{Name}') from the cluster, because no partition needs it any more")]
    private partial void LogRemoved(ulong member, string name);
}
