using Coordination.Raft.Identity;
using Coordination.Raft.Members;

namespace Coordination.Raft.Log;

/// <summary>
/// The log of one replica: the entries since the last compaction, the memberships in them, and the progress of committing, applying and
/// writing. Owned by <see cref="RaftCore"/>. Independent of roles and messages.
/// </summary>
/// <remarks>
/// Invariant: <c>base &lt;= applied &lt;= handed out &lt;= committed &lt;= last</c>. Entries that were handed out to the state machine are
/// durable.
/// </remarks>
internal sealed class RaftLog
{
    private readonly EntryBuffer _entries = new();
    private readonly Durability _durability;
    private readonly MembershipHistory _memberships;
    private LogIndex _baseIndex;
    private Term _baseTerm;
    private LogIndex _handedOut;
    private LogIndex _issued;
    private SnapshotMetadata? _snapshotToIssue;

    public RaftLog(RestoredState state)
    {
        _baseIndex = state.Snapshot.Index;
        _baseTerm = state.Snapshot.Term;
        _memberships = new MembershipHistory(_baseIndex, state.Snapshot.Membership);
        foreach (var entry in state.Entries)
        {
            AddAtEnd(entry);
        }

        _issued = LastIndex;
        _durability = new Durability(LastIndex);
        Applied = LogIndex.Max(state.Applied, _baseIndex);
        _handedOut = Applied;
        NeedsSnapshot = state.NeedsSnapshot;
        Committed = LogIndex.Max(state.HardState.Commit, Applied);
        CheckOrder();
    }

    /// <summary>Gets the index up to which the log is compacted.</summary>
    public LogIndex BaseIndex => _baseIndex;

    public LogIndex LastIndex => _baseIndex + _entries.Count;

    public Term LastTerm => _entries.Count == 0 ? _baseTerm : _entries[_entries.Count - 1].Term;

    public LogIndex Committed { get; private set; }

    public LogIndex Applied { get; private set; }

    public LogIndex Durable => _durability.Index;

    public long Bytes => _entries.Bytes;

    public Membership Membership => _memberships.Latest;

    /// <summary>Gets the latest membership that is known to be committed.</summary>
    public Membership CommittedMembership => _memberships.At(Committed);

    public LogIndex MembershipIndex => _memberships.LatestIndex;

    public Durability Durability => _durability;

    /// <summary>Gets a value that indicates whether some entries or a snapshot are not in a write request yet.</summary>
    public bool HasUnissued => _issued < LastIndex || _snapshotToIssue is not null;

    /// <summary>Gets a value that indicates whether committed and durable entries can be handed out to the state machine.</summary>
    public bool HasCommittedToApply => !IsApplyPaused && !NeedsSnapshot && _handedOut < LogIndex.Min(Committed, Durable);

    /// <summary>Gets a value that indicates whether the state machine cannot take entries now.</summary>
    public bool IsApplyPaused { get; private set; }

    /// <summary>Gets or sets a value that indicates whether the state machine is gone until a snapshot replaces the log.</summary>
    public bool NeedsSnapshot { get; set; }

    /// <summary>
    /// Returns the term of an entry, or of the compacted one right before the first; null if the index is outside of the log.
    /// </summary>
    public Term? FindTerm(LogIndex index)
    {
        if (index == _baseIndex)
        {
            return _baseTerm;
        }

        return index < _baseIndex || index > LastIndex ? null : _entries[PositionOf(index)].Term;
    }

    /// <summary>Returns the term of an existing entry.</summary>
    public Term TermAt(LogIndex index)
    {
        var term = FindTerm(index);
        Invariant.Check(term.HasValue, $"Entry {index} is outside the log ({_baseIndex}, {LastIndex}].");
        return term.Value;
    }

    /// <summary>Returns whether the entry at <paramref name="index"/> has this term.</summary>
    public bool Matches(LogIndex index, Term term) => FindTerm(index) == term;

    /// <summary>Returns whether a log with this last entry is at least as up to date as this one (Raft paper, section 5.4.1).</summary>
    public bool IsUpToDate(LogIndex lastIndex, Term lastTerm) =>
        lastTerm > LastTerm || (lastTerm == LastTerm && lastIndex >= LastIndex);

    /// <summary>
    /// Returns the highest position, at most <paramref name="index"/>, whose term is at most <paramref name="term"/>. A log with that term
    /// at that index may agree with this one up to there. This skips a whole term instead of one entry in each exchange.
    /// </summary>
    public LogIndex FindAgreement(LogIndex index, Term term)
    {
        for (var candidate = LogIndex.Min(index, LastIndex); candidate > _baseIndex; candidate = candidate.Previous())
        {
            if (TermAt(candidate) <= term)
            {
                return candidate;
            }
        }

        return LogIndex.Min(index, _baseIndex);
    }

    /// <summary>Appends an entry of this leader. Returns whether the membership changed.</summary>
    public bool Append(Entry entry)
    {
        Invariant.Check(entry.Index == LastIndex.Next(), $"Entry {entry} does not follow the last entry {LastIndex}.");
        return AddAtEnd(entry);
    }

    /// <summary>
    /// Appends a leader's entries, whose predecessor must match. Existing entries stay if they are equal; the log is truncated at the first
    /// difference.
    /// </summary>
    public AppendEffect AppendFromLeader(ReadOnlySpan<Entry> entries)
    {
        var known = 0;
        while (known < entries.Length && (entries[known].Index <= _baseIndex || Matches(entries[known].Index, entries[known].Term)))
        {
            known++;
        }

        var fresh = entries[known..];
        if (fresh.IsEmpty)
        {
            return AppendEffect.None;
        }

        var effect = AppendEffect.None;
        if (fresh[0].Index <= LastIndex)
        {
            effect |= AppendEffect.Truncated;
            effect |= Truncate(fresh[0].Index) ? AppendEffect.MembershipChanged : AppendEffect.None;
        }

        foreach (var entry in fresh)
        {
            effect |= Append(entry) ? AppendEffect.MembershipChanged : AppendEffect.None;
        }

        return effect;
    }

    /// <summary>Advances the commit index. Lower values are ignored.</summary>
    public void CommitTo(LogIndex index)
    {
        Invariant.Check(
            index <= LastIndex,
            $"Entry {index} is committed, but this log ends at {LastIndex}: acknowledged entries were lost from this replica's disk.");
        Committed = LogIndex.Max(Committed, index);
        CheckOrder();
    }

    /// <summary>
    /// Returns the next committed entries to apply, with a size of at most <paramref name="maxBytes"/> unless a single entry is larger.
    /// </summary>
    public ReadOnlyMemory<Entry> TakeCommitted(long maxBytes)
    {
        var slice = Slice(_handedOut.Next(), LogIndex.Min(Committed, Durable), maxBytes, int.MaxValue);
        _handedOut += slice.Length;
        CheckOrder();
        return slice;
    }

    /// <summary>Takes back the entries that are not applied, and hands out none until <see cref="ResumeApply"/>.</summary>
    public void PauseApply() => (_handedOut, IsApplyPaused) = (Applied, true);

    public void ResumeApply() => IsApplyPaused = false;

    /// <summary>Called when the state machine has applied everything up to <paramref name="index"/>.</summary>
    public void AppliedTo(LogIndex index)
    {
        Invariant.Check(index <= _handedOut, $"Entry {index} was reported applied, but only {_handedOut} was handed out.");
        Applied = LogIndex.Max(Applied, index);
    }

    /// <summary>Returns entries from <paramref name="first"/> on within the limits, and at least one if it exists.</summary>
    public ReadOnlyMemory<Entry> Slice(LogIndex first, LogIndex last, long maxBytes, int maxCount)
    {
        if (first > last)
        {
            return default;
        }

        var position = PositionOf(first);
        var available = (int)Math.Min(last - first + 1, maxCount);
        var count = 0;
        for (long bytes = 0; count < available; count++)
        {
            bytes += _entries[position + count].SizeBytes;
            if (bytes > maxBytes && count > 0)
            {
                break;
            }
        }

        return _entries.Slice(position, count);
    }

    /// <summary>Returns the next write with everything that is not in an earlier one, and its number.</summary>
    public long IssueWrite(out SnapshotMetadata? snapshot, out ReadOnlyMemory<Entry> entries)
    {
        snapshot = _snapshotToIssue;
        entries = Slice(_issued.Next(), LastIndex, long.MaxValue, int.MaxValue);
        _snapshotToIssue = null;
        _issued = LastIndex;
        return _durability.Issue(LastIndex);
    }

    /// <summary>Removes the entries up to <paramref name="index"/>.</summary>
    public void Compact(LogIndex index)
    {
        if (index <= _baseIndex)
        {
            return;
        }

        Invariant.Check(index <= Applied, $"The log cannot be compacted to {index}: only {Applied} is applied.");
        _memberships.Compact(index);
        var term = TermAt(index);
        _entries.RemoveFirst((int)(index - _baseIndex));
        _baseIndex = index;
        _baseTerm = term;
        CheckOrder();
    }

    /// <summary>Returns the metadata of a snapshot of the state machine at <paramref name="index"/>.</summary>
    public SnapshotMetadata Describe(LogIndex index)
    {
        Invariant.Check(
            index >= _baseIndex && index <= Applied,
            $"A snapshot at {index} cannot be described: the log starts after {_baseIndex} and {Applied} is applied.");
        return new SnapshotMetadata(index, TermAt(index), _memberships.At(index));
    }

    /// <summary>Replaces the log with a snapshot that is ahead of it or contradicts it.</summary>
    public void Restore(SnapshotMetadata snapshot)
    {
        Invariant.Check(
            snapshot.Index > Committed, $"A snapshot at {snapshot.Index} would take back entries committed up to {Committed}.");
        _durability.Truncate(new LogIndex(1));
        _entries.KeepFirst(0);
        _baseIndex = snapshot.Index;
        _baseTerm = snapshot.Term;
        _memberships.Reset(snapshot.Index, snapshot.Membership);
        _snapshotToIssue = snapshot;
        _issued = snapshot.Index;
        _handedOut = snapshot.Index;
        Applied = snapshot.Index;
        Committed = snapshot.Index;
        (IsApplyPaused, NeedsSnapshot) = (false, false);
        CheckOrder();
    }

    private bool Truncate(LogIndex first)
    {
        Invariant.Check(
            first > Committed, $"A leader's entries would replace entry {first}, but everything up to {Committed} is committed.");
        _entries.KeepFirst(PositionOf(first));
        _durability.Truncate(first);
        _issued = LogIndex.Min(_issued, first.Previous());
        return _memberships.Truncate(first);
    }

    private bool AddAtEnd(Entry entry)
    {
        Invariant.Check(
            entry.Index == LastIndex.Next() && entry.Term >= LastTerm,
            $"Entry {entry} cannot follow entry {LastIndex}@{LastTerm}.");
        _entries.Add(entry);
        if (entry.Kind != EntryKind.Membership)
        {
            return false;
        }

        _memberships.Add(entry.Index, MembershipEntry.Decode(entry.Data).Membership);
        return true;
    }

    private int PositionOf(LogIndex index) => (int)(index - _baseIndex) - 1;

    private void CheckOrder() =>
        Invariant.Check(
            _baseIndex <= Applied && Applied <= _handedOut && _handedOut <= Committed && Committed <= LastIndex,
            $"The log is out of order: base {_baseIndex}, applied {Applied}, handed out {_handedOut}, committed {Committed}, "
            + $"last {LastIndex}.");
}
