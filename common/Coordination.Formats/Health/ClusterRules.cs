namespace Coordination.Formats;

/// <summary>The rules about members that need only what the console can see, too. The doctor adds commands to their findings.</summary>
internal static class ClusterRules
{
    public const string MoreDisk =
        "Make the disk larger, or delete other files on it, but none in the data directory. The member needs no restart.";

    public static Finding HasNoLeader(string member) => Finding.Critical(
        Problem.CoordinatorHasNoLeader, member, $"{member} has no leader, so it cannot write.",
        "Check that most members run, and can connect to each other. The log of this member says why a connection fails.");

    public static Finding DiskIsFull(string member) => Finding.Critical(
        Problem.CoordinatorDiskIsFull, member,
        $"The disk of {member} is full. If the disks of a majority are full, the cluster refuses writes.", MoreDisk);

    public static Finding RefusesWrites(string partition, string alarm, bool isMemoryShort)
    {
        var reason = alarm == "CORRUPT" ? "the data of a member differ from the others"
            : isMemoryShort ? "the memory of a member was full"
            : "its quota or the memory of a member was full";
        return Finding.Critical(
            Problem.CoordinatorRefusesWrites, "",
            $"{(partition == "0" ? "The cluster" : $"Partition {partition}")} refuses writes, because {reason} (alarm {alarm}).",
            "'coordctl doctor' shows the commands that end the alarm.");
    }

    /// <summary>Returns a finding if a partition uses too large a share of its quota.</summary>
    public static Finding? FindNearQuota(string partition, string member, double share) => share > AttentionLimits.FullShare
        ? Finding.Critical(
            partition == "0" ? Problem.CoordinatorStoreIsNearlyFull : Problem.CoordinatorPartitionIsNearlyFull, member,
            $"{(partition == "0" ? "The store" : $"Partition {partition}")} uses {(int)(100 * share)}% of its quota on {member}. "
            + "At 100%, it refuses writes.",
            "Raise --quota-backend-bytes, delete keys, or compact and defragment it.")
        : null;

    public static Finding ChecksAreInDoubt(string member) => Finding.Critical(
        Problem.ChecksAreInDoubt, member,
        $"Most instances do not reply to the health checks of {member}. It suspects its own network, so they still get requests.",
        "Repair the network of the member. If the instances are really down, drain or deregister them.");

    public static IEnumerable<Finding> OfZones(IEnumerable<ZoneLoss> losses) =>
        from loss in losses
        where loss.Advice is not null
        select Finding.Warning(Problem.ZoneCannotFail, loss.Zone, loss.Summary, loss.Advice!) with { Page = "operations/members.md" };

    /// <summary>Returns a finding if the certificate of a member or proxy has expired, or soon will.</summary>
    public static Finding? FindExpiring(Problem problem, string server, string file, TimeSpan left) =>
        left < AttentionLimits.UntilCertificateExpires
            ? new Finding(
                IsCritical: left <= TimeSpan.Zero, problem, server, $"The certificate {file} of {server} {DescribeExpiry(left)}.",
                "Replace the file and its key. A restart is not necessary.")
            : null;

    public static string DescribeExpiry(TimeSpan left) =>
        left > TimeSpan.Zero ? $"expires in {ShortDuration.Write(left)}" : $"expired {ShortDuration.Write(-left)} ago";
}
