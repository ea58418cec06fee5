using Coordination.Partitioning.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Creates, changes, joins and drops partitions for clients: writes the wanted state to the map and waits until it is reached. The members
/// that lead the partitions do the steps in between (<see cref="PartitionMover"/>), even if the client has disconnected. Thread-safe.
/// </summary>
internal sealed class PartitionChanges(
    PartitionMapEditor editor, PartitionMaps maps, PartitionStores stores, RespondingMembers members, AccessControl access,
    ClusterMembers releases, PartitionHost host, ReplicaRoom room, EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>How many bytes a prefix may have.</summary>
    public const int PrefixBytesMax = 1024;

    private readonly MapWait _wait = new(maps, options, time);
    private readonly MoveMemory _memory = new(host, stores, access);
    private readonly MoveDisks _disks = new(stores);

    /// <summary>Creates a partition; completes when it serves.</summary>
    /// <param name="prefix">What its keys begin with.</param>
    /// <param name="replicaCount">How many replicas it has; 0 for as many as is usual.</param>
    /// <param name="isAutomatic">Whether a tool may join it again.</param>
    /// <exception cref="RefusedException">It is refused, or takes longer than a request may.</exception>
    public async Task<PartitionEntry> CreateAsync(byte[] prefix, uint replicaCount, bool isAutomatic)
    {
        var began = time.GetTimestamp();
        Check(prefix);
        await _memory.CheckCreationAsync(prefix, maps.Current).ConfigureAwait(false);
        var responding = (await members.FindAsync().ConfigureAwait(false)).Where(host.Default.CanStore).ToHashSet();
        var current = await editor.ReadAsync().ConfigureAwait(false);
        var (owner, receivers) = (current.OwnerOf(prefix), Place(prefix, replicaCount, current, responding).Replicas);

        // Inside a partition without a majority, the creation would never end, and would block the repair.
        if (owner.Id != 0)
        {
            await stores.For(owner).ReadProgressAsync().ConfigureAwait(false);
        }

        await _disks.CheckAsync(prefix, owner, receivers, isJoin: false).ConfigureAwait(false);
        var added = await editor.AddAsync(map => Place(prefix, replicaCount, map, responding) with { IsAutomatic = isAutomatic })
            .ConfigureAwait(false);
        var map = await _wait.UntilAsync(
            map => map.Find(added.Id) is not { Stage: PartitionStage.Creating }, began, PartitionRefusals.StillCreating(added.Id))
            .ConfigureAwait(false);
        return map.Find(added.Id) ?? throw PartitionRefusals.DroppedMeanwhile(added.Id);
    }

    /// <summary>Drops a partition that is empty; completes when the partition around it has its prefix again.</summary>
    /// <exception cref="RefusedException">It is refused, or takes longer than a request may.</exception>
    public async Task DropAsync(uint partition)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var map = await editor.ReadAsync().ConfigureAwait(false);
            var entry = CheckDroppable(partition, map);
            if (entry.KeepsKeys)
            {
                throw PartitionRefusals.Changing(entry);
            }

            if (entry.Stage == PartitionStage.Serving)
            {
                await CheckEmptyAsync(entry).ConfigureAwait(false);

                // Into a partition without a majority, the drop would never end, and would block the repair.
                await stores.For(map.ParentOf(entry.Prefix)).ReadProgressAsync().ConfigureAwait(false);
                if (!await editor.TryReplaceAsync(map, entry with { Stage = PartitionStage.Dropping }).ConfigureAwait(false))
                {
                    continue;
                }
            }

            var later = await _wait.UntilAsync(
                map => IsSettled(partition, map), began, PartitionRefusals.StillDropping(partition)).ConfigureAwait(false);
            if (later.Find(partition) is not { } kept)
            {
                return;
            }

            // It has got a key before it ended. If that is gone as well by now, all may begin again.
            await CheckEmptyAsync(kept).ConfigureAwait(false);
        }
    }

    /// <summary>Moves the keys of a partition to the one around it, and drops it. Returns the number of the one around it.</summary>
    /// <exception cref="RefusedException">It is refused, or takes longer than a request may.</exception>
    public async Task<uint> JoinAsync(uint partition)
    {
        var began = time.GetTimestamp();
        await releases.WaitForStartsAsync().ConfigureAwait(false);
        while (true)
        {
            var map = await editor.ReadAsync().ConfigureAwait(false);
            var entry = CheckDroppable(partition, map);
            var parent = map.ParentOf(entry.Prefix);
            if (!entry.KeepsKeys)
            {
                await CheckJoinableAsync(entry, parent).ConfigureAwait(false);
                await _memory.CheckJoinAsync(entry, map).ConfigureAwait(false);
                await _disks.CheckAsync(entry.Prefix, entry, parent.Replicas, isJoin: true).ConfigureAwait(false);
                var joining = entry with { Stage = PartitionStage.Dropping, KeepsKeys = true };
                if (!await editor.TryReplaceAsync(map, joining).ConfigureAwait(false))
                {
                    continue;
                }
            }

            var later = await _wait.UntilAsync(map => IsSettled(partition, map), began, PartitionRefusals.StillJoining(partition))
                .ConfigureAwait(false);
            return later.Find(partition) is null ? parent.Id : throw PartitionRefusals.TooLargeToJoin(partition);
        }
    }

    /// <summary>Moves a replica from one member to another, and completes when the group has changed.</summary>
    /// <exception cref="RefusedException">The move was rejected, or took longer than the request timeout.</exception>
    public async Task<PartitionEntry> MoveReplicaAsync(uint partition, ulong from, ulong to)
    {
        var began = time.GetTimestamp();
        var responding = await members.FindAsync().ConfigureAwait(false);
        while (true)
        {
            var map = await editor.ReadAsync().ConfigureAwait(false);
            var entry = CheckMovable(partition, from, to, map);
            if (!responding.Contains(to))
            {
                // The group could not change again before the member returns.
                throw PartitionRefusals.NotResponding(to);
            }

            if (await room.FindShortageAsync(map, entry, to).ConfigureAwait(false) is { } shortage)
            {
                throw PartitionRefusals.NoRoom(to, shortage);
            }

            if (await editor.TryReplaceAsync(map, entry.WithReplica(from, to)).ConfigureAwait(false))
            {
                break;
            }
        }

        var later = await _wait.UntilAsync(
            map => map.Find(partition) is not { IsChanging: true }, began, PartitionRefusals.StillMoving(partition)).ConfigureAwait(false);
        var moved = later.Find(partition) ?? throw PartitionRefusals.NotFound(partition);

        // The director reverses a move to a member that it has not heard for long, also if that member has just returned.
        return moved.Replicas.Contains(to) ? moved : throw PartitionRefusals.MoveReversed(partition, to);
    }

    /// <summary>Returns the entry of a new partition.</summary>
    private static PartitionEntry Place(byte[] prefix, uint replicaCount, PartitionMap map, IReadOnlySet<ulong> responding)
    {
        CheckRoomFor(prefix, map);
        var hosts = map.Hosts.All;
        if (replicaCount > hosts.Count)
        {
            throw PartitionRefusals.TooFewMembers(replicaCount, hosts.Count);
        }

        var replicas = replicaCount == 0
            ? map.Hosts.FindTwoZoneCount() ?? Math.Min(ReplicaPlan.UsualCount, hosts.Count)
            : (int)replicaCount;
        return new PartitionEntry
        {
            Id = map.NextId,
            Prefix = prefix,
            Replicas = Placement.Choose(map.All, hosts, replicas, responding, map.Hosts.Zones),
            ReplicaCount = replicaCount == 0 ? null : (int)replicaCount,
            Witness = ReplicaPlan.NeedsWitness(replicas) ? map.Hosts.Witness : null,
            Stage = PartitionStage.Creating,
        };
    }

    private static PartitionEntry CheckMovable(uint partition, ulong from, ulong to, PartitionMap map)
    {
        var entry = map.Find(partition) ?? throw PartitionRefusals.NotFound(partition);
        if (entry.Id == 0)
        {
            throw PartitionRefusals.IsEverywhere();
        }

        if (!map.Hosts.All.Contains(to))
        {
            throw PartitionRefusals.NoMember(to);
        }

        if (entry.Stage != PartitionStage.Serving || entry.IsChanging)
        {
            throw PartitionRefusals.Changing(entry);
        }

        if (!entry.Replicas.Contains(from))
        {
            throw PartitionRefusals.HasNoReplica(entry, from);
        }

        if (entry.Replicas.Contains(to))
        {
            throw PartitionRefusals.HasReplica(entry, to);
        }

        return entry.HasLeft(to) ? throw PartitionRefusals.StillDeleting(entry, to) : entry;
    }

    private static void Check(byte[] prefix)
    {
        if (prefix.Length == 0)
        {
            throw PartitionRefusals.EmptyPrefix();
        }

        if (prefix.Length > PrefixBytesMax)
        {
            throw PartitionRefusals.PrefixTooLong(PrefixBytesMax);
        }
    }

    /// <summary>
    /// Rejects changes around and inside of a partition that is being created or dropped. So it is always clear which partition gives keys
    /// to which.
    /// </summary>
    private static void CheckRoomFor(byte[] prefix, PartitionMap map)
    {
        foreach (var other in map.All)
        {
            if (other.Prefix.AsSpan().SequenceEqual(prefix))
            {
                throw other.Stage is PartitionStage.Dropping or PartitionStage.Joining or PartitionStage.Retired
                    ? PartitionRefusals.Changing(other)
                    : PartitionRefusals.Exists(other);
            }

            if (other.Stage != PartitionStage.Serving && (IsAround(other.Prefix, prefix) || IsAround(prefix, other.Prefix)))
            {
                throw PartitionRefusals.Changing(other);
            }
        }
    }

    /// <summary>Checks what does not depend on the keys of a partition. A lost one never ends the move of a replica.</summary>
    /// <exception cref="RefusedException">The partition cannot be dropped now.</exception>
    internal static PartitionEntry CheckDroppable(uint partition, PartitionMap map, bool isLost = false, bool canHaveInner = false)
    {
        var entry = map.Find(partition) ?? throw PartitionRefusals.NotFound(partition);
        if (entry.Id == 0)
        {
            throw PartitionRefusals.IsDefault();
        }

        if (entry.Stage == PartitionStage.Creating || (entry.IsChanging && !isLost))
        {
            throw PartitionRefusals.Changing(entry);
        }

        foreach (var other in map.All)
        {
            if (IsAround(entry.Prefix, other.Prefix) && !(canHaveInner && other.Stage == PartitionStage.Serving))
            {
                throw PartitionRefusals.IsAround(entry, other);
            }

            if (other.Stage != PartitionStage.Serving && IsAround(other.Prefix, entry.Prefix))
            {
                throw PartitionRefusals.Changing(other);
            }
        }

        return entry;
    }

    private static bool IsAround(byte[] outer, byte[] inner) => inner.Length > outer.Length && inner.AsSpan().StartsWith(outer);

    /// <summary>Returns whether a partition that was to be dropped is gone, or stays.</summary>
    private static bool IsSettled(uint partition, PartitionMap map) => map.Find(partition) is null or { Stage: PartitionStage.Serving };

    private async Task CheckJoinableAsync(PartitionEntry entry, PartitionEntry parent)
    {
        if (entry.Stage != PartitionStage.Serving)
        {
            throw PartitionRefusals.Changing(entry);
        }

        releases.RequirePartitionJoins();

        // Both need a majority, because the keys are not available between the steps.
        await stores.For(entry).ReadProgressAsync().ConfigureAwait(false);
        await stores.For(parent).ReadProgressAsync().ConfigureAwait(false);

        // The join would take the parent's outdated keys for those of an earlier attempt, and discard the partition's.
        if (await PartitionJoin.OwnsAsync(stores.For(parent), entry.Prefix, access).ConfigureAwait(false))
        {
            throw PartitionRefusals.ParentOwnsPrefix(entry.Id, parent.Id);
        }

        var alarms = await stores.For(parent).ReadAlarmsAsync().ConfigureAwait(false);
        if (alarms.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Nospace))
        {
            throw PartitionRefusals.NoSpaceToJoin(parent.Id);
        }
    }

    private async Task CheckEmptyAsync(PartitionEntry entry)
    {
        var range = KeyRange.OfPrefix(entry.Prefix);
        var found = await stores.For(entry).RangeAsync(new RangeRequest
        {
            Key = ByteString.CopyFrom(range.Start),
            RangeEnd = ByteString.CopyFrom(range.End ?? [0]),
            CountOnly = true,
        }, access.Server).ConfigureAwait(false);
        if (found.Count > 0)
        {
            throw PartitionRefusals.NotEmpty(entry.Id, found.Count);
        }
    }
}
