using System.Globalization;
using Coordination.Replication.Space;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;

namespace Coordination.Replication.Capacity;

/// <summary>
/// The metadata rows with which a member extends its alarm NOSPACE to sessions. Without them, a member with more memory could accept more
/// than this one can load. Members check them before they propose, so apply does not depend on them.
/// </summary>
public static class ReserveMarks
{
    /// <summary>Returns whether an alarm of a partition also stops sessions.</summary>
    public static bool IsClosed(PartitionReplica replica)
    {
        ArgumentNullException.ThrowIfNull(replica);
        var metadata = replica.Metadata.Current;
        return replica.GetStatus().Alarms.Any(alarm => alarm.Kind == AlarmKind.NoSpace
            && (ManualAlarms.IsMarked(metadata, alarm.Member)
                || (metadata.Rows.ContainsKey(GetKey(alarm.Member)) && !replica.GetMembers().HasLeft(alarm.Member))));
    }

    /// <summary>Writes or removes the mark of this member if the ledger says so. The next call repeats a failed attempt.</summary>
    public static Task UpdateAsync(PartitionReplica replica, SpaceLedger ledger)
    {
        ArgumentNullException.ThrowIfNull(replica);
        var removal = new MetadataWrite(GetKey(replica.Id), MetadataCondition.None, null);
        var isMarked = replica.Metadata.Current.Rows.ContainsKey(removal.Key);
        return replica.HasLeader && (isMarked ? ledger.OpensReserve : ledger.ClosesReserve)
            ? replica.Metadata.TryWriteAsync([isMarked ? removal : removal with { Value = ReadOnlyMemory<byte>.Empty }])
            : Task.CompletedTask;
    }

    private static string GetKey(ulong member) => string.Create(CultureInfo.InvariantCulture, $"closed-reserves/{member:x16}");
}
