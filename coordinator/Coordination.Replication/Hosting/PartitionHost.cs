using System.Diagnostics;
using System.Security.Cryptography;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Replication.Directories;
using Coordination.Replication.Health;
using Coordination.Replication.Leases;
using Coordination.Replication.Network;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Replication.Repairs;
using Coordination.Replication.Snapshots;
using Coordination.Replication.Space;
using Coordination.Replication.Watching;
using Coordination.Storage.Committing;
using Coordination.Storage.Files;
using Coordination.Storage.State;
using Coordination.Storage.Wal;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>
/// The running replicas of a node: one write-ahead log, and a store and a replica for each of its partitions. The log's lock allows one
/// host for each data directory. Thread-safe.
/// </summary>
/// <remarks>
/// Replicas can be added and dropped at run time. The log decides which replicas exist: a store is created after the log's record of the
/// replica is durable, and deleted after the log has dropped it. A crash in between leaves a replica with an empty store, or a store
/// without a replica; the next start repairs both.
/// </remarks>
public sealed class PartitionHost : IAsyncDisposable
{
    private static readonly GroupCommitterOptions CommitterOptions = new()
    {
        BlocksSubmitters = false,
        IdleCallbacksBegin = ThreadPoolScheduler.BeginInput,
        IdleCallbacksEnd = ThreadPoolScheduler.EndInput,
        WillWriteHere = ThreadPoolScheduler.WillWriteHere,
    };

    private readonly HostDisk _disk;
    private readonly StoreMemory _memory;
    private readonly RocksDbDirectories _stores;
    private readonly GroupCommitter _committer;
    private readonly PartitionLifecycle _lifecycle;
    private readonly StateMemoryLimit _stateMemory;
    private readonly LogMemoryLimit _logMemory;
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PartitionHostOptions _options;
    private readonly ILogger _logger;
    private IAsyncDisposable? _ticker;
    private int _recoveredPartitions;

    private PartitionHost(
        WriteAheadLog log, PartitionHostOptions options, string states, IWatchEventEncoder encoder, ILogger logger, TimeProvider time)
    {
        _committer = new GroupCommitter(log, CommitterOptions, failure => _failed.TrySetResult(failure));
        _memory = new StoreMemory(options.StoreMemoryBytes);
        _disk = new HostDisk(options, _committer, _memory, () => _lifecycle!.Hosted, Activity, time, logger);
        Health = new(options.MemberId, options.Network, Disks, options.Replica, DiskSampler.StallTicksOf(options.Replica), logger);
        options = options with
        {
            Replica = options.Replica with
            {
                MemoryShare = ShareMemory,
                CountPartitions = CountPartitions,
                SumLogBytes = () => Activity.LogBytes,
                HasMemoryForTwoStates = () => _stateMemory!.FitsSecondState,
                Disks = Disks,
                Health = Health,
            },
            Watches = options.Watches with { SharedBudget = new(options.Watches.QueuedBytesMax), CountPartitions = CountPartitions },
        };
        _options = options;
        _logger = logger;
        _stores = new RocksDbDirectories(states, _memory, CanShareDatabase);
        var factory = new ReplicaFactory(options, _stores, states, _committer, encoder, logger, time)
        {
            Failed = OnReplicaFailed,
            Activity = Activity,
        };
        _lifecycle = new PartitionLifecycle(factory, _committer, _failed.Task, logger);
        _stateMemory = new StateMemoryLimit(options, _lifecycle, Activity, logger);
        _logMemory = new LogMemoryLimit(options, _lifecycle, Activity);
    }

    /// <summary>Gets the id of the cluster.</summary>
    public ulong ClusterId => _options.ClusterId;

    /// <summary>Gets the id of the member.</summary>
    public ulong MemberId => _options.MemberId;

    /// <summary>Gets a value that indicates whether the replicas of this member vote and store the log, but have no data.</summary>
    public bool IsWitness => _options.Replica.IsWitness;

    /// <summary>Gets the current replicas, by partition.</summary>
    public IReadOnlyList<PartitionReplica> Partitions => _lifecycle.Hosted.Replicas;

    /// <summary>Gets the replica of partition 0, which has all keys that no other partition has.</summary>
    public PartitionReplica Default => _lifecycle.Hosted.Replicas[0];

    /// <summary>Gets the notifications about changes of the replicas, and their sums.</summary>
    public HostActivity Activity { get; } = new();

    /// <summary>Gets the memory that the stores of all partitions share.</summary>
    public StoreMemory Memory => _memory;

    /// <summary>Gets the approximate memory for the keys, versions and leases of all partitions.</summary>
    public long StateMemoryBytes => _stateMemory.UsedBytes;

    /// <summary>Gets the limit of <see cref="StateMemoryBytes"/>.</summary>
    public long StateMemoryBytesMax => _options.StateMemoryBytesMax;

    /// <summary>Gets the memory that a command can take while it is applied.</summary>
    public long SpareMemoryBytes => Math.Max(0, _options.ChangeMemoryBytesMax - StateMemoryBytes);

    /// <summary>Gets the ledger of the memory for states. Callers add the store and the disk.</summary>
    public Capacity.SpaceLedger Ledger => _stateMemory.Ledger;

    /// <summary>Gets a value that indicates whether the disk lacks space for clients' writes, or for a replica to continue.</summary>
    public bool IsDiskFull => Disks.Own.State != DiskState.Free || Disks.FindOwnShortage() is not null;

    /// <summary>Gets the disks of all members.</summary>
    internal MemberDisks Disks => _disk.Members;

    /// <summary>Gets the handling of stalled disks and cut links.</summary>
    internal MemberHealth Health { get; }

    /// <summary>Gets a task that completes with the reason when the node must stop: a disk failure or a broken invariant.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Opens or creates a data directory.</summary>
    /// <param name="options">The options.</param>
    /// <param name="encoder">The encoder for watch events, whose bytes all watchers share.</param>
    /// <param name="loggers">The factory of the loggers.</param>
    /// <param name="time">The clock for ticks and leases.</param>
    /// <exception cref="IOException">
    /// The directory is not accessible, is in use by another process, is damaged, or belongs to another node. The message names the file.
    /// </exception>
    public static async Task<PartitionHost> OpenAsync(
        PartitionHostOptions options, IWatchEventEncoder encoder, ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        var logger = loggers.CreateLogger("Coordination.Replication");
        var directory = Path.GetFullPath(options.DataDirectory);
        var (log, recovery) = HostLog.Open(options, directory, logger, time);
        var states = Path.Combine(directory, DataFolders.State);
        var host = new PartitionHost(log, options, states, encoder, logger, time);
        try
        {
            await host.StartAsync(states, recovery).ConfigureAwait(false);
            return host;
        }
        catch
        {
            // Close the directory and rethrow.
            await host.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Finds the replica of a partition; null if this host has none.</summary>
    public PartitionReplica? Find(uint partition) => Find(new PartitionId(partition))?.Replica;

    /// <summary>Waits until this host has a replica of a partition.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task WaitForAsync(uint partition, CancellationToken cancellationToken)
    {
        var added = _lifecycle.Added;
        while (Find(partition) is null)
        {
            await added.WaitAsync(cancellationToken).ConfigureAwait(false);
            added = _lifecycle.Added;
        }
    }

    /// <summary>
    /// Creates a replica of a new partition, which receives its keys from an existing partition before it serves. Does nothing if the
    /// replica exists. Completes when the replica is durable and running. The partition gets a leader when a majority of its members has
    /// created their replicas.
    /// </summary>
    /// <param name="partition">The partition's number, which must never have been used.</param>
    /// <param name="members">The members with replicas, including this one. Pass the same on all of them.</param>
    /// <param name="witnesses">The witnesses among them. Pass the same on all of them.</param>
    /// <exception cref="IOException">The disk failed, which also completes <see cref="Failed"/>.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public async Task<PartitionReplica> CreateAsync(uint partition, IReadOnlyList<ulong> members, IReadOnlyList<ulong>? witnesses = null)
    {
        ArgumentOutOfRangeException.ThrowIfZero(partition);
        ArgumentNullException.ThrowIfNull(members);
        return (await CreateAsync([new NewReplica(partition, members, witnesses ?? [])]).ConfigureAwait(false))[0];
    }

    /// <summary>Creates replicas of several new partitions, which takes less time than one after the other.</summary>
    /// <returns>The replicas in the same order.</returns>
    /// <inheritdoc cref="CreateAsync(uint, IReadOnlyList{ulong}, IReadOnlyList{ulong})" path="/exception"/>
    public Task<IReadOnlyList<PartitionReplica>> CreateAsync(IReadOnlyList<NewReplica> replicas)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        return _lifecycle.RunAsync(
            [.. replicas.Select(static each => (new PartitionId(each.Partition), NewGroup(each.Members, each.Witnesses)))]);
    }

    /// <summary>
    /// Creates an empty replica of an existing partition, so that the leader can add it to the group (<see
    /// cref="Planning.ReplicaPlanner.Reconcile"/>) and send it the data. Does nothing if the replica exists. Completes when the replica
    /// is durable and running.
    /// </summary>
    /// <param name="partition">The partition's number.</param>
    /// <param name="floorTerm">
    /// The last term of an earlier, dropped replica of the partition on this member (<see cref="RetireAsync"/>); 0 if there was none. The
    /// new replica does not vote in terms up to this one, and votes for no candidate that may lack entries which the earlier replica
    /// acknowledged. If the leader is still in that term, the group needs an election when the new replica gets its data; transferring
    /// leadership before costs less.
    /// </param>
    /// <exception cref="IOException">The disk failed, which also completes <see cref="Failed"/>.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public async Task<PartitionReplica> JoinAsync(uint partition, ulong floorTerm)
    {
        ArgumentOutOfRangeException.ThrowIfZero(partition);
        var joining = RestoredState.Joining(new Term(floorTerm));
        return (await _lifecycle.RunAsync([(new PartitionId(partition), joining)]).ConfigureAwait(false))[0];
    }

    /// <summary>
    /// Stops the replica of a partition permanently, without deleting it; <see cref="DropAsync"/> does that. Pending calls end with <see
    /// cref="ProposalEnd.Stopped"/>. Idempotent. A restart of the host starts the replica again, possibly in later terms, so retire it
    /// again before you rely on the result.
    /// </summary>
    /// <returns>
    /// The replica's last term; it has not voted in later ones. Store it before you drop the replica, and pass it to
    /// <see cref="JoinAsync"/> if the member gets a replica of the partition again. Null without a replica.
    /// </returns>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public Task<ulong?> RetireAsync(uint partition)
    {
        ArgumentOutOfRangeException.ThrowIfZero(partition);
        return _lifecycle.RetireAsync(new PartitionId(partition));
    }

    /// <summary>
    /// Stops and deletes the replica of a partition. Does nothing without a replica. Pending calls end with
    /// <see cref="ProposalEnd.Stopped"/>.
    /// </summary>
    /// <exception cref="IOException">The disk failed, which also completes <see cref="Failed"/>.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public Task DropAsync(uint partition)
    {
        ArgumentOutOfRangeException.ThrowIfZero(partition);
        return _lifecycle.DropAsync(new PartitionId(partition));
    }

    /// <summary>
    /// Replaces the replica of a partition that has lost its majority by a copy of its state in a directory, for <see
    /// cref="DetachedState"/>. The state includes all entries of the replica's log, also those that perhaps never had a majority. Does
    /// nothing without a replica. Can be repeated after a failure or a restart.
    /// </summary>
    /// <param name="partition">The partition's number.</param>
    /// <param name="directory">
    /// The new directory. It exists only if an earlier call has completed the copy.
    /// </param>
    /// <exception cref="IOException">The copy failed, or the disk did, which also completes <see cref="Failed"/>.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public Task DetachAsync(uint partition, string directory)
    {
        ArgumentOutOfRangeException.ThrowIfZero(partition);
        return _lifecycle.DetachAsync(new PartitionId(partition), directory);
    }

    /// <summary>Passes a message to the replica of its partition. Messages for unknown partitions are dropped.</summary>
    public void Receive(PartitionId partition, Message message)
    {
        ArgumentNullException.ThrowIfNull(message);
        Find(partition)?.Loop.Receive(message);
    }

    /// <summary>Reports that messages to a member were lost, so that they are sent again.</summary>
    public void Lost(PartitionId partition, ReplicaId member) => Find(partition)?.Loop.Lost(member);

    /// <summary>
    /// Reports that a member cannot be reached. Repeat the call while that is the case. Sleeping replicas whose leader it is wake up, and
    /// either hear from the leader or replace it.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="isGone">Whether its process has ended. Then replicas do not wait for an election timeout.</param>
    public void Unreachable(ReplicaId member, bool isGone)
    {
        foreach (var hosted in _lifecycle.Hosted.All)
        {
            hosted.Loop.Unreachable(member, isGone);
        }
    }

    /// <summary>
    /// Gets a new directory for the files of an incoming snapshot. It does not exist yet. Null without a replica of the partition.
    /// </summary>
    public string? NewSnapshotDirectory(PartitionId partition) => Find(partition)?.Loop.NewSnapshotDirectory();

    /// <summary>Checks that a directory has the snapshot of a partition at an index.</summary>
    /// <exception cref="IOException">It is damaged, or not that snapshot.</exception>
    internal void CheckSnapshot(PartitionId partition, string directory, LogIndex index) =>
        Find(partition)?.Storage.Check(directory, index);

    /// <summary>Finds a replica with its loop; null if this host has none.</summary>
    internal HostedPartition? Find(PartitionId partition) => _lifecycle.Hosted.Find(partition);

    /// <summary>
    /// Installs a complete snapshot from <paramref name="directory"/>, which belongs to the replica from now on.
    /// </summary>
    public void Installing(PartitionId partition, InstallSnapshot message, string directory)
    {
        ArgumentNullException.ThrowIfNull(message);
        Find(partition)?.Loop.Receive(message, directory);
    }

    /// <summary>
    /// Proposes commands that another member forwarded, if the replica is the leader. Completes when they are in the log.
    /// </summary>
    public Task<ForwardPosition> AcceptAsync(PartitionId partition, IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        try
        {
            return Find(partition)?.Loop.AcceptAsync(commands) ?? Task.FromResult(default(ForwardPosition));
        }
        catch (FormatException damage)
        {
            // The first releases send such a command after their memory has run out.
            ReplicaLog.DamagedCommandRefused(_logger, partition.Value, damage.Message);
            return Task.FromResult(new ForwardPosition(ForwardEnd.TooManyRequests));
        }
    }

    /// <summary>Executes another member's request for a lease, if the replica is the leader.</summary>
    public ValueTask<LeaseAnswer> AnswerAsync(PartitionId partition, LeaseQuestion question) =>
        Find(partition)?.Replica.Leases.AnswerAsync(question)
        ?? ValueTask.FromResult(new LeaseAnswer(ReadEnd.TimedOut, 0, 0));

    /// <summary>Renews another member's batch of leases, if the replica is the leader (<see cref="IReplicaNetwork.RenewAsync"/>).</summary>
    public Task<long[]> RenewAsync(PartitionId partition, long[] leases, bool canWait) =>
        Find(partition)?.Replica.Leases.AnswerAsync(leases, canWait) ?? Task.FromResult<long[]>([]);

    /// <summary>Rewrites the stores of all partitions without deleted data. Commands and reads continue in the meantime.</summary>
    /// <exception cref="IOException">A store cannot be rewritten, for example because the disk is full.</exception>
    public Task DefragmentAsync() => StoreDefragmentation.RunAsync(_lifecycle.Hosted.All, _stores);

    /// <summary>Raises the alarm NOSPACE of this member in a partition, because the memory for states is full.</summary>
    public Task RaiseStateMemoryAlarmAsync(PartitionReplica replica)
    {
        ArgumentNullException.ThrowIfNull(replica);
        return _stateMemory.RaiseAsync(replica);
    }

    /// <summary>Returns the free space of the data directory or the log, whichever has less. A hung disk keeps its last value.</summary>
    public long ReadFreeBytes() => _disk.ReadFreeBytes();

    /// <summary>Returns whether large writes to a partition must wait until its log is cut.</summary>
    public bool IsLogMemoryFull(uint partition) => _logMemory.IsFull(Find(new PartitionId(partition)));

    /// <summary>Returns whether the disk of this member can store more data without using its reserve.</summary>
    public bool HasDiskSpaceFor(long bytes) => Disks.Own.HasSpaceFor(bytes);

    /// <summary>Returns the space on the disk of this member that clients' writes can still take.</summary>
    public long ReadUsableDiskBytes() => Disks.Own.ReadUsableBytes();

    /// <inheritdoc cref="MemberDisks.FindShortages"/>
    public IReadOnlyDictionary<ulong, DiskShortage> FindDiskShortages() => Disks.FindShortages();

    /// <summary>Gets the status of the log.</summary>
    public WalStatus GetLogStatus() => _committer.GetStatus();

    /// <summary>
    /// Transfers the leadership of all partitions to other members before the host stops, to avoid elections. Best effort, within two
    /// election timeouts.
    /// </summary>
    public async Task HandOverLeadershipAsync()
    {
        try
        {
            await Task.WhenAll(Partitions.Select(static replica => replica.HandOverLeadershipAsync())).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The replica has already stopped. The other members will elect a leader.
        }
    }

    /// <summary>Ends all pending and further calls with <see cref="ProposalEnd.Stopped"/>, without waiting. Views stay readable.</summary>
    public void Halt()
    {
        foreach (var replica in Partitions)
        {
            _ = replica.HaltAsync();
        }
    }

    /// <summary>
    /// Stops the host. Pending calls end with <see cref="ProposalEnd.Stopped"/>. The state is made durable, so that the next start applies
    /// no entries again.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_ticker is not null)
        {
            await _ticker.DisposeAsync().ConfigureAwait(false);
        }

        try
        {
            await _lifecycle.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _disk.Dispose();
            _stores.Dispose();
            _memory.Dispose();
        }
    }

    private async Task StartAsync(string states, WalRecovery recovery)
    {
        if (recovery.Partitions.Count == 0 && Directory.Exists(states))
        {
            throw recovery.Missing($"the log is empty, but there is {states}, which is begun after the log.");
        }

        if (recovery.Partitions.Count == 0)
        {
            var members = _options.Members.Count > 0 ? _options.Members : [_options.MemberId];
            await _lifecycle.BeginAsync(
                default, _options.JoinsGroup ? RestoredState.Joining() : NewGroup(members, _options.Witnesses)).ConfigureAwait(false);
        }

        _recoveredPartitions = recovery.Partitions.Count;
        foreach (var (partition, recovered) in recovery.Partitions)
        {
            Open(partition, recovered, recovery);
            if (partition.Value == 0 && recovery.Partitions.Count > 1 && CanShareDatabase())
            {
                SmallStores.Move(
                    _stores, states, recovery.Partitions.Select(static each => (each.Key, each.Value.Snapshot.Index)), _logger);
            }
        }

        var partitions = _lifecycle.Hosted.All.Select(static hosted => hosted.Loop.Partition);
        ReplicaStorage.DeleteOthers(_stores, states, partitions);
        await SkipConfirmation.WaitAsync(_options, recovery, Default).ConfigureAwait(false);
        foreach (var hosted in _lifecycle.Hosted.All)
        {
            hosted.Loop.Start();
        }

        _committer.WaitsForSpace = true;
        _ticker = Ticker.Start(_options.TickTime, _options.Replica.TickInterval, Tick);
    }

    private void Open(PartitionId partition, RecoveredPartition recovered, WalRecovery recovery)
    {
        var hosted = _lifecycle.Open(partition, recovered);
        var last = recovered.Entries.Count > 0 ? recovered.Entries[^1].Index.Value : recovered.Snapshot.Index.Value;
        var applied = hosted.Loop.AppliedIndex;
        if (applied > last)
        {
            throw recovery.Missing($"partition {partition} ends at entry {last}, and its state contains entry {applied}.");
        }
    }

    private bool CanShareDatabase() => _options.CanShareDatabase(Default.Metadata.Current);

    /// <summary>Returns one partition's share of the memory for values.</summary>
    private long ShareMemory() => Math.Min(_options.Replica.CachedValueBytes, _options.ValueCacheBytes / CountPartitions());

    /// <summary>Returns the number of partitions, at least 1. At startup, partitions that are not open yet count, too.</summary>
    private int CountPartitions() => Math.Max(1, Math.Max(_lifecycle.Hosted.Replicas.Count, _ticker is null ? _recoveredPartitions : 1));

    private static RestoredState NewGroup(IReadOnlyList<ulong> members, IReadOnlyList<ulong> witnesses) => RestoredState.NewGroup(
        members.Select(static id => new ReplicaId(id)), witnesses.Select(static id => new ReplicaId(id)));

    private void Tick()
    {
        var all = _lifecycle.Hosted.All;
        var active = Activity.TakeActive(all);
        active.ForEach(static hosted => hosted.Loop.Tick());
        Health.OnTick(all, _disk.TakeSample(active), active);
        _logMemory.OnTick();
        _stateMemory.OnTick(active);
        _disk.OnTick();
    }

    private void OnReplicaFailed(HostedPartition hosted, Exception failure)
    {
        if (!hosted.IsDropped)
        {
            _failed.TrySetResult(failure);
        }
    }
}
