using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds alarms, and disks, quotas and memory that are full or soon will be.</summary>
internal static class SpaceChecks
{
    /// <summary>The share of a limit from which history is reported, on members that do not compact when they are nearly full.</summary>
    private const double MuchHistory = 0.5;

    /// <summary>The same share if nothing has ever been compacted, and no member will do it.</summary>
    private const double EndlessHistory = 0.01;

    /// <summary>With less free space, a disk alternates between full and free as the member flushes and deletes files.</summary>
    private const long LowDiskBytes = 64 << 20;

    /// <summary>With less, a member writes no log entries. Only other files can take this space.</summary>
    private const long DeletionBytes = 4 << 20;

    /// <summary>The share of the memory for clients from which it is reported. Watches are refused at 60%.</summary>
    private const double MuchClientMemory = 0.5;

    private const string FullDisk = "runbooks/full-disk.md";
    private const string Disarm = "coordctl alarm disarm";
    private const string Defragment = "coordctl defrag --cluster --command-timeout=10m";
    private const string MoreMemory =
        "Give the member more memory (--memory-limit-bytes, or the limit of its container), and restart it. Or delete keys, and compact "
        + "their history.";

    public static IEnumerable<Finding> Run(Examination cluster)
    {
        ObservedServer[] shortOfMemory = [.. cluster.Responding.Where(static member => MemoryUsedBy(member) > AttentionLimits.FullShare)];

        // A member with a stalled disk has not applied the end of an alarm.
        var alarms = cluster.Responding.Where(static member => member.Now.Find("coordination_disk_stalled") is not > 0)
            .SelectMany(static member => member.Now["coordination_partition_alarm"])
            .Where(static alarm => alarm.Value > 0).Select(static alarm => (alarm["partition"], alarm["alarm"])).Distinct();
        return
        [
            .. FindFullDisks(cluster),
            .. shortOfMemory.Select(MemoryIsNearlyFull),
            .. alarms.Select(alarm => Describe(alarm.Item1, alarm.Item2, isMemoryShort: shortOfMemory.Length > 0)),
            .. FindShortClientMemory(cluster),
            .. FindNearQuota(cluster),
            .. cluster.Responding.SelectMany(Predict),
            .. FindGrowingHistory(cluster),
            .. from member in cluster.Responding
               where member.Now.Find("coordination_replicas_without_room") > 0
               select Finding.Warning(
                   Problem.ReplicaHasNoRoom, "",
                   "A replica cannot move, because its target lacks memory or disk. A removal may wait for it.",
                   $"The log of {member.Name} names the shortage. Give the members more room, add a member, or delete keys."),
        ];
    }

    private static double? MemoryUsedBy(ObservedServer member) =>
        member.Now.Find("coordination_state_memory_bytes") / member.Now.Find("coordination_state_memory_limit_bytes");

    private static string Percent(double? share) => $"{(int)(100 * share ?? 0)}%";

    private static string Compact(string partition) => $"coordctl partitions compact {ShellWords.Quote(partition)}";

    /// <summary>Finds members that lack the space to catch up. Their peers report it, because a starting member cannot respond.</summary>
    private static IEnumerable<Finding> FindFullDisks(Examination cluster)
    {
        var shortages = cluster.Responding.SelectMany(static member => member.Now["coordination_disk_missing_bytes"])
            .DistinctBy(static shortage => shortage["member"]).ToList();
        return
        [
            .. shortages.Select(shortage => WaitsForDisk(
                cluster.NameOf(shortage["member"]), shortage["partition"], shortage["for"], ByteSize.Format((long)shortage.Value))),
            .. from member in cluster.Members
               where !member.Responds && !shortages.Exists(shortage => shortage["member"] == member.Id)
                   && cluster.Responding.Any(other => other.Now["coordination_member_disk_full"].Any(full => full["member"] == member.Id))
               select Finding.Critical(
                   Problem.CoordinatorDiskIsFull, member.Name, $"The disk of {member.Name} is full, which can keep it from starting.",
                   "Make the disk larger, or delete other files on it. The member then continues without a restart.") with
               {
                   Page = FullDisk,
               },
            .. from member in cluster.Responding
               let finding = FindLowDisk(member)
               where finding is not null && !shortages.Exists(shortage => shortage["member"] == member.Id)
               let largest = member.Now["coordination_partition_size_bytes"].MaxBy(static size => size.Value)
               let canDelete = member.Now.Find("coordination_disk_free_bytes") is not < DeletionBytes
               select finding with
               {
                   Advice = $"{ClusterRules.MoreDisk} "
                       + (canDelete ? "Or delete keys, and remove the history:" : "It has no space left even to delete keys."),
                   Commands = canDelete ? [Compact(largest?["partition"] ?? "0")] : [],
                   Page = FullDisk,
               },
        ];
    }

    private static Finding? FindLowDisk(ObservedServer member)
    {
        if (member.Now.Find("coordination_disk_full") > 0)
        {
            return ClusterRules.DiskIsFull(member.Name);
        }

        return member.Now.Find("coordination_disk_free_bytes") is not ({ } free and < LowDiskBytes) ? null : Finding.Warning(
            Problem.CoordinatorWillBeFull, member.Name,
            $"The disk of {member.Name} has only {ByteSize.Format((long)free)} left, so writes can fail.", ClusterRules.MoreDisk);
    }

    private static Finding WaitsForDisk(string member, string partition, string purpose, string missing) => purpose == "snapshot"
        ? DiskIsFull(member, $"{member} cannot catch up in partition {partition}. Its disk lacks {missing} for the leader's snapshot.") with
        {
            Advice = $"{ClusterRules.MoreDisk} Or make the snapshot smaller, which removes the history:",
            Commands = [Compact(partition), Defragment],
        }
        : DiskIsFull(member, $"{member} has stopped applying the log of partition {partition}. Its disk lacks {missing} for an entry.");

    private static Finding DiskIsFull(string member, string summary) =>
        ClusterRules.DiskIsFull(member) with { Summary = summary, Page = FullDisk };

    private static Finding MemoryIsNearlyFull(ObservedServer member) => Finding.Critical(
        Problem.CoordinatorMemoryIsNearlyFull, member.Name,
        $"The keys use {Percent(MemoryUsedBy(member))} of the memory that {member.Name} has for them. At 100%, the cluster refuses writes.",
        MoreMemory) with
    {
        Page = FullDisk,
    };

    /// <summary>Both samples must show it, because one large response also takes much memory for a moment.</summary>
    private static IEnumerable<Finding> FindShortClientMemory(Examination cluster) =>
        from member in cluster.Responding
        let used = Math.Min(
            member.Before.Find("coordination_client_memory_bytes") ?? 0, member.Now.Find("coordination_client_memory_bytes") ?? 0)
        let share = used / member.Now.Find("coordination_client_memory_limit_bytes")
        where share >= MuchClientMemory
        select Finding.Warning(
            Problem.ClientMemoryIsShort, member.Name,
            $"Clients use {Percent(share)} of the memory that {member.Name} has for them. At 60%, it refuses watches and lock waiters.",
            "Look for leaked watches with 'coordctl app list', or give the member more memory.") with
        {
            Page = "operations/nodes.md",
        };

    private static Finding Describe(string partition, string alarm, bool isMemoryShort)
    {
        var (advice, commands, page) = (alarm, isMemoryShort) switch
        {
            ("CORRUPT", _) => (
                "The first command names that member. Stop it, run the second one, and replace the member:",
                new[] { "coordctl alarm list", Disarm }, "operations/nodes.md"),
            (_, true) => ("First make space in its memory. Then end the alarm:", [Disarm], FullDisk),
            _ => (
                "Remove the history, and end the alarm. If it returns, delete keys or raise --quota-backend-bytes:",
                [Compact(partition), Defragment, Disarm], FullDisk),
        };
        return ClusterRules.RefusesWrites(partition, alarm, isMemoryShort) with
        {
            Advice = advice,
            Commands = commands,
            Page = page,
        };
    }

    /// <summary>All replicas of a partition have about the same size, so only the fullest one is reported.</summary>
    private static IEnumerable<Finding> FindNearQuota(Examination cluster) =>
        from member in cluster.Responding
        let quota = member.Now.Find("etcd_server_quota_backend_bytes")
        from size in member.Now["coordination_partition_size_bytes"]
        where quota > 0
        group (Member: member.Name, Share: size.Value / quota) by size["partition"] into partition
        let fullest = partition.MaxBy(static replica => replica.Share)
        let finding = ClusterRules.FindNearQuota(partition.Key, fullest.Member, fullest.Share ?? 0)
        where finding is not null
        select finding with
        {
            Advice = "Raise --quota-backend-bytes, delete keys, or remove the history:",
            Commands = [Compact(partition.Key), Defragment],
            Page = FullDisk,
        };

    /// <summary>Needs no trend, which a member has only after hours. All members have the same history, so one is reported.</summary>
    private static IEnumerable<Finding> FindGrowingHistory(Examination cluster)
    {
        var isEndless = cluster.Responding.All(
            static member => ModeOf(member) == "off" && !(member.Now.Find("etcd_debugging_mvcc_compact_revision") > 0));
        return (
            from member in cluster.Responding
            where ModeOf(member) != "when_full"
            from history in member.Now["coordination_history_share"]
            where history.Value >= (isEndless ? EndlessHistory : MuchHistory)
            orderby history.Value descending
            select Finding.Warning(
                Problem.CoordinatorWillBeFull, member.Name,
                $"History takes {Percent(history.Value)} of the {history["resource"]} of {member.Name}. The member keeps it even when "
                + "it is full, and then refuses writes.",
                "Set --auto-compaction-retention to a shorter history, or remove the setting, so that members compact when needed.") with
            {
                Page = FullDisk,
            }).Take(1);
    }

    private static string? ModeOf(ObservedServer member) => member.Now["coordination_auto_compaction"].FirstOrDefault()?["mode"];

    private static IEnumerable<Finding> Predict(ObservedServer member) =>
        from left in member.Now["coordination_full_in_seconds"]
        where left.Value < AttentionLimits.UntilFull.TotalSeconds
        select Finding.Warning(
            Problem.CoordinatorWillBeFull, member.Name,
            $"At today's rate, the {left["resource"]} of {member.Name} is full in {Ages.Format(TimeSpan.FromSeconds(left.Value))}.",
            left["resource"] switch
            {
                "disk" => $"It has {ByteSize.Format((long)(member.Now.Find("coordination_disk_free_bytes") ?? 0))} left. Find what "
                    + "grows on it, or make it larger.",
                "memory" => MoreMemory,
                _ when ModeOf(member) == "when_full" => "The current keys grow. Delete keys, or raise --quota-backend-bytes.",
                _ => "Let the members remove old history with --auto-compaction-retention=1h, or raise --quota-backend-bytes.",
            }) with
        {
            Page = FullDisk,
        };
}
