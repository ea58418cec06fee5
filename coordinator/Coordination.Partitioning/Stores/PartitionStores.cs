using System.Buffers.Binary;
using System.Collections.Concurrent;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Directories;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.Transport;
using Google.Protobuf;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// The partitions, each by way of this member's replica if it has one, and otherwise of the members that have. From any thread.
/// </summary>
internal sealed class PartitionStores(
    PartitionHost host, PartitionMaps maps, ReplicaNetwork network, ILocalPartitions locals, EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>How many entries a replica that has joined may have to apply yet when requests begin to go to it.</summary>
    private const ulong LagMax = 100;

    private static readonly TimeSpan LogEndPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MeasurePatience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<uint, ILocalPartition> _local = new();
    private readonly ShownRevisions _shown = new();
    private readonly Detours _detours = new(time);

    /// <summary>Gets the term that clients see.</summary>
    public ClientTerm Term { get; } = new(host.Default);

    /// <summary>Partition 0, of which every member has a replica.</summary>
    public IPartitionStore Default => Through(host.Default, maps.Current.Default);

    /// <summary>Gets partition 0 with the replica of this member. It is the home of leases, users and the cluster's metadata.</summary>
    public ILocalPartition Home => FindLocal(host.Default);

    /// <summary>Gets the current revision of partition 0 on this member.</summary>
    public long DefaultRevision => host.Default.View.Revision;

    /// <summary>The partition of an entry of the map.</summary>
    public IPartitionStore For(PartitionEntry entry) => FindReplica(entry) is { } replica ? Through(replica, entry) : RemoteOf(entry);

    /// <summary>Returns the partition through the replica of this member, or null without a replica.</summary>
    public ILocalPartition? FindLocal(uint partition) => FindReplica(partition) is { } replica ? FindLocal(replica) : null;

    /// <summary>The replica of a partition here that requests may go to, or null.</summary>
    public PartitionReplica? FindReplica(uint partition)
    {
        var map = maps.Current;
        return map.Find(partition) is { } entry ? FindReplica(entry) : map.FindRepairOf(partition) is null ? host.Find(partition) : null;
    }

    /// <summary>
    /// Checks that a lagging replica of partition 0 has the current users and roles. Without a leader this member is cut off, and continues
    /// with those that it knows, as etcd does.
    /// </summary>
    /// <exception cref="RefusedException">They have changed, or no other member responds.</exception>
    public async ValueTask ConfirmUsersAsync()
    {
        if (FindOthersOfLagging(host.Default, maps.Current.Default) is not { } others)
        {
            return;
        }

        // Members of all releases compare the caller's number of changes with their own. Clients do not see this read's revision.
        var status = host.Default.View.Access.Status;
        var remote = new RemotePartition(others, network.CallAsync, new ShownRevisions(), options, time);
        try
        {
            await remote.RangeAsync(
                new RangeRequest { Key = ByteString.CopyFrom(0), CountOnly = true, Serializable = true },
                status.IsEnabled ? new CommandCaller(StoredRole.Root, status.Changes) : null).ConfigureAwait(false);
        }
        catch (RefusedException)
        {
            throw new RefusedException(host.Default.IsBypassedForStall ? Refusals.DiskStalled : Refusals.LeftBehind);
        }
    }

    /// <summary>Returns the last entry in the log of the replica on this member.</summary>
    /// <exception cref="RefusedException">This member has no replica, or it has stopped.</exception>
    public async Task<LogEnd> FindLogEndAsync(uint partition)
    {
        if (host.Find(partition) is not { IsStopped: false } replica)
        {
            throw new RefusedException(Refusals.NoReplica);
        }

        try
        {
            (var term, var index) = await replica.FindLogEndAsync().ConfigureAwait(false);
            return new LogEnd(term, index);
        }
        catch (InvalidOperationException)
        {
            throw new RefusedException(Refusals.Stopped);
        }
    }

    /// <summary>Returns the last entry in the log of the replica on a member.</summary>
    /// <exception cref="RefusedException">
    /// The member says that it has no replica, or <see cref="Refusals.TimedOut"/> if it does not respond within about a second.
    /// </exception>
    public async Task<LogEnd> FindLogEndAsync(uint partition, ulong member)
    {
        if (member == host.MemberId)
        {
            return await FindLogEndAsync(partition).ConfigureAwait(false);
        }

        using var patience = new CancellationTokenSource(LogEndPatience, time);
        try
        {
            var result = await network.CallAsync(member, partition, new[] { (byte)PartitionCallKind.LogEnd }, patience.Token)
                .ConfigureAwait(false);
            return result.End == PartitionCallEnd.Answered
                ? PartitionCallCodec.DecodeLogEnd(result.Answer)
                : throw new RefusedException(Refusals.TimedOut);
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException(Refusals.TimedOut);
        }
    }

    /// <summary>Returns whether this member is connected to a member.</summary>
    public bool IsConnected(ulong member) => member == host.MemberId || network.Network.IsConnected(new MemberId(member));

    /// <summary>Asks a member whether it is connected to another member. Returns null if it does not respond in time.</summary>
    public async Task<bool?> IsConnectedAsync(ulong asked, ulong member)
    {
        var request = new byte[1 + sizeof(ulong)];
        request[0] = (byte)PartitionCallKind.Connection;
        BinaryPrimitives.WriteUInt64LittleEndian(request.AsSpan(1), member);
        using var patience = new CancellationTokenSource(LogEndPatience, time);
        try
        {
            var result = await network.CallAsync(asked, 0, request, patience.Token).ConfigureAwait(false);
            return result.End == PartitionCallEnd.Answered ? PartitionCallCodec.DecodeBool(result.Answer) : null;
        }
        catch (Exception unknown) when (unknown is OperationCanceledException or RefusedException)
        {
            return null;
        }
    }

    /// <summary>Measures this member's disk, and the keys of a prefix if it has a replica of their partition.</summary>
    public MoveSpace MeasureMove(uint partition, ReadOnlySpan<byte> prefix) => new(
        host.Find(partition)?.View.EstimateLoadedBytes(new RangeOperation(KeyRange.OfPrefix(prefix))) ?? 0,
        host.Find(partition)?.View.EstimateLoadedBytes(new RangeOperation(KeyRange.OfPrefix(prefix)) { KeysOnly = true }) ?? 0,
        host.ReadUsableDiskBytes());

    /// <summary>Measures the same on a member. Returns null if it does not respond in time, or runs an earlier release.</summary>
    public async Task<MoveSpace?> MeasureMoveAsync(uint partition, byte[] prefix, ulong member)
    {
        if (member == host.MemberId)
        {
            return MeasureMove(partition, prefix);
        }

        using var patience = new CancellationTokenSource(MeasurePatience, time);
        try
        {
            var request = PartitionCallCodec.Encode(PartitionCallKind.MoveSpace, prefix);
            var result = await network.CallAsync(member, partition, request, patience.Token).ConfigureAwait(false);
            return result.End == PartitionCallEnd.Answered ? PartitionCallCodec.DecodeMoveSpace(result.Answer) : null;
        }
        catch (Exception unknown) when (unknown is OperationCanceledException or RefusedException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the replica of this member, unless it is a witness, or about to be removed from a group that has another voter, or has
    /// joined and has not caught up yet.
    /// </summary>
    private PartitionReplica? FindReplica(PartitionEntry entry) =>
        !host.IsWitness && host.Find(entry.Id) is { } replica
        && (!entry.HasChanged || (entry.Replicas.Contains(host.MemberId) && (IsUsed(replica) || HasCaughtUp(replica)))
            || (entry.Leaving?.Contains(host.MemberId) == true && IsLastVoter(entry, replica)))
            ? replica
            : null;

    private bool IsLastVoter(PartitionEntry entry, PartitionReplica replica) =>
        replica.GetMembers().Voters is var voters && voters.Contains(host.MemberId) && !entry.Replicas.Any(voters.Contains);

    /// <summary>Whether requests went to it before. If it has fallen behind since, it says so itself.</summary>
    private bool IsUsed(PartitionReplica replica) =>
        _local.TryGetValue(replica.Partition, out var known) && known.Replica == replica;

    private bool HasCaughtUp(PartitionReplica replica)
    {
        var status = replica.GetStatus();
        return replica.GetMembers().Voters.Contains(host.MemberId) && status.AppliedIndex + LagMax >= status.CommittedIndex;
    }

    /// <summary>Returns the partition through a replica of this member, or through others while the replica lacks entries.</summary>
    private IPartitionStore Through(PartitionReplica replica, PartitionEntry entry)
    {
        var local = FindLocal(replica);
        if (FindOthersOfLagging(replica, entry) is not { } others)
        {
            return local;
        }

        // A serializable read must not go back behind what the others have shown to this member's clients.
        var isTooOld = replica.View.IsUnloaded || replica.View.Revision < _shown.Find(entry.Id);
        var remote = RemoteOf(others);
        return isTooOld ? remote : new LaggingPartition(local, remote);
    }

    /// <summary>Returns the entry with the other replicas, the leader first; null unless the replica lacks entries of a leader.</summary>
    private PartitionEntry? FindOthersOfLagging(PartitionReplica replica, PartitionEntry entry) =>
        replica.LacksEntries && replica.GetStatus().Leader is not 0 and var leader
            ? entry with { Replicas = [leader, .. entry.Replicas.Where(member => member != leader && member != host.MemberId)] }
            : null;

    private ILocalPartition FindLocal(PartitionReplica replica)
    {
        // The record of a removed replica is small. It stays until the node stops or the partition comes back.
        if (_local.TryGetValue(replica.Partition, out var known))
        {
            if (known.Replica == replica)
            {
                return known;
            }

            _shown.Raise(replica.Partition, known.Replica.View.Revision);
        }

        var created = locals.Create(replica, _shown);
        return _local.AddOrUpdate(replica.Partition, created, (_, old) => old.Replica == replica ? old : created);
    }

    private RemotePartition RemoteOf(PartitionEntry entry)
    {
        // The replica that was here until now has shown no more than what it has.
        if (_local.TryGetValue(entry.Id, out var left))
        {
            _shown.Raise(entry.Id, left.Replica.View.Revision);
        }

        return new RemotePartition(entry, network.CallAsync, _shown, options, time)
        {
            GetAnswerProgress = network.GetAnswerProgress,
            Term = Term,
            Detours = _detours,
        };
    }
}
