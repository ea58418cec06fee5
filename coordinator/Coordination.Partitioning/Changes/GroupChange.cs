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

    /// <summary>Runs until the group matches the map, or until another member leads it.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    public async Task RunAsync(uint partition)
    {
        var map = await editor.ReadAsync();
        if (map.Find(partition) is not { IsChanging: true } entry || host.Find(partition) is not { } replica)
        {
            return;
        }

        var wanted = new WantedMembers([.. entry.Voters.Order()], [])
        {
            Witnesses = entry.Witness is { } witness ? [witness] : [],
            IsMove = true,
            RequiredIndex = replica.GetMembers().CommitIndex,
        };
        if (await ReachAsync(replica, wanted) && await editor.ReplaceAsync(
            partition, current => current.IsChanging && current.Voters.Order().SequenceEqual(entry.Voters.Order())
                ? current.WithGroupChanged()
                : null))
        {
            LogChanged(partition, Names(entry.Voters));
        }
    }

    private static string Names(IEnumerable<ulong> members) => string.Join(", ", members.Order().Select(PartitionRefusals.NameOf));

    /// <summary>Returns false after a while or a failed step, so that the caller checks the leader and the map again.</summary>
    private async Task<bool> ReachAsync(PartitionReplica replica, WantedMembers wanted)
    {
        var (began, term) = (time.GetTimestamp(), replica.Term);
        while (replica.IsLeader && replica.Term == term && time.GetElapsedTime(began) <= options.RequestTimeout)
        {
            if (replica.Planner.Reconcile(wanted) is not var (step, ending))
            {
                await Task.Delay(LookInterval, time);
            }
            else if (await ending is not ProposalEnd.Applied and var end)
            {
                LogPostponed(replica.Partition, end);
                return false;
            }
            else if (step.AddLearners.Count > 0)
            {
                LogLearners(replica.Partition, Names(step.AddLearners));
            }
            else
            {
                // The last step goes through the log even if it is empty, because this leader may have been deposed.
                return wanted.AreReached(replica.GetMembers());
            }
        }

        return false;
    }

    [LoggerMessage(3043, LogLevel.Information, "partition {Partition}: {Members} begin to learn it")]
    private partial void LogLearners(uint partition, string members);

    [LoggerMessage(3046, LogLevel.Debug, "partition {Partition}: a change of its group is to be tried again ({End})")]
    private partial void LogPostponed(uint partition, ProposalEnd end);

    [LoggerMessage(3044, LogLevel.Information, "partition {Partition}: its group is {Members} from now on")]
    private partial void LogChanged(uint partition, string members);
}
