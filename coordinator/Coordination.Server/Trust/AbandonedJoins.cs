using Coordination.Partitioning.Members;
using Coordination.StateMachine.Metadata;

namespace Coordination.Server.Trust;

/// <summary>Removes learners whose join was abandoned, so that they block neither later joins nor a rotation of the CA.</summary>
internal sealed partial class AbandonedJoins(ClusterMembers members, MemberRemoval removal, ILogger<AbandonedJoins> logger) : IDirectorRule
{
    public TimeSpan Interval { get; } = TimeSpan.FromSeconds(1);

    public bool IsNeeded(MetadataSnapshot known) => members.Read(known).Any(JoinPlan.IsStarting);

    public async Task RunAsync(Observation seen, CancellationToken stopping)
    {
        HashSet<ulong> responding = [.. seen.Members.Select(static member => member.Id).Where(seen.Group.IsActive)];
        if (JoinPlan.FindAbandoned(seen.Members, seen.Presence.SilentFor(JoinPlan.AbandonedAfter), seen.Group.IsConnected) is { } gone
            && await removal.RemoveUnstartedAsync(gone.Id, responding).WaitAsync(stopping))
        {
            LogRemoved(gone.Id, gone.PeerUrls[0]);
        }
    }

    public void Reset()
    {
    }

    [LoggerMessage(8703, LogLevel.Warning, "removed the learner {Member:x} at {Url}, which began to join and did not start")]
    private partial void LogRemoved(ulong member, string url);
}
