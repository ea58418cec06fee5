using Coordination.StateMachine.Access;
using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine;

/// <summary>
/// The replicated state of one partition: keys with their history, leases, alarms, the cluster's metadata, and the prefixes that other
/// partitions own. Its semantics are those of etcd's v3 API. It applies committed commands in the order of the log, and is deterministic:
/// all replicas get the same state and results. One thread applies and commits; readers on any thread use <see cref="View"/>.
/// </summary>
/// <remarks>
/// The owner applies some commands and then calls <see cref="Commit"/>, which writes them to the store atomically and publishes a view.
/// After an exception from a member that changes the state, the state may be wrong, and the owner must stop. <see cref="Commit"/> then
/// fails, so the store keeps the last complete state.
/// </remarks>
public sealed class PartitionState
{
    /// <summary>The number of changes that a part of a removal examines at most to keep up with writes.</summary>
    private const long CatchUpChangesMax = 20_000;

    private readonly IStateStore _store;
    private readonly StateChanges _changes = new();
    private readonly LeaseTable _leases = new();
    private readonly AlarmTable _alarms = new();
    private readonly ResultBudget _results = new();
    private readonly ValueCache _values;
    private readonly MvccWriter _writer;
    private readonly TxnExecutor _txns;
    private readonly LeaseExecutor _leaseCommands;
    private readonly RevocationTable _revocations;
    private readonly KeyOwnership _partition;
    private readonly MetadataTable _clusterMetadata;
    private readonly Compactor _compactor;
    private long _versionCount;
    private StoreMetadata _metadata;
    private AccessRules _access;
    private volatile StoreView _view;

    /// <summary>The changes that the removal of history has to make up for; null if none is unfinished.</summary>
    private long? _changesSinceSlice;

    /// <summary>Whether a change has begun and not ended. It stays true after an exception.</summary>
    private bool _isChanging;

    /// <summary>Opens the state in <paramref name="store"/>. Reads all of its keys to build the index.</summary>
    /// <param name="store">The store of the state.</param>
    /// <param name="cachedValueBytesMax">The maximum size of the value cache in bytes.</param>
    /// <param name="begunAs">
    /// The initial phase of the partition. The store contains the phase only after it has changed. Pass the same value on every replica and
    /// each time.
    /// </param>
    /// <exception cref="ArgumentException">The store has discarded its keys.</exception>
    public PartitionState(
        IStateStore store, long cachedValueBytesMax = 64 * 1024 * 1024, PartitionPhase begunAs = PartitionPhase.Serving)
        : this(store, begunAs, cachedValueBytesMax)
    {
        if (!store.HasKeys)
        {
            throw new ArgumentException("The store has discarded its keys to make room for a snapshot.", nameof(store));
        }

        _leases.Restore(store.LoadLeases());
        _versionCount = _writer.Restore(store.Scan(default, long.MaxValue), _metadata.Revision);
        _values.OnRestored();
        _view = Publish();
    }

    /// <summary>Opens everything except keys and leases.</summary>
    private PartitionState(IStateStore store, PartitionPhase begunAs, long cachedValueBytesMax)
    {
        ArgumentNullException.ThrowIfNull(store);
        _store = store;
        _values = new ValueCache(store, cachedValueBytesMax);
        _writer = new MvccWriter(store, _values, _leases, _changes);
        _txns = new TxnExecutor(_writer, _leases, _results);
        _compactor = new Compactor(store, _writer, _changes);
        _metadata = store.LoadMetadata();
        _clusterMetadata = new MetadataTable(store.LoadClusterMetadata(), _changes);
        _access = AccessRules.None.Next(_clusterMetadata.Current);
        _revocations = new RevocationTable(_changes);
        _leaseCommands = new LeaseExecutor(_writer, _leases, _revocations, _changes);
        _partition = new KeyOwnership(_writer, _leases, _compactor, _changes);
        RestoreRows(begunAs);
        _alarms.Restore(_metadata.Alarms);
        _writer.CompactRevision = _metadata.CompactRevision;
        _compactor.RemovedRevision = _metadata.RemovedRevision;
        _writer.Restore([], _metadata.Revision);
        _view = Publish();
    }

    /// <summary>Gets the index of the last applied log entry, which may not be committed to the store yet.</summary>
    public ulong AppliedIndex => _metadata.AppliedIndex;

    /// <summary>Gets the term of the last applied log entry.</summary>
    public ulong AppliedTerm => _metadata.AppliedTerm;

    /// <summary>Gets the Raft group's membership as of the applied index, in the log's encoding.</summary>
    public ReadOnlyMemory<byte> Membership => _metadata.Membership;

    /// <summary>Gets the state as of the last <see cref="Commit"/>, for readers on any thread.</summary>
    public StoreView View => _view;

    /// <summary>Gets or sets the maximum size of the value cache in bytes. For the applying thread.</summary>
    public long CachedValueBytesMax
    {
        get => _values.BytesMax;
        set => _values.BytesMax = value;
    }

    /// <summary>
    /// Gets or sets the memory for the keys that one command returns. Beyond it, the command is executed all the same, and returns an
    /// <see cref="OversizedResult"/>. So replicas can have different limits. For the applying thread.
    /// </summary>
    public long ResultBytesMax
    {
        get => _results.BytesMax;
        set => _results.BytesMax = value;
    }

    /// <summary>Gets the memory of the keys that the last command returned. For the applying thread.</summary>
    public long LastResultBytes => _results.IsExceeded ? 0 : _results.Bytes;

    /// <summary>Gets the number of changes of keys since the last <see cref="Commit"/>. For the applying thread.</summary>
    public int UncommittedChanges => _changes.Versions.Count + _changes.Received.Count;

    /// <summary>Gets their approximate size in the store. For the applying thread.</summary>
    public long UncommittedBytes => _changes.VersionBytes;

    /// <summary>Gets the active alarms. For the applying thread.</summary>
    public IReadOnlyList<Alarm> Alarms => _alarms.All;

    /// <summary>Gets the changes of the last applied command, in order. They are valid until the next command.</summary>
    public IReadOnlyList<KeyEvent> LastEvents => _writer.Events;

    /// <summary>
    /// Gets a value that indicates whether the last command deleted so many keys that <see cref="LastEvents"/> lacks some. Watches then
    /// read them from the history.
    /// </summary>
    public bool LacksLastEvents => _writer.LacksEvents;

    /// <summary>Gets a value that indicates whether compacted history has not been removed from the store yet.</summary>
    public bool HasCompactionWork => _compactor.HasWork && !_view.IsUnloaded;

    /// <summary>Gets the leases whose home is this partition, by id. For the applying thread.</summary>
    public IReadOnlyList<StoredLease> Leases => [.. AllLeases.Where(static lease => !lease.IsShadow)];

    /// <summary>Gets the shadows of other partitions' leases, by id. For the applying thread.</summary>
    public IReadOnlyList<StoredLease> Shadows => [.. AllLeases.Where(static lease => lease.IsShadow)];

    /// <summary>Gets the revoked leases that may still have keys in other partitions, by id. For the applying thread.</summary>
    public IReadOnlyList<PendingRevocation> PendingRevocations => _revocations.Pending;

    /// <summary>Gets the partitions of all <see cref="PendingRevocations"/>. For the applying thread.</summary>
    public IReadOnlyList<uint> RevokingPartitions => _revocations.Partitions;

    /// <summary>Gets the greatest token of a revocation that this partition applied. For the applying thread.</summary>
    public ulong LeaseWatermark => _revocations.Watermark;

    /// <summary>Gets the keys that the partition owns after the last command. For the applying thread.</summary>
    public Ownership Ownership => _partition.Ownership;

    /// <summary>Gets what applications have written since the state was opened. For any thread.</summary>
    public WriteLedger Writes { get; } = new();

    private IEnumerable<StoredLease> AllLeases => _leases.All.Select(static lease => lease.Stored);

    /// <summary>
    /// Opens a state without its keys and leases, to stand in until a snapshot is loaded. It cannot change, and its view
    /// <see cref="StoreView.IsUnloaded"/>.
    /// </summary>
    public static PartitionState OpenUnloaded(IStateStore store, PartitionPhase begunAs)
    {
        var state = new PartitionState(store, begunAs, cachedValueBytesMax: 0);
        state.Unload();
        return state;
    }

    /// <summary>Makes all views unreadable, so that the keys can leave the store. The state cannot change afterwards.</summary>
    public void Unload() => _writer.Compaction.IsUnloaded = true;

    /// <summary>Returns the most that the tombstones of a command add to the store. For the applying thread.</summary>
    public long EstimateDeletionBytes(Command command) => new StoredBytes(_writer.Tree, _leases).OfDeletions(command);

    /// <summary>Returns the most that a command adds to the store beyond its own size. For the applying thread.</summary>
    public long EstimateAddedBytes(Command command) =>
        EstimateDeletionBytes(command) + new StoredBytes(_writer.Tree, _leases).OfPuts(command)
        + (command is JoinPartCommand { IsLast: true } ? _partition.JoinParts.Bytes : 0);

    /// <summary>
    /// Gets the other partitions that may have keys of one of this partition's leases; null if the lease does not exist. For the applying
    /// thread.
    /// </summary>
    public PartitionSet? FindLeasePartitions(long id) =>
        _leases.TryFind(id, out var lease) && !lease.Stored.IsShadow ? lease.Stored.Partitions : null;

    /// <summary>
    /// Returns this partition's keys of a lease or shadow, in order; null if the lease does not exist. For the applying thread.
    /// </summary>
    public IReadOnlyCollection<byte[]>? FindLeaseKeys(long id) => _leases.TryFind(id, out var lease) ? lease.Keys : null;

    /// <summary>Finds a lease. For the applying thread.</summary>
    public StoredLease? FindLease(long id) => _leases.TryFind(id, out var lease) ? lease.Stored : null;

    /// <summary>Returns the number of an application's leases after the last command. For any thread.</summary>
    public long CountLeases(string application) => _leases.CountOf(application);

    /// <summary>Returns the application that owns a lease after the last command, or null. For any thread.</summary>
    public string? FindLeaseOwner(long id) => _leases.FindOwner(id);

    /// <summary>Returns the ids of an application's leases. It visits all leases. For the applying thread.</summary>
    public IReadOnlyList<long> ListLeases(string application) =>
        [.. AllLeases.Where(lease => lease.Owner == application).Select(static lease => lease.Id)];

    /// <summary>Returns the cost of listing the keys of a lease or shadow. For the applying thread.</summary>
    public WriteCost MeasureLeaseKeys(long id) =>
        _leases.TryFind(id, out var lease) ? WriteCost.OfList(lease.Keys.Count, lease.KeyBytes, keys: 0) : default;

    /// <summary>Returns the cost of listing all leases, and of examining their keys. For the applying thread.</summary>
    public WriteCost MeasureLeases() => WriteCost.OfList(_leases.All.Count, bytes: 0, _leases.KeyCount);

    /// <summary>
    /// Returns whether a user may write at least one of this partition's keys of a lease; null if there are none. For the applying thread.
    /// </summary>
    public bool? CanWriteAnyLeaseKey(long id, AccessRules rules, string user)
    {
        ArgumentNullException.ThrowIfNull(rules);
        return _leases.TryFind(id, out var lease) && lease.Keys.Count > 0 ? rules.CanWriteAnyKeyOf(user, lease) : null;
    }

    /// <summary>Returns whether a user may write all keys of a lease. It does not visit each key. For the applying thread.</summary>
    public bool CanWriteAllLeaseKeys(long id, AccessRules rules, string user) =>
        CanWriteAnyLeaseKey(id, rules, user) is null || (_leases.TryFind(id, out var lease) && rules.CanWriteAllKeysOf(user, lease));

    /// <summary>Returns whether a lease is among the <see cref="PendingRevocations"/>. For the applying thread.</summary>
    public bool IsRevocationPending(long id) => _revocations.IsPending(id);

    /// <summary>Finds the oldest and the newest <see cref="PendingRevocations"/> of a partition. For the applying thread.</summary>
    public IReadOnlyList<PendingRevocation> FindPendingRevocations(uint partition, int countMax) => _revocations.Find(partition, countMax);

    /// <summary>Applies the command of the log entry at <paramref name="index"/>.</summary>
    public ApplyResult Apply(ulong index, ulong term, Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        Advance(index, term);
        _writer.Begin();
        _results.Reset();
        var result = ApplyAlarmed(index, command);
        _writer.End();
        if (_access.FindApplicationName(command.Caller?.User) is { } application)
        {
            Writes.Add(application, _writer.Revision, _writer.Events);
        }

        _isChanging = false;
        return result with { Revision = _writer.Revision, Result = _results.IsExceeded ? new OversizedResult() : result.Result };
    }

    /// <summary>Advances the applied index past an entry without a command: an empty one, or a membership change.</summary>
    public void Skip(ulong index, ulong term, ReadOnlyMemory<byte>? membership = null)
    {
        Advance(index, term);
        _writer.Begin();
        if (membership is { } changed)
        {
            _metadata = _metadata with { Membership = changed };
        }

        _isChanging = false;
    }

    /// <summary>
    /// Removes a part of the compacted history with the next <see cref="Commit"/>. It sees only committed data, so call <see
    /// cref="Commit"/> between two calls; otherwise <see cref="HasCompactionWork"/> can stay true.
    /// </summary>
    /// <param name="changesMax">
    /// The number of changes to examine. Those that were committed since the previous part are added, so the removal is faster than any
    /// writes.
    /// </param>
    public void Compact(int changesMax)
    {
        BeginChange();
        var behind = _changesSinceSlice ?? 0;
        _compactor.RunSlice(changesMax + Math.Min(behind, CatchUpChangesMax), _metadata.Revision);
        _changesSinceSlice = HasCompactionWork ? Math.Max(0, behind - CatchUpChangesMax) : null;
        _isChanging = false;
    }

    /// <summary>Writes all changes since the last call to the store atomically, and publishes them to readers.</summary>
    /// <exception cref="InvariantViolationException">An earlier change has failed.</exception>
    public void Commit()
    {
        BeginChange();
        _metadata = _metadata with
        {
            Revision = _writer.Revision,
            CompactRevision = _writer.CompactRevision,
            RemovedRevision = _compactor.RemovedRevision,
        };
        _store.Commit(_changes, _metadata);
        _versionCount += _changes.Versions.Count + _changes.Received.Count - _changes.Removed.Count;
        _changesSinceSlice += _changes.Versions.Count + (_changes.VersionBytes / Compactor.BytesPerChange);
        _changes.Clear();
        _values.OnCommitted();
        _view = Publish();
        _writer.OnPublished();
        Writes.OnPublished();
        _isChanging = false;
    }

    /// <summary>Keeps the values in memory that readers got from the store since the last call. For the applying thread.</summary>
    public void KeepReadValues() => _values.TakeRead();

    private StoreView Publish() =>
        new(_writer.Tree.Publish(), _store, _values, _writer.Revision, _writer.Compaction)
        {
            Metadata = _clusterMetadata.Current,
            Access = _access,
            Ownership = _partition.Ownership,
            Received = _partition.Received,
            MemoryBytes = StateMemory.Estimate(_writer.Tree, _versionCount, _leases),
            HistoryMemoryBytes = StateMemory.EstimateHistory(_writer.Tree, _versionCount),
            DeletionBytes = new StoredBytes(_writer.Tree, _leases).OfAllDeletions(),
            VersionCount = _versionCount,
            IndexedKeys = _writer.Tree.KeyCount,
        };

    private void RestoreRows(PartitionPhase begunAs)
    {
        var ownership = Ownership.Whole with { Phase = begunAs };
        var received = ReceivedKeys.None;
        var revocations = new List<PendingRevocation>();
        ulong watermark = 0;
        foreach (var (key, row) in _store.LoadPartitionRows())
        {
            switch (key)
            {
                case PartitionRows.OwnershipKey:
                    ownership = PartitionRows.DecodeOwnership(row);
                    break;
                case PartitionRows.ReceivedKey:
                    received = PartitionRows.DecodeReceived(row);
                    break;
                case PartitionRows.WatermarkKey:
                    watermark = PartitionRows.DecodeNumber(row);
                    break;
                case PartitionRows.JoinedKey:
                    _writer.JoinedSub = checked((int)PartitionRows.DecodeNumber(row));
                    break;
                case var _ when key.StartsWith(PartitionRows.RevocationsBegin, StringComparison.Ordinal):
                    revocations.Add(PartitionRows.DecodeRevocation(row));
                    break;
                case var _ when key.StartsWith(PartitionRows.JoinPartsBegin, StringComparison.Ordinal):
                    _partition.JoinParts.Restore(row);
                    break;
                default:
                    throw new FormatException($"There is no row {key} about a partition.");
            }
        }

        _partition.Restore(ownership, received);
        _revocations.Restore(revocations, watermark);
    }

    private void BeginChange()
    {
        Invariant.Check(!_isChanging, $"A change after entry {_metadata.AppliedIndex} has failed, so the state may be wrong.");
        Invariant.Check(!_view.IsUnloaded, "A state without its keys cannot change.");
        _isChanging = true;
    }

    private void Advance(ulong index, ulong term)
    {
        Invariant.Check(
            index == _metadata.AppliedIndex + 1 && term >= _metadata.AppliedTerm,
            $"Entry {index}@{term} cannot be applied after {_metadata.AppliedIndex}@{_metadata.AppliedTerm}.");
        BeginChange();
        _metadata = _metadata with { AppliedIndex = index, AppliedTerm = term };
    }

    private ApplyResult ApplyAlarmed(ulong index, Command command)
    {
        // This includes the cluster's metadata: corrupt replicas could disagree on a condition and so on the members of the cluster. The
        // table stays readable, and clearing the alarm does not write to it.
        if (command is not AlarmCommand && _alarms.IsOn(AlarmKind.Corrupt))
        {
            return ApplyResult.Refused(ApplyError.Corrupt);
        }

        // Check ownership before space: the partition that owns the keys may have enough space.
        if (!Ownership.IsWhole && !IsWithinOwnership(command))
        {
            return ApplyResult.Refused(ApplyError.WrongPartition);
        }

        if (CommandAccess.Check(_access, command, _leases) is var refusal and not ApplyError.None)
        {
            return ApplyResult.Refused(refusal);
        }

        return _alarms.IsOn(AlarmKind.NoSpace) && NeedsSpace(command)
            ? ApplyResult.Refused(ApplyError.NoSpace)
            : ApplyChecked(index, command);
    }

    /// <summary>Checks the keys of client commands. Commands that move keys and leases check the phase themselves.</summary>
    private bool IsWithinOwnership(Command command) => command switch
    {
        PutCommand put => Ownership.Owns(put.Put.Key),
        DeleteRangeCommand delete => Ownership.Owns(delete.Delete.Range),
        TxnCommand txn => TxnScope.IsWithin(txn.Txn, Ownership),
        PartitionCommand or SharedLeaseCommand or AlarmCommand => true,
        _ => Ownership.Phase == PartitionPhase.Serving,
    };

    private ApplyResult ApplyChecked(ulong index, Command command)
    {
        switch (command)
        {
            case PutCommand put:
                var putError = _txns.Check(put.Put);
                return putError == ApplyError.None ? ApplyResult.Done(_txns.Execute(put.Put)) : ApplyResult.Refused(putError);
            case DeleteRangeCommand delete:
                return ApplyResult.Done(_txns.Execute(delete.Delete));
            case TxnCommand txn:
                var txnError = _txns.Execute(txn.Txn, out var txnResult);
                return txnError == ApplyError.None ? ApplyResult.Done(txnResult) : ApplyResult.Refused(txnError);
            case CompactCommand compact:
                return ApplyCompact(compact);
            case LeaseGrantCommand grant:
                return _leaseCommands.Grant(grant, index);
            case LeaseRevokeCommand revoke:
                return _leaseCommands.Revoke(revoke, index);
            case LeaseCheckpointCommand checkpoint:
                return _leaseCommands.Checkpoint(checkpoint);
            case SharedLeaseCommand lease:
                return _leaseCommands.Apply(lease, index, Ownership.Phase);
            case PartitionCommand partition:
                return _partition.Apply(partition);
            case AlarmCommand alarm:
                var concerned = _alarms.Apply(alarm);
                _metadata = _metadata with { Alarms = _alarms.All };
                return new ApplyResult(ApplyError.None, null, 0, concerned);
            case MetadataWriteCommand metadata:
                var written = _clusterMetadata.Apply(metadata);
                _access = _access.Next(_clusterMetadata.Current);
                return ApplyResult.Done(written);
            default:
                throw new InvariantViolationException($"A {command.GetType().Name} cannot be applied.");
        }
    }

    private ApplyResult ApplyCompact(CompactCommand compact)
    {
        if (compact.Revision > _writer.Revision)
        {
            return ApplyResult.Refused(ApplyError.FutureRevision);
        }

        if (compact.Revision <= _writer.CompactRevision)
        {
            return ApplyResult.Refused(ApplyError.Compacted);
        }

        _writer.CompactRevision = compact.Revision;
        _partition.OnCompacted();
        Writes.OnCompacted(compact.Revision);
        return ApplyResult.Done(null);
    }

    /// <summary>
    /// Returns whether a command is rejected without free space: client writes are. The cluster's metadata are not, since a full cluster
    /// must still be able to start, nor are commands that move keys or leases, which may free space.
    /// </summary>
    private static bool NeedsSpace(Command command) =>
        command is PutCommand or LeaseGrantCommand { IgnoresQuota: false }
        || (command is TxnCommand { IgnoresQuota: false } txn && HasPut(txn.Txn));

    private static bool HasPut(TxnOperation txn) => HasPut(txn.Success) || HasPut(txn.Failure);

    private static bool HasPut(IReadOnlyList<Operation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            if (operations[i] is PutOperation || (operations[i] is TxnOperation inner && HasPut(inner)))
            {
                return true;
            }
        }

        return false;
    }
}
