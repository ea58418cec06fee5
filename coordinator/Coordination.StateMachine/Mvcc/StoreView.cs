using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// An immutable view of the state after a command, for readers on any thread. It has a snapshot of the index; values come from memory or
/// from the store.
/// </summary>
public sealed class StoreView
{
    private readonly KeyTreeSnapshot _index;
    private readonly IStateStore _store;
    private readonly ValueCache _values;
    private readonly CompactionMark _compaction;

    internal StoreView(KeyTreeSnapshot index, IStateStore store, ValueCache values, long revision, CompactionMark compaction)
    {
        _index = index;
        _store = store;
        _values = values;
        _compaction = compaction;
        Revision = revision;
        CompactRevision = compaction.Revision;
    }

    /// <summary>Gets the current revision.</summary>
    public long Revision { get; }

    /// <summary>Gets the oldest readable revision.</summary>
    public long CompactRevision { get; }

    /// <summary>Gets the number of existing keys.</summary>
    public long KeyCount => _index.LiveCount;

    /// <summary>
    /// Gets the approximate memory that the state needs at any time, also right after a start. Values are not included, since they can be
    /// read from the store.
    /// </summary>
    public long MemoryBytes { get; internal init; }

    /// <summary>Gets the part of <see cref="MemoryBytes"/> that a compaction can free.</summary>
    public long HistoryMemoryBytes { get; internal init; }

    /// <summary>Gets the approximate space in the store that deleting all keys takes, because tombstones have their names again.</summary>
    public long DeletionBytes { get; internal init; }

    /// <summary>Gets the number of versions in the store: one for each existing key, and the history.</summary>
    public long VersionCount { get; internal init; }

    /// <summary>Gets the revision up to which history is removed, or soon will be. A copy of moved keys can delay it.</summary>
    public long RemovalRevision => Math.Min(CompactRevision, Ownership.HoldRevision);

    /// <summary>
    /// Gets a value that indicates whether a compaction happened since the view was taken. If a read then returns
    /// <see cref="ApplyError.Compacted"/>, repeat it with a newer view before you answer a client.
    /// </summary>
    public bool IsOvertaken => _compaction.Revision != CompactRevision || IsUnloaded;

    /// <summary>
    /// Gets a value that indicates whether the keys have made room for a snapshot. All reads of keys then fail as if a compaction had
    /// overtaken the view.
    /// </summary>
    public bool IsUnloaded => _compaction.IsUnloaded;

    /// <summary>Gets the cluster's metadata in this view.</summary>
    public MetadataSnapshot Metadata { get; internal init; } = MetadataSnapshot.Empty;

    /// <summary>Gets the rules of access control in this view.</summary>
    public AccessRules Access { get; internal init; } = AccessRules.None;

    /// <summary>Gets the keys that the partition owns in this view. Requests for others are rejected.</summary>
    public Ownership Ownership { get; internal init; } = Ownership.Whole;

    /// <summary>Gets the progress of a new partition that receives its first keys.</summary>
    public ReceivedKeys Received { get; internal init; } = ReceivedKeys.None;

    /// <summary>Gets the work that one write may take. It is always enough to sort all keys once.</summary>
    public long WriteStepsMax => WriteCost.StepsAllowed + ((1 + WriteCost.SortSteps) * IndexedKeys);

    /// <summary>Gets the number of keys in the index, including tombstones.</summary>
    public long IndexedKeys { get; internal init; }

    internal KeyTreeSnapshot Index => _index;

    /// <summary>Reads a range.</summary>
    /// <param name="operation">The request.</param>
    /// <param name="result">The result, on success.</param>
    /// <returns>
    /// None, or the reason for a rejection: the revision is compacted (see <see cref="IsOvertaken"/>) or in the future, or the partition
    /// does not own all keys of the range.
    /// </returns>
    public ApplyError Read(RangeOperation operation, out RangeResult result) => Read(operation, null, out result);

    /// <summary>Reads a range within a budget. The result is invalid if the budget is exceeded afterwards.</summary>
    public ApplyError Read(RangeOperation operation, ResultBudget? budget, out RangeResult result)
    {
        ArgumentNullException.ThrowIfNull(operation);
        return new RangeReader(this, budget).Read(operation, out result);
    }

    /// <summary>Returns the number of existing keys that the ranges of a write delete at most.</summary>
    public long CountDeletions(Operation operation) => operation switch
    {
        DeleteRangeOperation { Range.IsSingleKey: false } delete => _index.CountLive(delete.Range),
        TxnOperation txn => Math.Max(CountDeletions(txn.Success), CountDeletions(txn.Failure)),
        _ => 0,
    };

    /// <summary>Estimates the memory for the keys and values that a write loads, such as previous values and ranges.</summary>
    public long EstimateLoadedBytes(Operation operation) => ResultBudget.Estimate(_index, operation);

    /// <summary>Estimates what it takes at most to apply a write to this state.</summary>
    public WriteCost EstimateCost(Operation operation) => new WriteEstimator(this).Estimate(operation);

    /// <summary>Counts the keys in the ranges of a write, including deleted ones, without a scan. It stops above a limit.</summary>
    public long CountScannedKeys(Operation operation, long limit) => WriteEstimator.CountScannedKeys(_index, operation, limit);

    /// <summary>Estimates the work of a write that follows others, which are not in this view yet.</summary>
    public WriteWork EstimateWork(Operation operation) => new WriteEstimator(this).EstimateWork(operation);

    /// <summary>
    /// Reads keys that were moved to another partition, for that partition to copy them. They stay readable until the copy is finished,
    /// regardless of ownership and compaction.
    /// </summary>
    /// <param name="prefix">The moved prefix.</param>
    /// <param name="after">The last key that was read; empty for none.</param>
    /// <param name="keysMax">The maximum number of keys to return.</param>
    /// <param name="bytesMax">The approximate maximum size of the returned keys and values. The last key may exceed it.</param>
    /// <returns>The keys in order; empty after the last one; null if the prefix has no unfinished copy.</returns>
    public IReadOnlyList<StoredVersion>? ReadDelegated(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> after, int keysMax, long bytesMax) =>
        Ownership.FindCopy(prefix) is { } copy
            ? new CopyReader(this, copy.Revision).Read(After(KeyRange.OfPrefix(copy.Prefix), after), keysMax, bytesMax)
            : null;

    /// <summary>Returns the length of a key's current value; 0 if the key does not exist.</summary>
    public int GetValueLength(ReadOnlySpan<byte> key) => _index.Find(key) is { IsTombstone: false } newest ? newest.ValueLength : 0;

    /// <summary>Returns the lease of a key: 0 for none, and null if the key does not exist.</summary>
    public long? FindLease(ReadOnlySpan<byte> key) => _index.Find(key) is { IsTombstone: false } newest ? newest.Lease : null;

    /// <summary>Returns the size of a key for the budgets of applications; 0 if the key does not exist.</summary>
    public long MeasureKey(ReadOnlySpan<byte> key) => ResultBudget.SizeOf(_index.Find(key), hasValue: true);

    /// <summary>Reads the keys of a range at a revision, in parts of a limited size.</summary>
    /// <param name="range">The range.</param>
    /// <param name="revision">The revision, not greater than that of the view.</param>
    /// <param name="after">The last key that was read; empty for none.</param>
    /// <param name="keysMax">The maximum number of keys to return.</param>
    /// <param name="bytesMax">The approximate maximum size of the returned keys and values. The last key may exceed it.</param>
    /// <returns>The keys in order; empty after the last one; null if a compaction has removed data of the revision.</returns>
    public IReadOnlyList<StoredVersion>? ReadPart(KeyRange range, long revision, ReadOnlySpan<byte> after, int keysMax, long bytesMax) =>
        new CopyReader(this, revision).Read(After(range, after), keysMax, bytesMax);

    /// <summary>
    /// Reads the changes from a revision on. Reads at least one revision, and only whole ones, until a limit is reached.
    /// </summary>
    /// <param name="from">The first revision.</param>
    /// <param name="changesMax">The approximate maximum number of changes to read.</param>
    /// <param name="bytesMax">The approximate maximum size of the returned events.</param>
    /// <param name="wants">A filter for the keys of returned events.</param>
    /// <param name="slice">The events, on success.</param>
    /// <param name="revisionEventsMax">The slice ends before a revision with more events. Read it with <see cref="ReadRevision"/>.</param>
    /// <returns>
    /// None, or the reason for a rejection: the revision is compacted, possibly after the view was taken, or the partition does not serve.
    /// The history of moved keys ends at the revision from <see cref="Ownership.FindMoved(KeyRange)"/>.
    /// </returns>
    public ApplyError ReadHistory(
        long from, int changesMax, long bytesMax, Func<ReadOnlySpan<byte>, bool> wants, out HistorySlice slice,
        int revisionEventsMax = int.MaxValue)
    {
        ArgumentNullException.ThrowIfNull(wants);
        if (Ownership.Phase == PartitionPhase.Receiving)
        {
            slice = default;
            return ApplyError.WrongPartition;
        }

        return new HistoryReader(this, _store).Read(from, changesMax, bytesMax, revisionEventsMax, wants, out slice);
    }

    /// <summary>Reads the events of one revision one at a time, so that they need not fit into memory together.</summary>
    /// <param name="revision">The revision, not greater than that of the view.</param>
    /// <param name="wants">A filter for the keys of the events.</param>
    /// <param name="take">Receives each event.</param>
    /// <returns>False if the revision is compacted, so that events may be missing.</returns>
    public bool ReadRevision(long revision, Func<ReadOnlySpan<byte>, bool> wants, Action<KeyEvent> take)
    {
        ArgumentNullException.ThrowIfNull(wants);
        ArgumentNullException.ThrowIfNull(take);
        return new HistoryReader(this, _store).ReadRevision(revision, wants, take);
    }

    /// <summary>Returns the key before an event; null if it did not exist or is compacted.</summary>
    public KeyValue? FindBefore(KeyEvent happened) =>
        happened.Before.Version is { } version && FindValue(version) is { } value
            ? new KeyValue(version.Key, value, version.CreateRevision, version.Modified.Main, version.Version, version.Lease)
            : null;

    /// <summary>Checks whether a caller may execute a transaction that only reads.</summary>
    public ApplyError CheckAccess(CommandCaller? caller, TxnOperation txn) => CommandAccess.Check(Access, caller, txn);

    /// <summary>Executes a transaction whose operations are only range requests, without nested transactions.</summary>
    /// <param name="txn">The transaction.</param>
    /// <param name="result">The result, on success.</param>
    /// <inheritdoc cref="Read(RangeOperation, out RangeResult)" path="/returns"/>
    public ApplyError Read(TxnOperation txn, out TxnResult? result) => Read(txn, null, out result);

    /// <summary>Executes such a transaction within a budget. The result is invalid if the budget is exceeded afterwards.</summary>
    public ApplyError Read(TxnOperation txn, ResultBudget? budget, out TxnResult? result)
    {
        ArgumentNullException.ThrowIfNull(txn);
        return ReadOnlyTxn.Execute(this, txn, budget, out result);
    }

    /// <summary>
    /// Computes a hash over all history that is readable at a revision. Replicas with the same history and <see cref="CompactRevision"/>
    /// get the same hash. It reads the whole store up to the revision, which takes a second or two for a million changes.
    /// </summary>
    /// <param name="revision">The revision; 0 or less for the current one.</param>
    /// <param name="hash">The hash, on success.</param>
    /// <inheritdoc cref="Read(RangeOperation, out RangeResult)" path="/returns"/>
    public ApplyError Hash(long revision, out uint hash)
    {
        hash = 0;
        var resolved = Resolve(revision);
        if (resolved > Revision)
        {
            return ApplyError.FutureRevision;
        }

        if (resolved < CompactRevision)
        {
            return ApplyError.Compacted;
        }

        hash = HistoryHash.Compute(this, _store, resolved);
        return IsOvertaken ? ApplyError.Compacted : ApplyError.None;
    }

    /// <summary>
    /// Returns whether the data read at a revision was complete, because no compaction has started to remove it.
    /// </summary>
    internal bool IsIntact(long revision) => revision >= _compaction.Revision && !IsUnloaded;

    /// <summary>Returns whether the data read for a copy was complete. It may already be compacted for clients.</summary>
    internal bool IsKept(long revision) => revision >= _compaction.RemovalRevision && !IsUnloaded;

    /// <summary>Resolves the revision of a request: 0 or less means the current one.</summary>
    internal long Resolve(long revision) => revision <= 0 ? Revision : revision;

    private static KeyRange After(KeyRange range, ReadOnlySpan<byte> key) =>
        key.IsEmpty ? range : KeyRange.Between([.. key, 0], range.End);

    internal ReadOnlyMemory<byte>? FindValue(KeyVersion version) => _values.Find(version);

    private long CountDeletions(IReadOnlyList<Operation> operations)
    {
        long count = 0;
        for (var i = 0; i < operations.Count; i++)
        {
            count += CountDeletions(operations[i]);
        }

        return count;
    }
}
