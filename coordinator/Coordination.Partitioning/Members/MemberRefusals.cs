using Coordination.Partitioning.Requests;

namespace Coordination.Partitioning.Members;

/// <summary>The refusals of changes of the members.</summary>
internal static class MemberRefusals
{
    public static readonly Refusal MemberNotFound = new(RefusalKind.NotFound, "etcdserver: member not found");
    public static readonly Refusal PeerUrlExists = new(RefusalKind.FailedPrecondition, "etcdserver: Peer URLs already exists");

    /// <summary>etcd does not set a status code for this error, so clients see <c>Unknown</c>.</summary>
    public static readonly Refusal NotEnoughStarted =
        new(RefusalKind.Unknown, "etcdserver: re-configuration failed due to not enough started members");
    public static readonly Refusal TooManyLearners =
        new(RefusalKind.FailedPrecondition, "etcdserver: too many learner members in cluster");
    public static readonly Refusal Unhealthy = new(RefusalKind.Unavailable, "etcdserver: unhealthy cluster");

    /// <summary>Not one of etcd's: the removal of the last voter with data.</summary>
    public static readonly Refusal OnlyWitnessLeft = new(
        RefusalKind.FailedPrecondition, "coordination: no other voter has the data, because the witness has none; add a member first");

    /// <summary>Not one of etcd's: a voter too many for a cluster with a witness.</summary>
    public static readonly Refusal TooManyForWitness = new(
        RefusalKind.FailedPrecondition, "coordination: a cluster with a witness can have 4 other voters at most; remove the witness first");

    /// <summary>Not one of etcd's: users and roles during an upgrade from a release without them.</summary>
    public static Refusal AccessControlMissing(string member) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: member {member} runs a release without users and roles, or has never started; start it with this release first");

    /// <summary>Not one of etcd's: a change of members during an upgrade from a release that does not follow such changes.</summary>
    public static Refusal MemberChangesMissing(string member) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: member {member} runs a release that does not follow changes of the members; upgrade it first");

    /// <summary>Not one of etcd's: a witness during an upgrade from a release that cannot be in a group with one.</summary>
    public static Refusal WitnessesMissing(string member) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: member {member} runs a release without witnesses, or has never started; start it with this release first");

    /// <summary>Not one of etcd's: a fourth voter beside a witness during an upgrade from a release that allows only three.</summary>
    public static Refusal FourVotersMissing(string member) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: member {member} runs a release that allows only 3 voters beside a witness, or has never started; start it with "
        + "this release first");

    /// <summary>A member could not apply the commands which join a partition.</summary>
    public static Refusal PartitionJoinsMissing(string member) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: member {member} runs a release that cannot join partitions, or has never started; start it with this release");

    /// <summary>Not one of etcd's: a member that cannot become a witness.</summary>
    public static Refusal NoWitness(string reason) =>
        new(RefusalKind.FailedPrecondition, $"coordination: the member cannot be a witness: {reason}");

    /// <summary>Not one of etcd's, which has no partitions: the removal of a member without which a partition loses its majority.</summary>
    public static Refusal MemberNeeded(IEnumerable<uint> partitions) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: without this member, partitions {string.Join(", ", partitions)} lose their majority; start it, and wait until it "
        + "is connected, so that it can give its replicas away. If it is lost, see 'coordctl partitions repair'");

    /// <summary>Not one of etcd's, which has no partitions: a removal from partitions that have lost their majority.</summary>
    public static Refusal MajorityLost(IEnumerable<uint> partitions) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: too few replicas of partitions {string.Join(", ", partitions)} respond to move one away from this member; start "
        + "the members that have them, or repair the partitions with 'coordctl partitions repair'");

    /// <summary>Returns <see cref="Unhealthy"/> with the members that the change cannot count on.</summary>
    public static Refusal Without(IEnumerable<ClusterMember> missing) => Unhealthy with
    {
        Cause = string.Join(", ", missing.Select(static one => one.HasStarted ? one.Name : $"{one.Id:x}")) is { Length: > 0 } names
            ? $"the new majority needs members that are down, slow, full or only just connected: {names}"
            : "no voter with data would remain",
    };
}
