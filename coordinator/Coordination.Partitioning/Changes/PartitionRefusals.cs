using System.Globalization;
using System.Text;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Partitions;

namespace Coordination.Partitioning.Changes;

/// <summary>What requests about partitions are refused with. The texts are for people; etcd has none for this.</summary>
internal static class PartitionRefusals
{
    public static RefusedException EmptyPrefix() =>
        Refuse(RefusalKind.InvalidArgument, "a partition has a prefix; only the default one is of all other keys");

    public static RefusedException PrefixTooLong(int bytesMax) =>
        Refuse(RefusalKind.InvalidArgument, $"a prefix has at most {bytesMax} bytes");

    public static RefusedException TooFewMembers(uint wanted, int members) => Refuse(
        RefusalKind.InvalidArgument, $"{wanted} replicas were asked for, and the cluster has {members} member{(members == 1 ? "" : "s")}");

    public static RefusedException Exists(PartitionEntry entry) =>
        Refuse(RefusalKind.AlreadyExists, $"partition {entry.Id} has the prefix {NameOf(entry.Prefix)}");

    public static RefusedException Changing(PartitionEntry entry) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {entry.Id} with the prefix {NameOf(entry.Prefix)} is just being "
            + (entry.IsChanging ? "moved to other members"
                : entry.Stage == PartitionStage.Creating ? "created"
                : entry.KeepsKeys ? "joined" : "dropped"));

    public static RefusedException NotFound(uint partition) => Refuse(RefusalKind.NotFound, $"there is no partition {partition}");

    public static RefusedException IsDefault() =>
        Refuse(RefusalKind.FailedPrecondition, "partition 0 has all keys of no other partition, and stays");

    public static RefusedException IsAround(PartitionEntry entry, PartitionEntry inner) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {entry.Id} is around partition {inner.Id} with the prefix {NameOf(inner.Prefix)}, which has to be dropped or "
            + "joined first");

    public static RefusedException NotEmpty(uint partition, long keys) =>
        Refuse(RefusalKind.FailedPrecondition, $"partition {partition} is not empty: it has {keys} key{(keys == 1 ? "" : "s")}");

    public static RefusedException TooLargeToJoin(uint partition) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {partition} is too large to be joined: its keys and values take more than {PartitionJoin.BytesMax >> 20} MiB, with "
            + $"{RetireWithKeysCommand.KeyOverheadBytes} bytes for each key; delete keys, or keep the partition");

    public static RefusedException NoSpaceToJoin(uint parent) => Refuse(
        RefusalKind.FailedPrecondition, $"partition {parent} would get the keys, and has no space; make space, and disarm the alarm");

    public static RefusedException StillJoining(uint partition) => Refuse(
        RefusalKind.Unavailable, $"partition {partition} is being joined; that takes longer than a request may, and goes on by itself");

    public static RefusedException StillCreating(uint partition) => Refuse(
        RefusalKind.Unavailable, $"partition {partition} is being created; that takes longer than a request may, and goes on by itself");

    public static RefusedException StillDropping(uint partition) => Refuse(
        RefusalKind.Unavailable, $"partition {partition} is being dropped; that takes longer than a request may, and goes on by itself");

    public static RefusedException StillMoving(uint partition) => Refuse(
        RefusalKind.Unavailable,
        $"a replica of partition {partition} is being moved; that takes longer than a request may, and goes on by itself");

    public static RefusedException MoveReversed(uint partition, ulong member) => Refuse(
        RefusalKind.Unavailable,
        $"the move of partition {partition} was reversed, because member {NameOf(member)} was silent; repeat it when that member runs");

    public static RefusedException StillRepairing(uint partition) => Refuse(
        RefusalKind.Unavailable,
        $"partition {partition} replaces the lost one and gets its keys; that takes longer than a request may, and goes on by itself");

    public static RefusedException HasMajority(uint partition) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {partition} has a leader or a majority of its replicas, so nothing has to be lost; retry");

    public static RefusedException ParentOwnsPrefix(uint partition, uint parent) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {parent} has missed the creation of partition {partition}, so a join would lose keys; keep the partition");

    public static RefusedException SurroundingIsLost(uint partition, uint around) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {partition} is inside partition {around}, which does not respond; repair partition {around} first, or retry");

    public static RefusedException OnlyCutOff(uint partition, ulong member) => Refuse(
        RefusalKind.FailedPrecondition,
        $"partition {partition} may still serve: its replica on member {NameOf(member)} does not respond to this member, but the cluster "
        + "is connected to it; repair the network, or stop that member, and retry");

    public static RefusedException NoRoom(ulong member, string shortage) => shortage == ReplicaRoom.NotConnected
        ? Refuse(RefusalKind.Unavailable, $"member {NameOf(member)} {shortage}; try again, or check its link to the other members")
        : Refuse(RefusalKind.ResourceExhausted, $"member {NameOf(member)} {shortage}; change that, or choose another member");

    public static RefusedException NeedsNewCluster() => Refuse(
        RefusalKind.FailedPrecondition,
        "partition 0 is on every member; if they have lost their majority, use --force-new-cluster with --raise-revisions");

    public static RefusedException NoReplicaLeft(uint partition) => Refuse(
        RefusalKind.FailedPrecondition,
        $"no replica of partition {partition} responds; start a member that has one, or drop the partition with its keys");

    public static RefusedException CannotRepair(ulong member) => Refuse(
        RefusalKind.FailedPrecondition, $"member {NameOf(member)} runs a release that cannot repair partitions; upgrade it first");

    public static RefusedException IsEverywhere() =>
        Refuse(RefusalKind.FailedPrecondition, "partition 0 has a replica on every member, and none of them moves");

    public static RefusedException NoMember(ulong member) =>
        Refuse(RefusalKind.InvalidArgument, $"there is no member {NameOf(member)}");

    public static RefusedException NotResponding(ulong member) => Refuse(
        RefusalKind.FailedPrecondition, $"member {NameOf(member)} does not respond; start it, or choose another one");

    public static RefusedException HasNoReplica(PartitionEntry entry, ulong member) =>
        Refuse(RefusalKind.FailedPrecondition, $"member {NameOf(member)} has no replica of partition {entry.Id}");

    public static RefusedException HasReplica(PartitionEntry entry, ulong member) =>
        Refuse(RefusalKind.FailedPrecondition, $"member {NameOf(member)} has a replica of partition {entry.Id} already");

    public static RefusedException StillDeleting(PartitionEntry entry, ulong member) => Refuse(
        RefusalKind.FailedPrecondition,
        $"member {NameOf(member)} has not deleted the replica of partition {entry.Id} yet that it had before; is it running?");

    public static RefusedException DroppedMeanwhile(uint partition) =>
        Refuse(RefusalKind.Unavailable, $"partition {partition} was created, and dropped at once by somebody else");

    public static RefusedException Refuse(RefusalKind kind, string reason) => new(new Refusal(kind, $"coordination: {reason}"));

    /// <summary>A member's id as it is written everywhere.</summary>
    public static string NameOf(ulong member) => member.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>A prefix for people: in quotation marks if it is plain text, otherwise in hexadecimal digits.</summary>
    public static string NameOf(byte[] prefix) => Array.TrueForAll(prefix, static octet => octet is > 0x20 and < 0x7f and not (byte)'"')
        ? $"\"{Encoding.ASCII.GetString(prefix)}\""
        : $"0x{Convert.ToHexStringLower(prefix)}";
}
