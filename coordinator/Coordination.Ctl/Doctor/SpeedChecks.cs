using System.Globalization;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Partitioning;
using static Coordination.Formats.AttentionLimits;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds slow disks and members, frequent elections, and requests that fail.</summary>
internal static class SpeedChecks
{
    private const string Syncs = "etcd_disk_wal_fsync_duration_seconds";
    private const string FasterDisk = "Find what else uses its disk, or move its log to a faster one with --wal-dir.";

    /// <summary>The average time of a log write from which a lock passes to fewer than five holders in a second.</summary>
    private const double SlowClusterSeconds = 0.2;

    /// <summary>The writes per second from which a partition is busy, as with the defaults of <c>partitions divide</c>.</summary>
    private const double BusyWrites = 1000;

    public static IEnumerable<Finding> Run(Examination cluster) =>
    [
        .. FindStalledMajority(cluster),
        .. cluster.Responding.Where(IsStalled).Select(static member => Finding.Critical(
            Problem.CoordinatorDiskIsSlow, member.Name, $"The disk of {member.Name} is stalled: a write does not complete.",
            "The log of the member names the folder. Check its device and the kernel's log. Replace the member if the disk is broken.")),
        .. cluster.Responding.Where(HasSlowSyncs).Select(static member => Finding.Warning(
            Problem.CoordinatorDiskIsSlow, member.Name,
            $"More than 1% of the log writes of {member.Name} take over half a second. Clients wait for them.", FasterDisk)),
        .. FindSlowerDisks(cluster),
        .. FindBehind(cluster),
        .. FindCrowdedPartitions(cluster),
        .. cluster.Responding.Where(ChangesLeaderOften).Take(1).Select(static _ => Finding.Warning(
            Problem.CoordinatorChangesLeaderOften, "", "The leader changes often. Writes wait during each election.",
            "Check the disks, processors and network of the members. Each of them can delay heartbeats.")),
        .. cluster.Responding.SelectMany(FindFailures),
    ];

    /// <summary>Both readings count, so that a single slow write is not reported.</summary>
    private static bool IsStalled(ObservedServer member) =>
        member.Before.Find("coordination_disk_stalled") > 0 && member.Now.Find("coordination_disk_stalled") > 0;

    /// <summary>Leaves a majority that is down to <see cref="MemberChecks"/>.</summary>
    private static IEnumerable<Finding> FindStalledMajority(Examination cluster)
    {
        var voters = cluster.Members.Where(static one => one.IsVoter).ToList();
        var running = voters.FindAll(voter => MemberChecks.Runs(voter, cluster));
        var stalled = running.FindAll(IsStalled).ConvertAll(static voter => voter.Name);
        if (2 * running.Count > voters.Count && 2 * (running.Count - stalled.Count) <= voters.Count)
        {
            yield return Finding.Critical(
                Problem.CoordinatorDiskIsSlow, "",
                $"Writes have stopped, because every majority needs a stalled disk ({string.Join(", ", stalled)}).",
                "Repair these disks, and start the members that are down. Writes then continue, and nothing is lost.");
        }
    }

    private static bool HasSlowSyncs(ObservedServer member)
    {
        // A bucket also counts all shorter times.
        var limit = member.Now[$"{Syncs}_bucket"].Select(static bucket => bucket["le"]).FirstOrDefault(
            static limit => double.TryParse(limit, CultureInfo.InvariantCulture, out var seconds) && seconds >= SlowSyncSeconds);
        return limit is not null
            && member.IncreaseOf($"{Syncs}_bucket", bucket => bucket["le"] == limit) < 0.99 * member.IncreaseOf($"{Syncs}_count");
    }

    private static IEnumerable<Finding> FindSlowerDisks(Examination cluster)
    {
        var disks = cluster.Responding.Where(static member => member.IncreaseOf($"{Syncs}_count") > 0)
            .Select(static member => (member.Name, Seconds: member.IncreaseOf($"{Syncs}_sum") / member.IncreaseOf($"{Syncs}_count")))
            .OrderBy(static disk => disk.Seconds).ToList();
        var usual = disks.ElementAtOrDefault((disks.Count - 1) / 2).Seconds;
        if (usual > SlowClusterSeconds)
        {
            var summary = $"A log write takes {(int)(1000 * usual)} ms or more on most members. Every write and lock waits for it.";
            return [Finding.Warning(Problem.CoordinatorDiskIsSlow, "", summary, "Move the logs to faster disks with --wal-dir.")];
        }

        return
            from disk in disks
            where disk.Seconds > NoticeableSyncSeconds && disk.Seconds > SlowerTimes * usual
            let leads = cluster.Responding.Any(member => member.Name == disk.Name && member.Now.Find("etcd_server_is_leader") > 0)
            select Finding.Warning(
                Problem.CoordinatorMemberIsSlow, disk.Name,
                $"A log write takes {(int)(1000 * disk.Seconds)} ms on {disk.Name}, and {(int)Math.Ceiling(1000 * usual)} ms on the other "
                + $"members. {(leads ? "It leads, so writes and locks wait for it." : "Clients notice it when another member fails.")}",
                leads ? $"Let {disks[0].Name} lead, with 'coordctl move-leader'. Then check {disk.Name}. {FasterDisk}" : FasterDisk);
    }

    private static IEnumerable<Finding> FindBehind(Examination cluster) =>
        from leader in cluster.Responding
        from lag in leader.Now["coordination_partition_lag_entries"]
        where cluster.Responding.Any(member => member.Id == lag["To"]
            && (lag.Value > LagEntries || (lag.Value > 0 && StaysBehind(member, leader, lag["partition"]))))
        let name = cluster.NameOf(lag["To"])
        select Finding.Warning(
            Problem.CoordinatorMemberIsSlow, name, $"{name} is {(long)lag.Value} changes behind in partition {lag["partition"]}.",
            "Wait if it has just started. Otherwise check its disk, processors and network.");

    /// <summary>Returns whether a member still lacks what the leader had a second ago. A few large entries can take long.</summary>
    private static bool StaysBehind(ObservedServer member, ObservedServer leader, string partition)
    {
        return member.Interval >= TimeSpan.FromSeconds(1) && FindApplied(member.Now) < FindApplied(leader.Before);

        double? FindApplied(ServerMetrics metrics) => metrics["coordination_partition_applied_index"]
            .Where(one => one["partition"] == partition).Select(static one => (double?)one.Value).FirstOrDefault();
    }

    /// <summary>Reports more than twice the busy partitions that <see cref="ReplicaSets"/> recommends.</summary>
    private static IEnumerable<Finding> FindCrowdedPartitions(Examination cluster)
    {
        const string Revisions = "coordination_partition_revision";
        var busy = (from member in cluster.Responding
                    let earlier = member.Before[Revisions].ToLookup(static sample => sample["partition"])
                    from now in member.Now[Revisions]
                    from before in earlier[now["partition"]]
                    where now.Value - before.Value > BusyWrites * member.Interval.TotalSeconds
                    select now["partition"]).Distinct().Count();
        var sets = ReplicaSets.Count(cluster.Members.Count);
        if (busy > 2 * sets)
        {
            yield return Finding.Warning(
                Problem.TooManyBusyPartitions, "", $"{busy} partitions are busy, but the members write fastest with about {sets}.",
                $"Keep busy keys in fewer partitions, or add {ReplicaSets.Size} members for each further one.") with
            {
                Page = "operations/sizing.md",
            };
        }
    }

    /// <summary>A member counts changes since its start, so the average since then stands for the last minutes.</summary>
    private static bool ChangesLeaderOften(ObservedServer member)
    {
        const string Changes = "etcd_server_leader_changes_seen_total";
        var running = member.RunningSeconds ?? double.MaxValue;
        return member.IncreaseOf(Changes) > 1
            || member.Now.Find(Changes) / Math.Max(1, running / LeaderChangesPeriod.TotalSeconds) >= LeaderChanges;
    }

    private static IEnumerable<Finding> FindFailures(ObservedServer member)
    {
        const string Calls = "grpc_server_handled_total";
        return
            from method in member.Now[Calls].Where(HasFailed).Select(static call => call["grpc_method"]).Distinct()
            let failed = member.IncreaseOf(Calls, call => call["grpc_method"] == method && HasFailed(call))
            let all = member.IncreaseOf(Calls, call => call["grpc_method"] == method)
            where failed > FailedShare * all
            select Finding.Warning(
                Problem.CoordinatorRequestsFail, member.Name, $"{(long)failed} of {(long)all} {method} calls on {member.Name} failed.",
                "Correct the other findings first. If there are none, read the log of the member.");
    }

    private static bool HasFailed(MetricSample call) => call["grpc_service"].StartsWith("etcdserverpb", StringComparison.Ordinal)
        && call["grpc_code"] is "Unknown" or "Internal" or "Unavailable" or "DataLoss" or "DeadlineExceeded";
}
