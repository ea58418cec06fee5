using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Doctor;

/// <summary>
/// Finds members that are down or cut off, and groups without a leader. It advises to remove members only if no other member has a
/// connection to them, since only this machine may be unable to reach them.
/// </summary>
internal static class MemberChecks
{
    private const string LostMajority = "runbooks/lost-majority.md";

    public static IEnumerable<Finding> Run(Examination cluster)
    {
        if (!cluster.Responding.Any())
        {
            return [.. cluster.Members.Where(HasRejectedCertificate).Select(RejectedCertificate).DefaultIfEmpty(AllDown(cluster))];
        }

        ObservedServer[] voters = [.. cluster.Members.Where(static one => one.IsVoter)];
        ObservedServer[] down = [.. voters.Where(voter => !Runs(voter, cluster))];
        var hasMajority = down.Length == 0 || 2 * down.Length < voters.Length;
        return
        [
            .. hasMajority ? FindWithoutLeader(cluster) : [MajorityIsLost(down, voters.Length)],
            .. cluster.Members.Where(static member => !member.Responds).Select(member => Describe(member, cluster, hasMajority))
                .OfType<Finding>(),
            .. FindDisconnected(cluster),
            .. hasMajority ? FindPartitionsWithoutLeader(cluster) : [],
            .. FindForced(cluster),
            .. FindGaps(cluster, voters.Length),
        ];
    }

    /// <summary>Returns whether a member responds, or is known to run for another reason.</summary>
    public static bool Runs(ObservedServer member, Examination cluster) =>
        member.Responds || HasRejectedCertificate(member) || IsConnected(member, cluster);

    private static bool IsConnected(ObservedServer member, Examination cluster) => cluster.Responding.Any(
        other => other.Now["etcd_network_active_peers"].Any(peer => peer["Remote"] == member.Id && peer.Value > 0));

    private static bool HasRejectedCertificate(ObservedServer member) =>
        member.Failure?.Contains("x509:", StringComparison.Ordinal) ?? false;

    private static Finding AllDown(Examination cluster) => Finding.Critical(
        Problem.CoordinatorsAreDown, "",
        $"No member responds: {string.Join("; ", cluster.Members.Select(static member => $"{member.Name} ({member.Failure})"))}.",
        "Check --endpoints and the TLS flags, and start the members. If all members from --init and --join have new addresses, list these "
        + "in their --peer-seeds, and in --endpoints. If they do not start, examine their data directories:") with
    {
        Commands = ["coordctl doctor DATA-DIR..."],
        Page = LostMajority,
    };

    private static Finding MajorityIsLost(ObservedServer[] down, int voters) => Finding.Critical(
        Problem.MajorityIsLost, "",
        $"{down.Length} of {voters} voters are down ({string.Join(", ", down.Select(static member => member.Name))}), so the cluster "
        + "accepts no writes.",
        "Start them, or repair their network: nothing is lost then. If their data are gone, stop the other members, and let the doctor "
        + "find the one to continue with:") with
    {
        Commands = ["coordctl doctor DATA-DIR..."],
        Page = LostMajority,
    };

    private static Finding RejectedCertificate(ObservedServer member) => Finding.Critical(
        Problem.CertificateIsRejected, member.Name, $"The certificate of {member.Name} is rejected: {member.Failure}.",
        "Check --cacert and the clock of this machine. If both are right, give the member a valid certificate in its files "
        + "--cert-file and --key-file. It needs no restart.") with
    {
        Page = "runbooks/new-authority.md",
    };

    private static Finding? Describe(ObservedServer server, Examination cluster, bool hasMajority) => server switch
    {
        _ when HasRejectedCertificate(server) => RejectedCertificate(server),
        { Member: null } => Finding.Warning(
            Problem.MemberIsDown, server.Name, $"{server.Name} does not respond: {server.Failure}.", "Start it, or correct --endpoints."),
        _ when IsConnected(server, cluster) => Finding.Warning(
            Problem.NotExamined, server.Name, $"{server.Name} runs, but does not respond to this machine: {server.Failure}.",
            "Wait if it is starting. Otherwise check its --advertise-client-urls, and the network to them."),
        { Member: { Name: "" } added } => Finding.Warning(
            Problem.MemberHasNotStarted, server.Name, $"The member at {string.Join(',', added.PeerURLs)} was added, but has not started.",
            "Start it with the settings that 'member add' has printed. If it is not needed, remove it:") with
        {
            Commands = [$"coordctl member remove {server.Id}"],
        },
        _ => !hasMajority ? null : cluster.HasBuiltInCa ? JoinedMemberIsDown(server) : MemberIsDown(server, server.Member),
    };

    private static Finding JoinedMemberIsDown(ObservedServer server) => Finding.Warning(
        Problem.MemberIsDown, server.Name, $"{server.Name} is down: {server.Failure}. The other members continue.",
        "Start it; its log says why it ended. If its machine has a new address, give that in --address, and keep its --data-dir. If its "
        + "data are lost or damaged, start it with an empty data directory, and give --join a new token:") with
    {
        Commands = ["coordctl token create"],
        Page = "operations/built-in-ca.md",
    };

    private static Finding MemberIsDown(ObservedServer server, Member member) => Finding.Warning(
        Problem.MemberIsDown, server.Name, $"{server.Name} is down: {server.Failure}. The other members continue.",
        $"Start it; its log says why it ended. If it has a new address, run 'coordctl member update {server.Id} --peer-urls=URL'. If its "
        + "data are lost or damaged, replace it with these commands. Then start it with an empty data directory, and the settings that "
        + "the second command prints:") with
    {
        Commands =
        [
            $"coordctl member remove {server.Id}",
            $"coordctl member add --peer-urls={ShellWords.Quote(string.Join(',', member.PeerURLs))}"
            + $"{(member.IsLearner ? " --learner" : "")} -- {ShellWords.Quote(member.Name)}",
        ],
        Page = "operations/members.md",
    };

    /// <summary>Both readings count, so that an election is not reported.</summary>
    private static IEnumerable<Finding> FindWithoutLeader(Examination cluster) =>
        from member in cluster.Responding
        where member.Before.Find("etcd_server_has_leader") == 0 && member.Now.Find("etcd_server_has_leader") == 0
        select ClusterRules.HasNoLeader(member.Name) with { Page = LostMajority };

    private static IEnumerable<Finding> FindDisconnected(Examination cluster) =>
        from member in cluster.Responding
        from peer in member.Now["etcd_network_active_peers"]
        where peer.Value == 0 && cluster.Responding.Any(other => other.Id == peer["Remote"])
            && member.Before["etcd_network_active_peers"].Any(before => before["Remote"] == peer["Remote"] && before.Value == 0)
        select Finding.Warning(
            Problem.CoordinatorMemberDisconnected, member.Name,
            $"{member.Name} cannot connect to {cluster.NameOf(peer["Remote"])}, although both run.",
            $"The log of {member.Name} has the reason. Check the network to the peer URLs, and the peer certificates.");

    private static IEnumerable<Finding> FindPartitionsWithoutLeader(Examination cluster)
    {
        var replicas = cluster.Responding
            .SelectMany(static member => member.Before["coordination_partition_has_leader"]
                .Concat(member.Now["coordination_partition_has_leader"]))
            .ToLookup(static replica => replica["partition"], static replica => replica.Value);

        // The list also has partitions whose replicas are all down.
        var unreachable = cluster.Partitions
            .Where(static partition => partition.Replicas.All(static replica => replica.Unreachable.Length > 0))
            .Select(static partition => $"{partition.Id}");

        // A witness has no data. It leads for more than a moment only if no other replica has the latest writes.
        var ledByWitness = cluster.Responding.Where(static member => member.Now.Find("coordination_is_witness") > 0)
            .SelectMany(static witness => FindLed(witness.Before).Intersect(FindLed(witness.Now))).ToHashSet();
        return
            from partition in replicas.Select(static replica => replica.Key).Union(unreachable).Union(ledByWitness)
            where ledByWitness.Contains(partition) || (partition != "0" && replicas[partition].Sum() == 0)
            select Finding.Critical(
                Problem.CoordinatorPartitionHasNoLeader, "",
                $"Partition {partition} has no leader{(ledByWitness.Contains(partition) ? " with data" : "")}, so its keys cannot be "
                + "changed.",
                "Start the members that have its replicas. If they are lost, this command explains the repair, and changes nothing:") with
            {
                Commands = [$"coordctl partitions repair {ShellWords.Quote(partition)}"],
                Page = "operations/partitions.md",
            };

        static IEnumerable<string> FindLed(ServerMetrics metrics) =>
            metrics["coordination_partition_is_leader"].Where(static one => one.Value > 0).Select(static one => one["partition"]);
    }

    private static IEnumerable<Finding> FindForced(Examination cluster) =>
        from member in cluster.Responding
        where member.Now.Find("coordination_force_new_cluster") > 0
        select DescribeForced(member, isAlone: cluster.Responding.Count() == 1) with { Page = LostMajority };

    /// <summary>Earlier releases have neither the flag nor its metric. With new members, another forced start would remove them.</summary>
    private static Finding DescribeForced(ObservedServer member, bool isAlone) =>
        isAlone && member.Now.Find("coordination_raise_revisions") == 0
            ? Finding.Warning(
                Problem.RevisionsCanRepeat, member.Name,
                $"{member.Name} was started with --force-new-cluster alone. It can repeat the revisions and fencing tokens of lost writes.",
                "Add --raise-revisions to its settings, and restart it. Then remove both flags, and restart it again.")
            : Finding.Warning(
                Problem.ForceNewClusterIsSet, member.Name,
                $"{member.Name} was started with --force-new-cluster. Another start with it would remove all other members again.",
                "Remove this flag and --raise-revisions from its settings, and restart it. Then add members, one at a time, until the "
                + "cluster has three or more.");

    private static IEnumerable<Finding> FindGaps(Examination cluster, int voters)
    {
        if (cluster.ListFailure is { } failure)
        {
            yield return Finding.Warning(
                Problem.NotExamined, "", $"The members cannot be listed ({failure}), so only those in --endpoints were examined.",
                "If the cluster has users, give one with --user. Otherwise name all members in --endpoints.");
        }

        foreach (var member in cluster.Responding.Where(static member => member.Now.Find(ClockChecks.Metric) is null))
        {
            yield return Finding.Warning(
                Problem.NotExamined, member.Name, $"{member.Name} runs etcd or an earlier release, so some checks were left out.",
                "Upgrade it, or examine its alarms, disk, clock and certificates by other means.");
        }

        // A cluster that never had another member is meant to have one.
        var isLastOne = voters == 1 && cluster.Responding.Any(static member => member.Now.Find("coordination_removed_members") > 0);
        if (isLastOne || voters == 2)
        {
            var (summary, advice) = isLastOne
                ? ("Only one voter is left, so the cluster stops if it fails.", "Add members, one at a time, until there are three.")
                : ("The cluster has two voters, so it accepts no writes if either of them fails.", "Add a third member, or a witness.");
            yield return Finding.Warning(Problem.NoMemberCanFail, "", summary, advice) with { Page = "operations/members.md" };
        }
    }
}
