using Coordination.Raft;
using Coordination.StateMachine;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Proposals;

/// <summary>
/// Limits the work in a leader's log that is not applied yet. Each member limits its own writes, but by a view that can be outdated: a scan
/// of a range looks cheap there until its keys have arrived. Only the leader knows all earlier writes. Only the replica's loop uses it.
/// </summary>
internal sealed class UnappliedWork
{
    /// <summary>The limit, in writes of the largest size. The members' own limits stay below it.</summary>
    private const int WritesMax = 8;

    /// <summary>A write with so few scans, such as that of a lock, does not count the keys of unapplied writes.</summary>
    private const int FewScans = 8;

    /// <summary>Only nested transactions have more scans.</summary>
    private const int ManyScans = 384;

    /// <summary>A write with so few steps always passes.</summary>
    private const int FewSteps = 1024;

    private const int BytesPerKey = 256;

    /// <summary>The limit for all large results together. It equals that of one write, which takes about a second to load.</summary>
    private const long ResultBytesMax = 256 << 20;

    private const long LargeResultBytesMin = 16 << 20;

    private readonly Queue<(ulong Index, Work Work)> _entries = new();
    private Work _total;
    private ulong _term;

    /// <summary>Forgets the entries that are applied, and those of earlier terms.</summary>
    public void Release(ulong term, ulong applied)
    {
        while (_entries.TryPeek(out var oldest) && (oldest.Index <= applied || term != _term))
        {
            _entries.Dequeue();
            _total = new Work(_total.Steps - oldest.Work.Steps, _total.Keys - oldest.Work.Keys, _total.Bytes - oldest.Work.Bytes);
        }

        _term = term;
    }

    /// <summary>Returns the work of a command, or null if it must be refused now.</summary>
    public Work? Admit(EncodedCommand command, PartitionState state, RaftNode node)
    {
        var view = state.View;
        var work = command.Command switch
        {
            TxnCommand txn => view.EstimateWork(txn.Txn),
            DeleteRangeCommand delete => view.EstimateWork(delete.Delete),
            LeaseRevokeCommand revoke => Changing(state.FindLeaseKeys(revoke.Id)?.Count ?? 0),
            LeaseEndCommand end => Changing(state.FindLeaseKeys(end.Lease)?.Count ?? 0),
            ReceiveCommand chunk => Changing(chunk.Keys.Count),
            JoinCommand join => Changing(join.Keys.Count),
            JoinPartCommand { IsLast: true } last => Changing(last.Total),
            _ => Changing(1),
        };

        var bytes = work.ResultBytes < LargeResultBytesMin ? 0 : Math.Min(work.ResultBytes, Math.Min(state.ResultBytesMax, ResultBytesMax));
        if (_total.Bytes + bytes > ResultBytesMax)
        {
            return null;
        }

        // Other entries are those of earlier leaders, or end expired leases. They can change any key.
        var keys = work.Scans > ManyScans && node.Unapplied.Length > _entries.Count ? _total.Keys + view.IndexedKeys : _total.Keys;

        // The estimate stops at the limit of one write, so a larger result says nothing about the real work.
        var steps = work.Steps + (work.Scans > FewScans ? work.Scans * keys : 0);
        return steps <= FewSteps || (work.Steps <= view.WriteStepsMax && _total.Steps + steps <= WritesMax * view.WriteStepsMax)
            ? new Work(steps, work.ChangedKeys + (command.Bytes.Length / BytesPerKey), bytes)
            : null;
    }

    /// <summary>Counts a command that was appended to the log.</summary>
    public void Add(ulong index, Work work)
    {
        _entries.Enqueue((index, work));
        _total = new Work(_total.Steps + work.Steps, _total.Keys + work.Keys, _total.Bytes + work.Bytes);
    }

    private static WriteWork Changing(long keys) => new(Steps: 0, Scans: 0, keys);

    /// <summary>The steps to apply commands, those that they add to each later scan, and the size of their large results.</summary>
    public readonly record struct Work(long Steps, long Keys, long Bytes);
}
