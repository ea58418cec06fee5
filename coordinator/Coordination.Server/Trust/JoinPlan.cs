using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Trust;

/// <summary>Decides from the planner's view how joins end. Pure functions.</summary>
internal static class JoinPlan
{
    /// <summary>
    /// The silence after which a join counts as abandoned. A start on starved cores can take a minute. The joins that wait for its place
    /// give up after two (<see cref="JoinClient"/>).
    /// </summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromSeconds(90);

    private const int MembersMin = 3;

    /// <summary>Returns whether a member has started, and has no vote yet.</summary>
    public static bool IsWaiting(IReadOnlyList<ClusterMember> members, ulong id) =>
        members.Any(member => member is { IsLearner: true, HasStarted: true } && member.Id == id);

    /// <summary>Two voters lose their quorum with either machine. So the second member waits until a third one runs.</summary>
    public static bool HasEnoughMembers(IReadOnlyList<ClusterMember> members, Func<ulong, bool> isConnected) =>
        members.Count(member => member.HasStarted && isConnected(member.Id)) >= MembersMin;

    /// <summary>Returns whether a member was added by a join, and has not started yet.</summary>
    public static bool IsStarting(ClusterMember member) => member is { IsLearner: true, HasStarted: false };

    /// <summary>Returns the learner to remove, or null. One that is connected stays, however slowly it copies the data.</summary>
    /// <param name="members">The members.</param>
    /// <param name="silent">The members that have not responded for <see cref="AbandonedAfter"/>.</param>
    /// <param name="isConnected">Returns whether the leader has a connection to a member.</param>
    public static ClusterMember? FindAbandoned(
        IReadOnlyList<ClusterMember> members, IReadOnlySet<ulong> silent, Func<ulong, bool> isConnected) =>
        members.FirstOrDefault(member => IsStarting(member) && silent.Contains(member.Id) && !isConnected(member.Id));
}
