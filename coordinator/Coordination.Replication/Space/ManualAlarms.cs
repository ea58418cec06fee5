using System.Globalization;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Metadata;

namespace Coordination.Replication.Space;

/// <summary>
/// The metadata rows that mark NOSPACE alarms as activated by a client. Members never disarm these alarms automatically.
/// The mark is separate from the alarm, so that earlier releases can still read the log and the store.
/// </summary>
public static class ManualAlarms
{
    private const string Prefix = "manual-alarms/";

    /// <summary>Returns whether a member's alarm is marked.</summary>
    public static bool IsMarked(MetadataSnapshot metadata, ulong member)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        return metadata.Rows.ContainsKey(GetKey(member));
    }

    /// <summary>Returns the write that marks a member's alarm. Commit it before the alarm.</summary>
    public static MetadataWrite Mark(ulong member) => new(GetKey(member), MetadataCondition.None, ReadOnlyMemory<byte>.Empty);

    /// <summary>Removes a member's mark. Returns null if the member has no mark.</summary>
    public static async Task<ProposalOutcome?> UnmarkAsync(PartitionReplica replica, ulong member)
    {
        ArgumentNullException.ThrowIfNull(replica);
        var key = GetKey(member);
        if (!replica.Metadata.Current.Rows.TryGetValue(key, out var mark))
        {
            return null;
        }

        var removal = new MetadataWrite(key, MetadataCondition.AtVersion(mark.Version), null);
        return await replica.ProposeAsync(new MetadataWriteCommand([removal])).ConfigureAwait(false);
    }

    private static string GetKey(ulong member) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{member:x16}");
}
