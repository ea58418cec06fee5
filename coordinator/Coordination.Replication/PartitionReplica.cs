using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Members;
using Coordination.Replication.Metadata;
using Coordination.Replication.Network;
using Coordination.Replication.Planning;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Replication.Space;
using Coordination.Replication.Waiting;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication;

/// <summary>
/// A replica of a partition: the interface for the rest of the node. Proposals and reads are processed by the replica's loop (<see
/// cref="ReplicaLoop"/>). Thread-safe; nothing here blocks.
/// </summary>
public sealed class PartitionReplica
{
    private readonly ReplicaLoop _loop;
    private readonly LeadershipTransfer _transfer;
    private readonly MemberDisks? _disks;
    private readonly MemberHealth? _health;

    internal PartitionReplica(
        ReplicaLoop loop, MetadataSignal metadataChanges, IReplicaNetwork? network, PartitionReplicaOptions options, TimeProvider time,
        ILogger logger)
    {
        _loop = loop;
        Planner = new ReplicaPlanner(loop, options, time, logger);
        _transfer = new LeadershipTransfer(loop, Planner, options, time);
        _disks = options.Disks;
        _health = options.Health;
        ResultBytesMax = options.ResultBytesMax;
        FreedSpace = new FreedSpace(this, options.Disk);
        Leases = new PartitionLeases(loop, network, options, time);
        Metadata = new ClusterMetadata(this, metadataChanges, options.RequestTimeout, time);
    }

    /// <summary>Gets the number of the partition.</summary>
    public uint Partition => _loop.Partition.Value;

    /// <summary>Gets the id of the replica, which is that of its member.</summary>
    public ulong Id => _loop.Id.Value;

    /// <summary>
    /// Gets a value that indicates whether the replica has stopped, because it was retired or dropped, or its host was disposed.
    /// </summary>
    public bool IsStopped => _loop.IsStopped;

    /// <summary>Gets the current term.</summary>
    public ulong Term => _loop.Published.Term;

    /// <summary>Gets a value that indicates whether the replica is the leader.</summary>
    public bool IsLeader => _loop.Published.IsLeader;

    /// <summary>Gets a value that indicates whether this replica knows a leader.</summary>
    public bool HasLeader => _loop.Published.Leader != 0;

    /// <summary>
    /// Gets a task that completes when the replica can serve: when it has first applied an entry of the current leader's term.
    /// </summary>
    public Task Started => _loop.Started;

    /// <summary>Gets the applied state, which serializable reads use.</summary>
    public StoreView View => _loop.View;

    /// <summary>Gets what applications have written. A snapshot replaces it with an empty ledger.</summary>
    public WriteLedger Writes => _loop.Applier.State.Writes;

    /// <summary>Gets a value that indicates whether the alarm CORRUPT is active in the partition.</summary>
    public bool IsCorrupt => _loop.Applier.IsCorrupt;

    /// <summary>
    /// Gets a value that indicates whether <see cref="RaiseNoSpaceAsync"/> was ever called. Its alarm can be committed at any later time.
    /// </summary>
    public bool HasRaisedNoSpace { get; private set; }

    /// <summary>Gets the notifications about changes of the replica.</summary>
    public ReplicaActivity Activity => _loop.Activity ?? throw new InvalidOperationException("The replica has no host.");

    /// <summary>Gets the decisions about the leader and the members of the partition.</summary>
    public ReplicaPlanner Planner { get; }

    /// <summary>Gets the leases of the partition.</summary>
    public PartitionLeases Leases { get; }

    /// <summary>Gets the watches on the partition.</summary>
    public WatchHub Watches => _loop.Watches;

    /// <summary>Gets the lock waiters and holders that this member serves in the partition.</summary>
    public WaiterTable Waiters => _loop.Applier.Waiters;

    /// <summary>Gets the cluster's metadata. Only that of partition 0 is used.</summary>
    public ClusterMetadata Metadata { get; }

    /// <summary>Gets the counters of what the replica has applied since its start.</summary>
    public ReplicaCounters Counters => _loop.Counters;

    /// <summary>Gets the approximate size of the state in bytes, on disk and in memory.</summary>
    public long SizeBytes => _loop.Store.SizeBytes;

    /// <summary>Gets the approximate part of <see cref="SizeBytes"/> that is in use.</summary>
    public long SizeInUseBytes => _loop.Store.SizeInUseBytes;

    /// <summary>Gets the part of <see cref="SizeBytes"/> that compactions have freed.</summary>
    public FreedSpace FreedSpace { get; }

    /// <inheritdoc cref="PartitionReplicaOptions.ResultBytesMax"/>
    public long ResultBytesMax { get; }

    /// <summary>Gets the state of this member's disk.</summary>
    public DiskState Disk => _disks?.Own.State ?? DiskState.Free;

    /// <summary>Gets the disk space without which the replica cannot continue, or null.</summary>
    public DiskShortage? DiskShortage => _loop.Shortage;

    /// <summary>Gets the current stall of this member's disk, or null.</summary>
    public DiskStall? DiskStall => _health?.Stall;

    /// <summary>Gets the space on this member's disk that clients' writes can still take.</summary>
    public long UsableDiskBytes => _disks?.Own.UsableBytes ?? long.MaxValue;

    /// <summary>Gets the space that writes through this member can still take, also on the disks of a majority.</summary>
    public long WritableDiskBytes => _disks?.FindUsableBytes(_loop.Members.View) ?? long.MaxValue;

    /// <summary>
    /// Gets a token that is cancelled while the other replicas continue without this one, because its disk is stalled or full. Each such
    /// period has a new token.
    /// </summary>
    public CancellationToken Bypassed => _loop.Filter.Bypassed;

    /// <summary>Gets a value that indicates whether <see cref="Bypassed"/> is cancelled.</summary>
    public bool IsBypassed => Bypassed.IsCancellationRequested;

    /// <inheritdoc cref="ReplicaFilter.IsBypassedForStall"/>
    public bool IsBypassedForStall => _loop.Filter.IsBypassedForStall;

    /// <summary>
    /// Gets a value that indicates whether the replica may lack entries that others have, because its disk is full or stalled, or it
    /// waits for a snapshot. It learns the results of its proposals only afterwards, so requests should go to other members.
    /// </summary>
    public bool LacksEntries =>
        (IsBypassed || LacksSpace || View.IsUnloaded) && !_loop.Published.IsLeader && !_loop.Members.View.IsOnlyVoter(Id);

    /// <summary>Gets a value that indicates whether the replica lacks disk space, and a majority of other members has some.</summary>
    public bool LacksSpaceAlone => LacksSpace && Planner.Observe().HaveOthersSpace;

    /// <summary>Gets a value that indicates whether the replica cannot store or apply the next entry for lack of disk space.</summary>
    internal bool LacksSpace => _disks is { Own.LastState: DiskState.Exhausted } || DiskShortage is not null || _loop.HasDroppedEntries;

    /// <summary>Returns when the connection to a member was opened; null without one.</summary>
    internal DateTimeOffset? FindConnectionStart(ulong member) => _health?.FindConnectionStart(member);

    /// <inheritdoc cref="GroupView.FindWorking"/>
    public ulong[] FindWorking(IEnumerable<ulong> members) => Planner.Observe().FindWorking(members);

    /// <inheritdoc cref="GroupView.CanStore"/>
    public bool CanStore(ulong member) => Planner.Observe().CanStore(member);

    /// <summary>
    /// Returns whether this member's disk has space for a temporary file. It may use the reserve of a disk that is full already, because a
    /// backup is most needed then.
    /// </summary>
    public bool HasTemporarySpace(long bytes) =>
        _disks?.Own is not { } disk || disk.HasSpaceFor(bytes) || (Disk != DiskState.Free && disk.FindMissingToReceive(bytes) == 0);

    /// <summary>Returns whether a majority of the members has space for a write; 0 bytes for one that makes space.</summary>
    public bool HasDiskSpace(long bytes) =>
        _disks is null || (DiskShortage is not { IsForSnapshot: false } && _disks.TryUse(bytes, _loop.Members.View));

    /// <summary>Returns whether the disk of any member is full, so that <see cref="CanDelete"/> must decide about deletions.</summary>
    public bool IsAnyDiskFull() => _disks?.IsAnyFull == true;

    /// <summary>Returns whether this member and a majority have the disk space for tombstones of this size.</summary>
    public bool CanDelete(long bytes) => _disks?.CanDelete(bytes, GetMembers().Voters) != false;

    /// <summary>Returns the number of an application's leases in the applied state.</summary>
    public long CountLeases(string application) => _loop.Applier.State.CountLeases(application);

    /// <summary>Returns the application that owns a lease in the applied state, or null.</summary>
    public string? FindLeaseOwner(long id) => _loop.Applier.State.FindLeaseOwner(id);

    /// <summary>Gets the status of the replica.</summary>
    public ReplicaStatus GetStatus() => _loop.GetStatus();

    /// <summary>
    /// Proposes a command, and waits until it is applied on this replica, has certainly failed, or
    /// <see cref="PartitionReplicaOptions.RequestTimeout"/> has passed. Waits until a leader is known. A proposal cannot be cancelled.
    /// </summary>
    public Task<ProposalOutcome> ProposeAsync(Command command) => _loop.ProposeAsync(EncodedCommand.From(_loop.Partition, command));

    /// <summary>Proposes the alarm NOSPACE of this member, because its quota or its memory is used up.</summary>
    public async Task<ProposalOutcome> RaiseNoSpaceAsync()
    {
        HasRaisedNoSpace = true;

        // A mark left over from an earlier manual alarm would keep this one from being disarmed.
        return await ManualAlarms.UnmarkAsync(this, Id).ConfigureAwait(false) is { End: not ProposalEnd.Applied } failure
            ? failure
            : await ProposeAsync(new AlarmCommand(AlarmAction.Activate, Id, AlarmKind.NoSpace)).ConfigureAwait(false);
    }

    /// <summary>Proposes an encoded command, whose bytes must not change any more.</summary>
    /// <inheritdoc cref="ProposeAsync(Command)"/>
    /// <exception cref="FormatException">The bytes are not a command.</exception>
    public Task<ProposalOutcome> ProposeAsync(ReadOnlyMemory<byte> command) => _loop.ProposeAsync(EncodedCommand.From(command));

    /// <summary>
    /// Gets a view for a linearizable read: it contains every write acknowledged before the call. Ends at the latest after
    /// <see cref="PartitionReplicaOptions.RequestTimeout"/>.
    /// </summary>
    public ValueTask<LinearizableRead> ReadAsync() => _loop.ReadAsync();

    /// <summary>
    /// Runs <paramref name="query"/> on the applying thread between commands, to read state that is not in <see cref="View"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task<T> QueryAsync<T>(Func<PartitionState, T> query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return _loop.QueryAsync(query);
    }

    /// <summary>
    /// Returns the term and the index of the last durable entry, which may not be committed. Of several logs of a partition, the greatest
    /// one has all acknowledged entries that any of them has. A replica that has discarded its keys counts as empty.
    /// </summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task<(ulong Term, ulong Index)> FindLogEndAsync() => _loop.QueryCoreAsync(static node =>
    {
        var status = node.GetStatus();
        return node.NeedsSnapshot ? default : (status.LastTerm.Value, status.Durable.Value);
    });

    /// <summary>Returns the index up to which the log is compacted. For tests.</summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    internal Task<ulong> FindLogBaseAsync() => _loop.QueryCoreAsync(static node => node.GetStatus().SnapshotIndex.Value);

    /// <summary>Waits until all compacted history is removed from the store, or the disk is too full to continue.</summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task CompactionFinishedAsync() => _loop.CompactionFinishedAsync();

    /// <summary>
    /// Rewrites the store without deleted data, which reduces <see cref="SizeBytes"/>. Commands and reads continue in the meantime.
    /// </summary>
    public Task DefragmentAsync() => _loop.RunInBackgroundAsync(static store => store.Defragment());

    /// <summary>Creates a checkpoint of the store in a new directory, with hard links. See <c>docs/disk-format.md</c>.</summary>
    public Task CheckpointAsync(string directory) => _loop.RunInBackgroundAsync(store => store.Checkpoint(directory));

    /// <summary>
    /// Changes the members of the partition, if this replica is the leader. Completes when the change is committed and a joint membership
    /// has ended. A change without effect is also committed, which proves that this replica is still the leader. The result is <see
    /// cref="ProposalEnd.TooManyRequests"/> during another change and before the leader has committed an entry in its term, <see
    /// cref="ProposalEnd.Refused"/> if the change contradicts the current members, and <see cref="ProposalEnd.NotCaughtUp"/> if a learner
    /// cannot be promoted yet. A leader that removes itself steps down afterwards, and the most up-to-date member starts an election
    /// immediately. For tests: it lacks the safety check of <see cref="ReplicaPlanner.Reconcile"/>.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="cancellationToken">Cancels the wait, not the change.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    internal Task<ProposalEnd> ChangeMembersAsync(MembersChange change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        return _loop.Members.ChangeAsync(change).WaitAsync(cancellationToken);
    }

    /// <summary>Gets the members of the partition, as known by this replica at the last tick.</summary>
    public ReplicaMembers GetMembers() => _loop.Members.View.Published;

    /// <summary>
    /// Starts an election without waiting for an election timeout, unless a leader is known. Use it for a new partition, and repeat it
    /// while other members create their replicas.
    /// </summary>
    public void Campaign() => _loop.CallCore(static node =>
    {
        if (!node.Leader.IsSome)
        {
            node.Campaign();
        }
    });

    /// <summary>
    /// Leaves elections to the other members from now on, because this one is being removed from the group. The replica still votes, and
    /// stands for election if no other one can win.
    /// </summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task LeaveElectionsAsync() => _loop.QueryCoreAsync(static node => node.IsLeaving = true);

    /// <summary>
    /// Transfers leadership to another voter, if this replica is the leader. Proposals wait in the meantime. Completes when the target is
    /// the leader, or after two election timeouts.
    /// </summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task<LeadershipTransferEnd> TransferLeadershipAsync(ulong target) => _transfer.ToAsync(target);

    /// <summary>
    /// Transfers leadership to the best other voter before this replica stops, to avoid an election. Best effort, within two election
    /// timeouts.
    /// </summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task HandOverLeadershipAsync() => _transfer.ToBestAsync(isLeaving: true, []);

    /// <summary>Transfers leadership to a preferred member, unless that is a worse leader. Best effort, like a handover.</summary>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public Task ReturnLeadershipAsync(ulong preferred) => _transfer.ToBestAsync(isLeaving: false, [preferred]);

    /// <inheritdoc cref="ReplicaLoop.HaltAsync"/>
    internal Task HaltAsync() => _loop.HaltAsync();
}
