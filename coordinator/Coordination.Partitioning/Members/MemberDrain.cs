using Coordination.Partitioning.Changes;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Completes the removal of members that partitions needed for their majority. <see cref="PartitionDirector"/> moves their replicas away.
/// </summary>
internal sealed partial class MemberDrain(
    ClusterMembers members, MemberRemoval removal, RespondingMembers responding, ILogger<MemberDrain> logger) : IDirectorRule
{
    public TimeSpan Interval { get; } = TimeSpan.FromMilliseconds(100);

    public bool IsNeeded(MetadataSnapshot known) => members.Read(known).Any(static member => member.IsDraining);

    public async Task RunAsync(Observation seen, CancellationToken stopping)
    {
        var up = await responding.FindAsync().WaitAsync(stopping).ConfigureAwait(false);
        var drained = seen.Members.FirstOrDefault(member => removal.IsDrained(seen.Metadata, seen.Members, member, up));
        if (drained is not null && await removal.RemoveDrainedAsync(drained.Id, up).WaitAsync(stopping).ConfigureAwait(false))
        {
            LogRemoved(drained.Id, drained.Name);
        }
    }

    public void Reset()
    {
    }

    [LoggerMessage(
        3056, LogLevel.Information, "removed member {Member:x} ('{Name}') from the cluster, because no partition needs it any more")]
    private partial void LogRemoved(ulong member, string name);
}
