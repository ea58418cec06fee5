using System.Diagnostics;
using Coordination.Raft.Log;
using Coordination.Replication.Leases;
using Coordination.Replication.Metadata;
using Coordination.Replication.Network;
using Coordination.Replication.Observing;
using Coordination.Replication.Proposals;
using Coordination.Replication.Repairs;
using Coordination.Replication.Waiting;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Coordination.Storage.Files;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication;

/// <summary>
/// Applies committed entries to the state machine in batches, and notifies readers, watches and proposers in the right order. Only the
/// replica's loop uses it, except for members whose name begins with <c>Published</c>.
/// </summary>
internal sealed class Applier(
    PartitionState initial, LeaseTimers leases, WatchHub watches, PartitionReplicaOptions options, ILogger logger)
{
    /// <summary>The number of changed keys at which a batch is committed in parts. A few short entries can delete all keys.</summary>
    private const int UncommittedChangesMax = 10_000;

    /// <summary>The same limit for keys and values. A short put that keeps its value stores that value again.</summary>
    private const long UncommittedBytesMax = 4L << 20;

    private readonly List<(PendingProposal Proposal, ApplyResult Result)> _answers = [];
    private List<AppliedWrite> _writes = [];
    private ulong _publishedIndex = initial.AppliedIndex;
    private Ownership _publishedOwnership = initial.View.Ownership;
    private long _revision = initial.View.Revision;
    private volatile IReadOnlyList<Alarm> _publishedAlarms = initial.Alarms;
    private volatile PartitionState _state = initial;

    /// <summary>Gets the number of the partition, for messages.</summary>
    public uint Partition { get; init; }

    /// <summary>Gets the data directory, for messages.</summary>
    public string DataDirectory { get; init; } = string.Empty;

    /// <summary>Gets the optional observation of the replica.</summary>
    public ReplicaObservation? Observation { get; init; }

    public PartitionState State => _state;

    public LeaseTimers Leases => leases;

    public WatchHub Watches => watches;

    public WaiterTable Waiters { get; } = new(initial.View);

    public MetadataSignal MetadataChanges { get; } = new(initial.View.Metadata.Version);

    public ReplicaCounters Counters { get; } = new();

    /// <summary>Gets the wait of a commit, which blocks when the store cannot flush its memory. Thread-safe.</summary>
    public DiskWait CommitWait { get; } = new();

    public StoreView View => _state.View;

    public ulong PublishedIndex => Volatile.Read(ref _publishedIndex);

    public IReadOnlyList<Alarm> PublishedAlarms => _publishedAlarms;

    public bool IsCorrupt => _publishedAlarms is { Count: > 0 } alarms && alarms.Any(static alarm => alarm.Kind == AlarmKind.Corrupt);

    /// <summary>Gets the size of the entries applied since the start.</summary>
    public long AppliedBytes { get; private set; }

    /// <summary>Gets the size of the changes of keys since the start, which short entries can make much larger.</summary>
    public long StoredBytes { get; private set; }

    /// <summary>Gets the size of the changes for which the last batch has stopped, because the disk lacks space; otherwise 0.</summary>
    public long WaitingBytes { get; private set; }

    /// <summary>Applies a batch of entries, and completes their proposals.</summary>
    /// <returns>The applied entries: all, unless there are <see cref="WaitingBytes"/>.</returns>
    /// <exception cref="UnreadableEntryException">
    /// An entry cannot be decoded. Those before it are applied, and their proposals are completed.
    /// </exception>
    public ReadOnlySpan<Entry> Apply(ReadOnlySpan<Entry> entries, ProposalTracker proposals, ForwardTracker forwards)
    {
        var began = Stopwatch.GetTimestamp();
        UnreadableEntryException? unreadable = null;

        // A proposal leaves the tracker when it gets here, so adding it must not fail.
        _answers.EnsureCapacity(entries.Length);
        _state.ResultBytesMax = options.ResultBytesMax;
        var tightDisk = options is { Disk.IsTight: true, IsWitness: false } ? options.Disk : null;
        var (applied, bytesBefore) = (0, AppliedBytes);
        WaitingBytes = 0;
        foreach (var entry in entries)
        {
            if (_state.UncommittedChanges >= UncommittedChangesMax || _state.UncommittedBytes >= UncommittedBytesMax)
            {
                Commit();
            }

            var command = entry.Kind == EntryKind.Command ? proposals.FindCommand(entry) : null;
            if (entry.Kind == EntryKind.Command && command is null && !TryDecode(entry, out command, out unreadable))
            {
                break;
            }

            if (tightDisk is not null && command is not null && entry.SizeBytes + _state.EstimateAddedBytes(command) is var bytes
                && tightDisk.FindMissingToApply(_state.UncommittedBytes + bytes) > 0)
            {
                WaitingBytes = bytes;
                break;
            }

            var result = Apply(entry, command, proposals);
            forwards.Add(entry.Index, entry.Term, result);
            forwards.LimitResults(result is null ? 0 : _state.LastResultBytes, options.ResultBytesMax);
            AppliedBytes += entry.SizeBytes;
            applied++;
            if (Observation?.BeginsAfter(entry) == true)
            {
                Commit();
                Observation.Begin(View);
            }
        }

        Commit();
        options.Disk?.OnApplied(AppliedBytes - bytesBefore);
        var took = Stopwatch.GetElapsedTime(began);
        if (took > options.WarningApplyDuration)
        {
            Counters.OnSlowApply();
            ReplicaLog.SlowApply(logger, took.TotalMilliseconds, applied, _state.AppliedIndex);
        }

        return unreadable is null ? entries[..applied] : throw unreadable;
    }

    /// <summary>Lets go of the keys, to make room for a snapshot.</summary>
    /// <param name="unloaded">The same state without them.</param>
    public void Unload(PartitionState unloaded)
    {
        _state.Unload();
        _state = unloaded;
        Waiters.Publish(View, writes: null);
        Observation?.Begin(View);
    }

    /// <summary>Replaces the state with that of a snapshot.</summary>
    public void Replace(PartitionState state)
    {
        _state = state;
        _publishedAlarms = state.Alarms;
        _publishedOwnership = state.View.Ownership;
        _revision = state.View.Revision;
        Volatile.Write(ref _publishedIndex, state.AppliedIndex);
        MetadataChanges.Publish(state.View.Metadata.Version);
        watches.Missed();
        Waiters.Publish(View, writes: null);
        Observation?.Begin(View);
        leases.Replaced();
    }

    /// <summary>Removes a part of the compacted history.</summary>
    public void Compact(int changesMax)
    {
        _state.Compact(changesMax);
        CommitState();
        Waiters.Publish(View, _writes);
    }

    /// <summary>
    /// Completes the proposals whose commands are applied but maybe not committed to the store, with an unknown outcome. Nothing is applied
    /// afterwards.
    /// </summary>
    public void EndAll(ProposalEnd end)
    {
        foreach (var (proposal, _) in _answers)
        {
            proposal.TrySetResult(new ProposalOutcome(end, default, _state.AppliedTerm));
        }

        _answers.Clear();
        MetadataChanges.Stop();
        Observation?.Stop();
    }

    /// <summary>Commits the applied commands, and notifies readers, watches and proposers.</summary>
    private void Commit()
    {
        if (options.MemoryShare is { } share)
        {
            _state.CachedValueBytesMax = share();
        }

        var committing = Stopwatch.GetTimestamp();
        CommitState();
        options.StateCommitted?.Invoke(Stopwatch.GetElapsedTime(committing));
        Volatile.Write(ref _publishedIndex, _state.AppliedIndex);
        MetadataChanges.Publish(View.Metadata.Version);
        var writes = _writes;

        // Keys that move between partitions have no events.
        Observation?.Current?.OnCommitted(
            View, ReferenceEquals(_publishedOwnership, View.Ownership) && !writes.Exists(static write => write.IsLarge));
        if (_writes.Count > 0)
        {
            watches.Publish(_writes);
            _writes = [];
        }

        if (!ReferenceEquals(_publishedOwnership, View.Ownership))
        {
            _publishedOwnership = View.Ownership;
            watches.OwnershipChanged();
        }

        foreach (var (proposal, result) in _answers)
        {
            proposal.TrySetResult(new ProposalOutcome(ProposalEnd.Applied, result, _state.AppliedTerm));
        }

        _answers.Clear();

        // After the proposals, so that a lock stream sends a release and the next grant in one response.
        Waiters.Publish(View, writes);
    }

    private void CommitState()
    {
        StoredBytes += _state.UncommittedBytes;
        CommitWait.Begin();
        _state.Commit();
        CommitWait.End();
    }

    private bool TryDecode(Entry entry, out Command? command, out UnreadableEntryException? unreadable)
    {
        try
        {
            command = CommandCodec.Decode(entry.Data);
            unreadable = null;
            return true;
        }
        catch (FormatException reason)
        {
            command = null;
            var position = new EntryPosition(Partition, entry.Index.Value, entry.Term.Value);
            unreadable = new UnreadableEntryException(position, entry.Data.Length, DataDirectory, reason);
            return false;
        }
    }

    /// <param name="entry">The entry.</param>
    /// <param name="command">The decoded command; null for entries of other kinds.</param>
    /// <param name="proposals">The pending proposals.</param>
    private ApplyResult? Apply(Entry entry, Command? command, ProposalTracker proposals)
    {
        switch (entry.Kind)
        {
            case EntryKind.Command when command is not null:
                if (options.IsWitness && command is not (MetadataWriteCommand or AlarmCommand))
                {
                    _state.Skip(entry.Index.Value, entry.Term.Value);
                    proposals.Take(entry.Index, entry.Term)
                        ?.TrySetResult(new ProposalOutcome(ProposalEnd.TimedOut, default, entry.Term.Value));
                    return null;
                }

                var result = _state.Apply(entry.Index.Value, entry.Term.Value, command);
                OnApplied(command, entry.SizeBytes, result);

                // Remove the proposal only now. If applying fails, it is completed with all other pending ones.
                if (proposals.Take(entry.Index, entry.Term) is { } proposal)
                {
                    _answers.Add((proposal, result));
                }

                return result;
            case EntryKind.Membership:
                _state.Skip(entry.Index.Value, entry.Term.Value, entry.Data);
                proposals.Take(entry.Index, entry.Term);
                return null;
            default:
                _state.Skip(entry.Index.Value, entry.Term.Value);
                proposals.Take(entry.Index, entry.Term);
                return null;
        }
    }

    private void OnApplied(Command command, long sizeBytes, ApplyResult result)
    {
        if (result.Error != ApplyError.None)
        {
            if (command is LeaseCheckpointCommand postponed)
            {
                leases.Postpone(postponed.Remaining);
            }

            if (command is LeaseRevokeCommand refused)
            {
                leases.Refused(refused.Id);
            }

            return;
        }

        Counters.OnApplied(command, result, _state.LastEvents);
        KeyEvent[] events = _state.LacksLastEvents || _state.LastEvents.Count == 0 ? [] : [.. _state.LastEvents];
        Observation?.Current?.OnApplied(command, sizeBytes, result.Revision, events);
        if (_state.LacksLastEvents)
        {
            _writes.Add(new AppliedWrite(result.Revision, []) { IsLarge = true });
        }
        else if (events.Length > 0)
        {
            _writes.Add(new AppliedWrite(result.Revision, events));
        }
        else if (result.Revision != _revision || result.Delegated is not null)
        {
            _writes.Add(new AppliedWrite(result.Revision, []) { PreviousRevision = _revision, Delegated = result.Delegated });
        }

        if (result.Adopted is { } adopted)
        {
            watches.Adopting(adopted, result.Revision);
        }

        _revision = result.Revision;

        switch (command)
        {
            case LeaseGrantCommand grant:
                leases.Granted(grant.Id, grant.TtlSeconds);
                break;
            case LeaseRevokeCommand revoke:
                leases.Revoked(revoke.Id);
                break;
            case LeaseCheckpointCommand checkpoint:
                leases.Checkpointed(checkpoint.Remaining);
                break;
            case AlarmCommand:
                _publishedAlarms = _state.Alarms;
                break;
            default:
                break;
        }
    }
}
