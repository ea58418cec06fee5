namespace Coordination.Server.Configuration;

/// <summary>Declares the settings of the cluster.</summary>
internal static class ClusteringSettings
{
    private static readonly SettingSection Section = new(SettingGroup.Clustering);

    public static readonly Setting<IReadOnlyDictionary<string, IReadOnlyList<Uri>>> InitialCluster = SettingSection.Common.Part(
        "initial-cluster", UrlForms.Members, new Dictionary<string, IReadOnlyList<Uri>>(),
        "The initial members of a new cluster.", defaultText: "${name}=${initial-advertise-peer-urls}");

    public static readonly Setting<IReadOnlyList<Uri>> AdvertisePeerUrls = SettingSection.Common.Option(
        "initial-advertise-peer-urls", UrlForms.Advertised, static node => node.InitialAdvertisePeerUrls,
        static (node, value) => node with { InitialAdvertisePeerUrls = value },
        "URLs of this member for other members.");

    public static readonly Setting<int> LearnersMax = Section.Option(
        "max-learners", SettingForms.Int32(1, int.MaxValue), static node => node.LearnersMax,
        static (node, value) => node with { LearnersMax = value },
        "Maximum number of members without a vote.");

    public static readonly Setting<OrleansGateway> Gateway = Section.Option(
        "orleans-gateway",
        SettingForms.Choice(("loopback", OrleansGateway.Loopback), ("all", OrleansGateway.All), ("off", OrleansGateway.Off)),
        static node => node.OrleansGateway, static (node, value) => node with { OrleansGateway = value },
        "Orleans clients that can connect to the client URLs: those from a loopback address (loopback), all, or none (off).");

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        AdvertisePeerUrls,
        InitialCluster,
        SettingSection.Common.Option(
            "initial-cluster-state",
            SettingForms.Choice(("new", InitialClusterState.New), ("existing", InitialClusterState.Existing)),
            static node => node.InitialClusterState, static (node, value) => node with { InitialClusterState = value },
            "Whether a node without data creates a cluster (new) or joins one (existing)."),
        Section.Option(
            "initial-cluster-token", SettingForms.Text, static node => node.InitialClusterToken,
            static (node, value) => node with { InitialClusterToken = value },
            "Distinguishes clusters with the same members."),
        Section.Option(
            "witness", SettingForms.OptionalText, static node => node.Witness, static (node, value) => node with { Witness = value },
            "Name of the member that votes and stores the log, but has no data; the same on all members of a new cluster."),
        Section.Option(
            "zone", SettingForms.OptionalText, static node => node.Zone, static (node, value) => node with { Zone = value },
            "Zone of this member: a site or other group of machines that can fail together."),
        Section.Option(
            "leader-zone", SettingForms.OptionalText, static node => node.LeaderZone,
            static (node, value) => node with { LeaderZone = value },
            "Zone to which the leadership of all partitions moves while it has a running member; the same on all members."),
        Section.Option(
            "pre-vote", SettingForms.Boolean, static node => node.PreVote, static (node, value) => node with { PreVote = value },
            "Whether elections start with a pre-vote."),
        Section.Option(
            "strict-reconfig-check", SettingForms.Boolean, static node => node.StrictMemberChecks,
            static (node, value) => node with { StrictMemberChecks = value },
            "Whether members can only be added and removed while enough others have started and are connected."),
        Section.Option(
            "force-new-cluster", SettingForms.Boolean, static node => node.ForceNewCluster,
            static (node, value) => node with { ForceNewCluster = value },
            "Continue with the data of this member as a cluster of one member, after a majority was lost for good. For one start only."),
        Section.Option(
            "raise-revisions", SettingForms.Boolean, static node => node.RaiseRevisions,
            static (node, value) => node with { RaiseRevisions = value },
            "With --force-new-cluster: continue above all revisions that lost writes can have had, so that fencing tokens grow."),
        LearnersMax,
        Section.Option(
            "max-voters", SettingForms.ZeroOr(3, int.MaxValue), static node => node.VotersMax,
            static (node, value) => node with { VotersMax = (int)value },
            "Maximum number of members that vote in partition 0; 0 for five if there are other partitions, and otherwise all. The same on "
                + "all members."),
        Section.Option(
            "replace-replicas-after", SettingForms.DurationOrNever, static node => node.ReplaceReplicasAfter,
            static (node, value) => node with { ReplaceReplicasAfter = value },
            "Time after which the replicas of an unreachable member are moved to other members, except those of partition 0; 0s for "
                + "never."),
        Section.Option(
            "replace-members-after", SettingForms.DurationOrNever, static node => node.ReplaceMembersAfter,
            static (node, value) => node with { ReplaceMembersAfter = value },
            "Time after which an unreachable member is removed, and a learner gets its vote; 0s for never."),
        Section.Option(
            "orleans-silo", SettingForms.Boolean, static node => node.RunsSilo, static (node, value) => node with { RunsSilo = value },
            "Whether this member runs an Orleans silo, whose grains host its replicas. Native AOT binaries and witnesses have none."),
        Gateway,
    ];
}
