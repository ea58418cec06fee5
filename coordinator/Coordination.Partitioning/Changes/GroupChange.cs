using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Members;
using Coordination.Replication.Proposals;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Changes the members of a partition's group to those that the map names. The member that leads the group runs it. New members join as
/// learners. When they have caught up, they replace the leaving members in one step, so the number of voters never changes. Every step can
/// be repeated, by this member or another one. Thread-safe.
/// </summary>
internal sealed partial class GroupChange(
    PartitionHost host, PartitionMapEditor editor, EtcdServiceOptions options, TimeProvider time, ILogger<GroupChange> logger)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>How far a learner may be behind to get a vote: the entries that come while it is given one.</summary>
    private const ulong LagMax = 1000;

    /// <summary>Runs until the group matches the map, or until another member leads it.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    public async Task RunAsync(uint partition)
    {
        var map = await editor.ReadAsync().ConfigureAwait(false);
        if (map.Find(partition) is not { IsChanging: true } entry || host.Find(partition) is not { } replica)
        {
            return;
        }

        var members = replica.GetMembers();
        ulong[] unknown = [.. entry.Voters.Except(members.Voters).Except(members.Learners)];
        if (unknown.Length > 0)
        {
            LogLearners(partition, Names(unknown));
            var addition = new MembersChange { AddLearners = unknown, Witnesses = entry.Witness is { } witness ? [witness] : [] };
            if (!await ChangeAsync(replica, addition).ConfigureAwait(false))
            {
                return;
            }
        }

        if (!await AwaitLearnersAsync(replica, entry).ConfigureAwait(false))
        {
            return;
        }

        // When nothing is left to do, that is confirmed through the log: this leader's time may be over, and so may what it knows.
        members = replica.GetMembers();
        var rest = new MembersChange
        {
            Promote = [.. entry.Voters.Except(members.Voters)],
            Remove = [.. members.Voters.Concat(members.Learners).Except(entry.Voters)],
        };
        var isConfirmed = await ChangeAsync(replica, rest).ConfigureAwait(false);
        if (isConfirmed && IsDone(replica.GetMembers(), entry) && await editor.ReplaceAsync(
            partition, current => current.IsChanging && current.Voters.Order().SequenceEqual(entry.Voters.Order())
                ? current.WithGroupChanged()
                : null).ConfigureAwait(false))
        {
            LogChanged(partition, Names(entry.Voters));
        }
    }

    private static bool IsDone(ReplicaMembers members, PartitionEntry entry) =>
        members is { IsCommitted: true, IsJoint: false, Learners: [] } && members.Voters.Order().SequenceEqual(entry.Voters.Order());

    private static string Names(IEnumerable<ulong> members) => string.Join(", ", members.Order().Select(PartitionRefusals.NameOf));

    /// <summary>
    /// Returns false if the state has to be read again: the leader, the progress of the learners, or a change in progress.
    /// </summary>
    private async Task<bool> ChangeAsync(PartitionReplica replica, MembersChange change)
    {
        var end = await replica.ChangeMembersAsync(change, CancellationToken.None).ConfigureAwait(false);
        if (end != ProposalEnd.Applied)
        {
            LogPostponed(replica.Partition, end);
        }

        return end == ProposalEnd.Applied;
    }

    /// <summary>
    /// Waits until the learners, and a majority of the future voters, have the entries that are committed now. Otherwise writes would wait
    /// for a copy. Returns false after a while, so that the caller checks the leader and the map again.
    /// </summary>
    private async Task<bool> AwaitLearnersAsync(PartitionReplica replica, PartitionEntry entry)
    {
        var began = time.GetTimestamp();
        var committed = replica.GetMembers().CommitIndex;
        while (true)
        {
            var members = replica.GetMembers();
            if (!replica.IsLeader || time.GetElapsedTime(began) > options.RequestTimeout)
            {
                return false;
            }

            var current = members.Progress.Where(one => one.MatchIndex >= committed).Select(static one => one.Member).ToList();
            if (entry.Voters.All(member => members.Voters.Contains(member) || (HasCaughtUp(members, member) && current.Contains(member)))
                && MajorityNeeds.HasMajority(entry with { Leaving = null }, current))
            {
                return true;
            }

            await Task.Delay(LookInterval, time).ConfigureAwait(false);
        }
    }

    private static bool HasCaughtUp(ReplicaMembers members, ulong member) => members.Progress.Any(progress =>
        progress.Member == member && progress is { IsRecentlyActive: true, MatchIndex: > 0 }
        && progress.MatchIndex + LagMax >= members.CommitIndex);

    [LoggerMessage(3043, LogLevel.Information, "partition {Partition}: {Members} begin to learn it")]
    private partial void LogLearners(uint partition, string members);

    [LoggerMessage(3046, LogLevel.Debug, "partition {Partition}: a change of its group is to be tried again ({End})")]
    private partial void LogPostponed(uint partition, ProposalEnd end);

    [LoggerMessage(3044, LogLevel.Information, "partition {Partition}: its group is {Members} from now on")]
    private partial void LogChanged(uint partition, string members);
}
