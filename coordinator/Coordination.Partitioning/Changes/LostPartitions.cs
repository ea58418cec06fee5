using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Replication.Hosting;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Repairs or drops partitions that have lost their majority, for clients that accept the loss: writes the wanted state to the map and
/// waits until it is reached. Thread-safe.
/// </summary>
internal sealed class LostPartitions(
    PartitionMapEditor editor, PartitionMaps maps, PartitionStores stores, ClusterMembers members, IReplicaRequests replicas,
    RevisionRaise raise, PartitionHost host, EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>A partition with a state of this size can always be repaired.</summary>
    private const long RepairBytesMin = 8 << 20;

    private const int AttemptsMax = 3;

    private readonly MapWait _wait = new(maps, options, time);

    /// <summary>Replaces a partition by a new one with the keys of a remaining replica; completes when that serves.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="source">The member whose replica is used; 0 for the one with the most recent entries.</param>
    /// <exception cref="RefusedException">It is refused, or takes longer than a request may.</exception>
    public async Task<PartitionEntry> RepairAsync(uint partition, ulong source)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var map = await editor.ReadAsync().ConfigureAwait(false);
            var lost = CheckRepairable(partition, map);
            await CheckSurroundingAsync(lost, map).ConfigureAwait(false);
            var remaining = await FindRemainingAsync(lost).ConfigureAwait(false);

            // The keys of a creation are still in the surrounding partition, so it only begins again.
            var repair = lost.Stage == PartitionStage.Creating
                ? null
                : new LostPartition(partition, await ChooseAsync(lost, remaining, source).ConfigureAwait(false));
            var next = new PartitionEntry
            {
                Id = map.NextId,
                Prefix = lost.Prefix,
                Stage = PartitionStage.Creating,
                Repair = repair,

                // It depends on no lost member now. The director adds the other replicas.
                Replicas = repair is null ? PlaceAgain(lost, map) : [repair.Member],
                ReplicaCount = lost.ReplicaCount ?? map.Hosts.FindTwoZoneCount() ?? ReplicaPlan.UsualCount,
            };
            if (await editor.TryReplaceAsync(map, partition, next).ConfigureAwait(false))
            {
                var later = await _wait.UntilAsync(
                    map => map.Find(next.Id) is not { Stage: PartitionStage.Creating }, began, PartitionRefusals.StillRepairing(next.Id))
                    .ConfigureAwait(false);
                return later.Find(next.Id) ?? throw PartitionRefusals.DroppedMeanwhile(next.Id);
            }
        }
    }

    /// <summary>Drops a partition with its keys; completes when the partition around it has its prefix again.</summary>
    /// <exception cref="RefusedException">It is refused, or takes longer than a request may.</exception>
    public async Task DropAsync(uint partition)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var map = await editor.ReadAsync().ConfigureAwait(false);

            // A repair that cannot end, because its member was lost as well, is given up like this, too.
            var lost = map.Find(partition) is { Repair: not null } repairing
                ? repairing
                : PartitionChanges.CheckDroppable(partition, map, isLost: true, canHaveInner: members.CanEndLostChanges());
            if (lost.Stage != PartitionStage.Retired)
            {
                await CheckSurroundingAsync(lost, map).ConfigureAwait(false);
                var remaining = await FindRemainingAsync(lost).ConfigureAwait(false);
                var revision = Math.Max(stores.DefaultRevision, await FindRevisionAsync(remaining).ConfigureAwait(false));
                var retired = lost with
                {
                    Stage = PartitionStage.Retired,
                    Revision = raise.ChooseFloor(revision),
                    Leaving = null,
                };
                if (!await editor.TryReplaceAsync(map, retired).ConfigureAwait(false))
                {
                    continue;
                }
            }

            await _wait.UntilAsync(map => map.Find(partition) is null, began, PartitionRefusals.StillDropping(partition))
                .ConfigureAwait(false);
            return;
        }
    }

    private PartitionEntry CheckRepairable(uint partition, PartitionMap map)
    {
        var entry = map.Find(partition) ?? throw PartitionRefusals.NotFound(partition);
        if (entry.Id == 0)
        {
            throw PartitionRefusals.NeedsNewCluster();
        }

        if (entry.Stage is not (PartitionStage.Serving or PartitionStage.Dropping)
            && !(entry is { Stage: PartitionStage.Creating, Repair: null } && members.CanEndLostChanges()))
        {
            throw PartitionRefusals.Changing(entry);
        }

        // Keys that are on their way to a partition inside or from the one around would be lost.
        return map.All.FirstOrDefault(other => other.Stage != PartitionStage.Serving && other.Id != partition
            && (other.Prefix.AsSpan().StartsWith(entry.Prefix) || entry.Prefix.AsSpan().StartsWith(other.Prefix))) is { } changing
            ? throw PartitionRefusals.Changing(changing)
            : entry;
    }

    /// <summary>Prefers the remaining members of a lost creation, which were checked for room.</summary>
    private IReadOnlyList<ulong> PlaceAgain(PartitionEntry lost, PartitionMap map)
    {
        var connected = map.Hosts.All.Where(stores.IsConnected).ToHashSet();
        return lost.Replicas.Where(connected.Contains).ToList() is [_, ..] remaining
            ? remaining
            : Placement.Choose(map.All, map.Hosts.All, 1, connected, map.Hosts.Zones);
    }

    /// <summary>Inside a partition without a majority, a repair or a drop would never end, and would block its repair.</summary>
    private async Task CheckSurroundingAsync(PartitionEntry entry, PartitionMap map)
    {
        if (map.ParentOf(entry.Prefix) is { Id: not 0 } around && !await CanReadAsync(around).ConfigureAwait(false))
        {
            throw PartitionRefusals.SurroundingIsLost(entry.Id, around.Id);
        }
    }

    /// <summary>Returns the reports of the remaining replicas, if the partition is lost.</summary>
    private async Task<GroupReports> FindRemainingAsync(PartitionEntry entry)
    {
        ulong[] holders = [.. entry.Voters.Union(entry.Leaving ?? [])];

        // The connection of a member that has just frozen lasts some seconds.
        for (var attempt = 1; ; attempt++)
        {
            var connected = holders.Where(stores.IsConnected).ToHashSet();
            var reports = await (entry.Repair is null
                ? ReadWithoutMajorityAsync(entry)
                : GroupReports.ReadAsync(replicas, entry, static _ => true)).ConfigureAwait(false);
            ulong[] silent = [.. holders.Except(reports.ByMember.Keys)];
            var areGone = await Task.WhenAll(silent.Select(member => IsGoneAsync(entry, member, connected.Contains(member))))
                .ConfigureAwait(false);
            if (Array.IndexOf(areGone, false) is var doubtful && doubtful < 0)
            {
                return reports;
            }

            if (attempt == AttemptsMax)
            {
                throw PartitionRefusals.OnlyCutOff(entry.Id, silent[doubtful]);
            }
        }
    }

    /// <summary>
    /// Returns the reports, unless the partition has a majority. A late report does not prove its loss: the partition must also fail a
    /// read, and the silent replicas must miss a second report after it.
    /// </summary>
    private async Task<GroupReports> ReadWithoutMajorityAsync(PartitionEntry entry)
    {
        var reading = CanReadAsync(entry);
        var first = await GroupReports.ReadAsync(replicas, entry, static _ => true).ConfigureAwait(false);
        if (first.HasMajority() || await reading.ConfigureAwait(false))
        {
            throw PartitionRefusals.HasMajority(entry.Id);
        }

        var second = await GroupReports.ReadAsync(replicas, entry, static _ => true).ConfigureAwait(false);
        var both = second with { ByMember = second.ByMember.UnionBy(first.ByMember, static one => one.Key).ToDictionary() };
        return both.HasMajority() ? throw PartitionRefusals.HasMajority(entry.Id) : both;
    }

    /// <summary>
    /// Returns whether a silent replica cannot be serving the clients of other members. Silence alone can be a slow or a cut link. Either
    /// its member says that it has no replica, or no member was connected to it throughout the examination.
    /// </summary>
    private async Task<bool> IsGoneAsync(PartitionEntry entry, ulong member, bool wasConnected)
    {
        if (!wasConnected)
        {
            // Health reports can be late, so a missing report proves nothing. Only members of earlier releases cannot be asked.
            var others = members.All.Select(static other => other.Id)
                .Where(other => other != host.MemberId && stores.IsConnected(other) && members.ReportsConnections(other));
            var answers = await Task.WhenAll(others.Select(other => stores.IsConnectedAsync(other, member))).ConfigureAwait(false);
            return Array.TrueForAll(answers, static isConnected => isConnected == false)
                && !stores.IsConnected(member) && !host.Default.Planner.Observe().IsHeardByAnyone(member);
        }

        try
        {
            await stores.FindLogEndAsync(entry.Id, member).ConfigureAwait(false);
            return false;
        }
        catch (RefusedException refusal)
        {
            return refusal.Refusal == Refusals.NoReplica || refusal.Refusal == Refusals.Stopped;
        }
    }

    /// <summary>
    /// Returns whether a leader still reaches a majority, even if this member does not. The leader of a group that slept has to find out.
    /// </summary>
    private async Task<bool> CanReadAsync(PartitionEntry entry)
    {
        try
        {
            await stores.For(entry).ReadProgressAsync().AsTask().WaitAsync(2 * options.ElectionTimeout, time).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (exception is RefusedException or TimeoutException)
        {
            return false;
        }
    }

    private async Task<ulong> ChooseAsync(PartitionEntry lost, GroupReports remaining, ulong wanted)
    {
        ulong[] sources = [.. remaining.FullVoters.Where(member => wanted == 0 || member == wanted).Order()];
        if (sources.Length == 0)
        {
            throw wanted == 0 ? PartitionRefusals.NoReplicaLeft(lost.Id) : PartitionRefusals.HasNoReplica(lost, wanted);
        }

        if (Array.Find(sources, member => !members.CanRepairPartitions(member)) is var earlier and not 0)
        {
            throw PartitionRefusals.CannotRepair(earlier);
        }

        var ends = await Task.WhenAll(sources.Select(async member =>
            (Member: member, End: await stores.FindLogEndAsync(lost.Id, member).ConfigureAwait(false)))).ConfigureAwait(false);
        var (chosen, end) = ends.MaxBy(static each => (each.End.Term, each.End.Index));
        if (end.Index == 0)
        {
            throw PartitionRefusals.NoReplicaLeft(lost.Id);
        }

        // The old state and the new one are loaded together. The limit for states leaves room for a part of the second one.
        var report = remaining.ByMember[chosen];
        return report.MemoryBytes > RepairBytesMin && report.FreeMemoryBytes is { } free && report.MemoryBytes / 2 > free
            ? throw PartitionRefusals.NoRoom(
                chosen, $"has {free >> 20} MiB of memory left for keys, and a repair needs {(report.MemoryBytes >> 21) + 1} MiB")
            : chosen;
    }

    /// <summary>Returns the last revision that a remaining replica knows; 0 without one.</summary>
    private async Task<long> FindRevisionAsync(GroupReports remaining)
    {
        // The reports of earlier releases have no revision.
        var reported = remaining.ByMember.Values.Select(static report => report.Revision).DefaultIfEmpty().Max();
        var known = remaining.Entry with { Replicas = [.. remaining.FullVoters] };
        return reported > 0 || known.Replicas.Count == 0
            ? reported
            : (await stores.For(known).ReadAlarmsAsync().ConfigureAwait(false)).Header.Revision;
    }
}
