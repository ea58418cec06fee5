using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Replication.Hosting;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Removes all other members from the cluster's metadata after this one has become the only member of its groups
/// (<c>--force-new-cluster</c>). Every step can be repeated.
/// </summary>
internal sealed partial class ClusterTakeover(PartitionHost host, ClusterMembers members, ILogger<ClusterTakeover> logger)
{
    /// <summary>Leaves room for the rows of the members in a command.</summary>
    private const int RowsMax = MetadataWriteCommand.WritesMax / 2;

    /// <summary>The maximum number of rows of a member.</summary>
    private const int MemberRowsMax = 10;

    /// <summary>Runs until the metadata are written.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var metadata = host.Default.Metadata;
        MetadataRead read;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            host.Default.Campaign();
            read = await metadata.ReadAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        while (!read.IsConfirmed);

        var known = read.Snapshot;
        var current = members.Read(known);
        var self = current.FirstOrDefault(member => member.Id == host.MemberId) ?? throw new MemberRemovedException();
        ClusterMember[] others = [.. current.Where(member => member.Id != host.MemberId)];
        LogForced(self.Id, members.ClusterId);
        foreach (var other in others)
        {
            LogRemoved(other.Id, other.Name, string.Join(',', other.PeerUrls));
        }

        PartitionEntry[] entries = [.. PartitionMapRows.Decode(known)];
        foreach (var created in entries.Where(static entry => entry is { Stage: PartitionStage.Creating, Repair: null }))
        {
            await CreateAgainAsync(created, entries, cancellationToken).ConfigureAwait(false);
        }

        foreach (var rows in entries.Select(WritePartition).Chunk(RowsMax))
        {
            await WriteAsync(metadata, rows, cancellationToken).ConfigureAwait(false);
        }

        foreach (var some in others.Chunk(RowsMax / MemberRowsMax))
        {
            await WriteAsync(metadata, [.. some.SelectMany(static member => MemberRows.Remove(member.Id))], cancellationToken)
                .ConfigureAwait(false);
        }

        await WriteAsync(
            metadata,
            [
                MemberRows.Serialize(known), MemberRows.Write(known, self with { IsLearner = false }),
                MemberRows.WriteDraining(self.Id, isDraining: false), MemberRows.WriteNonVoting(self.Id, isNonVoting: false),
            ],
            cancellationToken)
            .ConfigureAwait(false);
    }

    private static async Task WriteAsync(ClusterMetadata metadata, IReadOnlyList<MetadataWrite> rows, CancellationToken cancellationToken)
    {
        MetadataWriteOutcome outcome;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            outcome = await metadata.TryWriteAsync(rows).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        while (outcome.End is not (MetadataWriteEnd.Written or MetadataWriteEnd.ConditionFailed));
    }

    /// <summary>
    /// Returns the row of a partition with this member alone. The keys of a partition without a replica here are lost. It retires, so that
    /// the partition around it takes its prefix back, and clients can write these keys again.
    /// </summary>
    private MetadataWrite WritePartition(PartitionEntry entry)
    {
        var isLost = entry.Stage != PartitionStage.Retired && host.Find(entry.Id) is null;
        if (isLost)
        {
            var holders = entry.Replicas.Union(entry.Leaving ?? []).Where(member => member != host.MemberId);
            LogLost(entry.Id, System.Text.Encoding.UTF8.GetString(entry.Prefix), string.Join(", ", holders.Select(NameOf)));
        }

        var changed = entry with
        {
            Replicas = [host.MemberId],
            Witness = null,
            Leaving = null,
            Left = null,
            HasChanged = true,
            Stage = isLost ? PartitionStage.Retired : entry.Stage,
            Revision = isLost ? host.Default.View.Revision : entry.Revision,
        };
        return new MetadataWrite(PartitionMapRows.KeyOf(entry.Id), MetadataCondition.None, PartitionMapRows.Encode(changed));
    }

    /// <summary>
    /// Lets a creation begin again here if the parent still has its keys. The replica must exist now, so that its revisions are raised.
    /// </summary>
    private async Task CreateAgainAsync(PartitionEntry created, PartitionEntry[] all, CancellationToken cancellationToken)
    {
        var around = all.Where(other => other.IsRouted && created.Prefix.AsSpan().StartsWith(other.Prefix))
            .MaxBy(static other => other.Prefix.Length);
        if (host.Find(created.Id) is not null || host.Find(around?.Id ?? 0) is not { } parent)
        {
            return;
        }

        await RevisionRaise.LeadAsync(parent, cancellationToken).ConfigureAwait(false);
        if (parent.View.Ownership is var ownership && (ownership.FindCopy(created.Prefix) is not null || ownership.Owns(created.Prefix)))
        {
            await host.CreateAsync([new NewReplica(created.Id, [host.MemberId], [])]).ConfigureAwait(false);
        }
    }

    private string NameOf(ulong member) => members.Find(member)?.Name is { Length: > 0 } name ? name : $"{member:x}";

    [LoggerMessage(
        3051, LogLevel.Warning,
        "forcing restart member {Member:x} as the only member of cluster {Cluster:x}, with its own data; start it without "
        + "--force-new-cluster and --raise-revisions the next time, and add new members")]
    private partial void LogForced(ulong member, ulong cluster);

    [LoggerMessage(
        3052, LogLevel.Warning, "removed member {Member:x} ('{Name}', {PeerUrls}) from the cluster; it cannot return with its data")]
    private partial void LogRemoved(ulong member, string name, string peerUrls);

    [LoggerMessage(
        3053, LogLevel.Error,
        "the keys of partition {Partition} (prefix '{Prefix}') are lost: only {Members} had them. To keep them, stop this member, and use "
        + "--force-new-cluster on one of those instead")]
    private partial void LogLost(uint partition, string prefix, string members);
}
