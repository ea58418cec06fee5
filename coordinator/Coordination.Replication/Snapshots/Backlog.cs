using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// The entries between one member's snapshot and the start of the leader's log. They are sent as ordinary appends, while the core waits for
/// a snapshot and counts the acknowledgements. They are committed, so a late or repeated one is harmless. Only the replica's loop uses it.
/// </summary>
/// <param name="node">The core of the leader.</param>
/// <param name="start">The entry before the first one, which must still be in the log.</param>
/// <param name="file">The file.</param>
/// <param name="run">Runs blocking work, and causes a pass after it.</param>
/// <param name="options">The replica's options.</param>
internal sealed class Backlog(RaftNode node, LogIndex start, BacklogFile file, Func<Action, Task> run, PartitionReplicaOptions options)
{
    /// <summary>The size of unacknowledged entries. Heartbeats wait behind them.</summary>
    private const int WindowBytes = 2 << 20;

    /// <summary>The first batch is empty, and stands for the snapshot.</summary>
    private readonly List<BacklogFile.Batch> _batches = [new(start, node.DescribeSnapshot(start).Term)];
    private readonly Queue<ReadOnlyMemory<Entry>> _unwritten = [];
    private (Task Task, Action Finish)? _work;
    private int _acknowledged = -1;
    private int _sent;
    private long _advancedTick;
    private long _retryTick;
    private bool _isRejected;

    /// <summary>Gets the term of the leadership.</summary>
    public Term Term { get; } = node.Term;

    /// <summary>Gets the index of the last entry.</summary>
    public LogIndex Last { get; private set; } = start;

    /// <summary>Gets the size of all entries.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets a value that indicates whether the core waits for these entries in place of a snapshot.</summary>
    public bool IsSending { get; private set; }

    /// <summary>Adds the entries up to an index, before the log is cut there.</summary>
    public void Extend(LogIndex last)
    {
        var entries = node.GetEntries(Last, last);
        foreach (var entry in entries.Span)
        {
            Bytes += entry.SizeBytes;
        }

        _unwritten.Enqueue(entries);
        Last = last;
    }

    /// <summary>Starts to send, unless the member needs earlier entries.</summary>
    public bool TryStart(LogIndex next, long tick)
    {
        (_advancedTick, _retryTick) = (tick, tick + options.ElectionTimeoutTicks);
        return IsSending = next > _batches[0].Last;
    }

    public void OnRejected(LogIndex previous) => _isRejected |= IsSending && previous == _batches[_sent].Last;

    /// <summary>Writes, reads or sends the next entries. Returns the reason if the member needs a snapshot after all.</summary>
    public string? Advance(PeerStatus peer, long tick, Action<Message> send)
    {
        if (_work is { } work)
        {
            if (!work.Task.IsCompletedSuccessfully)
            {
                return work.Task.Exception?.GetBaseException().Message;
            }

            _work = null;
            work.Finish();
        }

        if (_unwritten.TryDequeue(out var entries))
        {
            Start(() => file.Append(entries.Span), _batches.AddRange);
            return null;
        }

        return IsSending ? Send(peer, tick, send) : null;
    }

    /// <summary>Closes the file after the work in progress, and outside the loop, because that frees its blocks.</summary>
    public void Close() => _ = (_work?.Task ?? Task.CompletedTask).ContinueWith(
        _ => file.Dispose(), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);

    private string? Send(PeerStatus peer, long tick, Action<Message> send)
    {
        while (_acknowledged + 1 < _batches.Count && _batches[_acknowledged + 1].Last <= peer.Match)
        {
            _sent = Math.Max(_sent, ++_acknowledged);
            (_advancedTick, _retryTick, _isRejected) = (tick, tick + options.ElectionTimeoutTicks, false);
        }

        if (tick >= _retryTick)
        {
            if ((_isRejected && _acknowledged < 0) || (tick - _advancedTick) * options.TickInterval >= SnapshotRetention.SilenceMax)
            {
                return "the member does not accept them";
            }

            // Entries can still be on a slow link, so they are repeated only after an empty append behind them was rejected.
            (_sent, _isRejected, _retryTick) = (_isRejected ? _acknowledged : _sent, false, tick + options.ElectionTimeoutTicks);
            send(CreateAppend(peer, _sent, []));
        }

        // A member that still loads its snapshot gets nothing.
        var end = _acknowledged < 0 ? 0 : _batches[_acknowledged].Offset + _batches[_acknowledged].Bytes + WindowBytes;
        if (_batches.Skip(_sent + 1).TakeWhile(batch => batch.Offset < end).ToList() is { Count: > 0 } due)
        {
            Start(() => due.ConvertAll(file.Read), read => read.ForEach(entries => send(CreateAppend(peer, _sent++, entries))));
        }

        return null;
    }

    /// <summary>Leaves out the entries that the member has. It may have cut its log there, and would then ignore the whole batch.</summary>
    private AppendRequest CreateAppend(PeerStatus peer, int previousBatch, Entry[] entries)
    {
        var (before, known) = (_batches[previousBatch], entries.Count(entry => entry.Index <= peer.Match));
        var (index, term) = known == 0 ? (before.Last, before.LastTerm) : (entries[known - 1].Index, entries[known - 1].Term);
        return new(node.Id, peer.Id, Term, index, term, entries.AsMemory(known), node.Committed);
    }

    private void Start<T>(Func<T> work, Action<T> finish)
    {
        T result = default!;
        _work = (run(() => result = work()), () => finish(result));
    }
}
