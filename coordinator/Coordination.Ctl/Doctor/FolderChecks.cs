using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Replication.Directories;

namespace Coordination.Ctl.Doctor;

/// <summary>Examines the data directories of stopped members, and finds the one that a cluster can continue with.</summary>
internal static class FolderChecks
{
    private const long FreeBytesMin = 64L << 20;
    private const string LostMajority = "runbooks/lost-majority.md";

    /// <summary>Returns a line that describes a member, so that members on different machines can be compared.</summary>
    public static string Describe(string folder, StoredMember member) =>
        $"{folder}: {(member.Identity.Self.Name is [_, ..] name ? name : $"member {member.Identity.MemberId:x}")} "
        + $"of cluster {member.Identity.ClusterId:x}, " + (
            member.Identity.IsWitness ? "a witness without data"
            : member.Logs.Count == 0 ? "without data"
            : string.Join("; ", member.Logs.OrderBy(static log => log.Key).Select(
                static log => $"partition {log.Key} ends at term {log.Value.Term}, index {log.Value.Index}")));

    /// <summary>Returns the finding for a directory that cannot be read.</summary>
    public static Finding Unreadable(string folder, string reason) => Finding.Critical(
        Problem.DataIsDamaged, folder, $"{folder} cannot be examined: {reason}",
        "If its files are damaged, replace the member. Do not delete the directory before the cluster works again.") with
    {
        Page = "operations/members.md",
    };

    /// <exception cref="CommandException">The directories belong to different clusters.</exception>
    public static IEnumerable<Finding> Run(IReadOnlyList<(string Folder, StoredMember Member)> all)
    {
        if (all.DistinctBy(static one => one.Member.Identity.ClusterId).Count() > 1)
        {
            throw CommandException.BadArguments("the directories belong to different clusters; examine those of one at a time");
        }

        var histories = all.Where(static one => one.Member is { Logs.Count: > 0 } or { Identity.IsWitness: true })
            .Where(static one => one.Member.Identity.Incarnation is not { IsPending: true })
            .DistinctBy(static one => one.Member.Identity.PeerClusterId).ToList();
        if (histories.Count > 1)
        {
            var (folder, latest) = histories.MaxBy(static one => one.Member.Identity.Incarnation?.Term ?? 0);
            throw CommandException.BadArguments(latest.Identity.Incarnation is { IsBootstrap: true }
                ? $"{histories[0].Folder} and {histories[1].Folder} have the data of different clusters, because members began again with "
                    + "empty directories; examine those of one cluster at a time"
                : $"some directories are from before the restore or --force-new-cluster that {folder} continues; leave them out");
        }

        return
        [
            .. from one in all
               where one.Member.DamagedEntries > 0
               select Finding.Critical(
                   Problem.DataIsDamaged, one.Folder, $"The log in {one.Folder} has entries that cannot be applied.",
                   "This command shows them and the next step, and changes nothing:") with
               {
                   Commands = [$"coordctl damaged-entries --data-dir={ShellWords.Quote(one.Folder)}"],
                   Page = "operations/nodes.md",
               },
            .. from one in all
               where one.Member.FreeBytes < FreeBytesMin
               select Finding.Critical(
                   Problem.CoordinatorDiskIsFull, one.Folder,
                   $"The disk of {one.Folder} has only {ByteSize.Format(one.Member.FreeBytes)} of free space.",
                   "Before you start the member, make the disk larger or delete other files on it, but none in this directory.") with
               {
                   Page = "runbooks/full-disk.md",
               },
            .. from one in all
               where one.Member.IsRejected
               select Finding.Critical(
                   Problem.SeveralClusters, one.Folder,
                   $"{one.Folder} does not start, and counts as no voter: it was removed, or another cluster has replaced its own.",
                   "Use its data only if the cluster that rejected it is stopped permanently, as when you undo a restore.") with
               {
                   Page = "operations/backups.md",
               },
            .. all.Count > 0 ? Choose(all) : [],
        ];
    }

    private static IEnumerable<Finding> Choose(IReadOnlyList<(string Folder, StoredMember Member)> all)
    {
        var candidates = all.Where(static one => !one.Member.Identity.IsWitness && one.Member.Logs.ContainsKey(0)).ToList();
        if (candidates.Count == 0)
        {
            return
            [
                Finding.Critical(
                    Problem.DataIsIncomplete, "", "None of these directories has the data of the cluster.",
                    "Examine the directories of the other members. If there are none, restore a backup.") with
                {
                    Page = LostMajority,
                },
            ];
        }

        // Members can be equal in the first partition, and differ in others.
        var (folder, newest) = candidates.Where(one => !candidates.Any(other => IsAhead(other.Member, one.Member, partition: 0)))
            .MinBy(one => FindNewer(one.Member, all).Count());
        var present = newest.Voters.Count(voter => all.Any(one => one.Member.Identity.MemberId == voter && !one.Member.IsRejected));
        if (2 * present > newest.Voters.Count)
        {
            return
            [
                Finding.Warning(
                    Problem.MembersAreStopped, "",
                    $"These directories have {present} of {newest.Voters.Count} voters, which is a majority. {folder} has the newest data.",
                    "Start these members as usual. The cluster then continues, and no --force-new-cluster is needed, unless you are "
                    + "undoing a restore."),
            ];
        }

        return
        [
            Finding.Critical(
                Problem.MajorityIsLost, folder,
                $"These directories have only {present} of {newest.Voters.Count} voters. {folder} has the newest data of them.",
                "If other members still have their data, start them instead. Otherwise make sure that no member runs, and start this one "
                + "once with its usual settings and these flags. Writes that had not reached it are lost. Then add new members:")
            with
            {
                Commands = [$"coordinator --data-dir={ShellWords.Quote(folder)} --force-new-cluster --raise-revisions"],
                Page = LostMajority,
            },
            .. FindNewer(newest, all).Select(newer => Finding.Critical(
                Problem.DataIsIncomplete, newer.Folder, $"{newer.Folder} has changes of partition {newer.Partition} that {folder} lacks.",
                "A new cluster begins with one directory, so they would be lost. Keep this directory, and decide which data matter more.")
            with
            {
                Page = LostMajority,
            }),
        ];
    }

    private static IEnumerable<(string Folder, uint Partition)> FindNewer(
        StoredMember member, IReadOnlyList<(string Folder, StoredMember Member)> all) =>
        from other in all
        from partition in other.Member.Logs.Keys
        where IsAhead(other.Member, member, partition)
        select (other.Folder, partition);

    private static bool IsAhead(StoredMember member, StoredMember other, uint partition) =>
        member.Logs[partition].IsAfter(other.Logs.GetValueOrDefault(partition));
}
