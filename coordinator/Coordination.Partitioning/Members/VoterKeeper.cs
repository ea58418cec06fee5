using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Limits the voters of partition 0 (<see cref="VoterChoice"/>), and marks the other members as non-voting in the cluster's metadata.
/// <see cref="ClusterGroup"/> then changes the group.
/// </summary>
internal sealed class VoterKeeper(
    PartitionReplica replica, ClusterMembers cluster, PartitionMaps maps, EtcdServiceOptions options, TimeProvider time) : IDirectorRule
{
    /// <summary>
    /// How long a voter is silent before it is replaced, and another member responds before it is chosen. The members also have to be
    /// unchanged for this time, so that a vote that was given for a transfer of leadership stays until that is done.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private (long Version, long Since)? _unchanged;

    public TimeSpan Interval { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Returns whether a member is a learner for etcd's clients. Non-voting members are learners only for Raft.</summary>
    /// <param name="home">The member's replica of partition 0.</param>
    public static bool IsLearner(PartitionReplica home) =>
        home.GetStatus().IsLearner && !MemberRows.IsNonVoting(home.View.Metadata, home.Id);

    public bool IsNeeded(MetadataSnapshot known) => cluster.Read(known) is var members
        && (members.Count(static member => !member.IsLearner) > FindLimit(known) || members.Any(static member => member.IsNonVoting));

    public void Reset() => _unchanged = null;

    public async Task RunAsync(Observation seen, CancellationToken stopping)
    {
        var (known, members, group) = (seen.Metadata, seen.Members, seen.Group.Members);
        var version = MemberRows.FindChangesVersion(known);
        if (_unchanged is not { } unchanged || unchanged.Version != version)
        {
            _unchanged = (version, time.GetTimestamp());
            return;
        }

        HashSet<ulong> fit =
            [.. group.Voters.Except(seen.Presence.SilentFor(Patience)), .. seen.Presence.PresentFor(Patience).Where(seen.Group.IsReady)];
        var voters = new VoterChoice(replica.Id, group.Voters, fit).Choose(members, maps.Of(known).Hosts.Zones, FindLimit(known));
        MetadataWrite[] writes =
        [
            .. from member in members
               let isNonVoting = !member.IsLearner && !voters.Contains(member.Id)
               where isNonVoting != member.IsNonVoting
               select MemberRows.WriteNonVoting(member.Id, isNonVoting),
        ];
        if (writes.Length > 0 && time.GetElapsedTime(unchanged.Since) >= Patience)
        {
            // The write fails if the members have changed since they were read. The next round then chooses again.
            await replica.Metadata.WriteAsync([MemberRows.Serialize(known), .. writes]).WaitAsync(stopping).ConfigureAwait(false);
        }
    }

    private int FindLimit(MetadataSnapshot known) =>
        cluster.CanLimitVoters(known) ? VoterChoice.FindLimit(options.VotersMax, maps.Of(known)) : int.MaxValue;
}
