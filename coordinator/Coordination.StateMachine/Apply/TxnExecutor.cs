using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Apply;

/// <summary>
/// Executes transactions in three steps. 1. Evaluate all comparisons, including those of nested transactions, on the state before the
/// transaction. 2. Check the operations of the chosen branches, and reject the whole transaction if one is invalid. 3. Execute them; from
/// here on, nothing can fail.
/// </summary>
internal sealed class TxnExecutor(MvccWriter writer, LeaseTable leases, ResultBudget budget)
{
    private static readonly PutResult PlainPut = new(Previous: null);
    private static readonly DeleteRangeResult OneDeleted = new(1, []);
    private static readonly TxnResult Failed = new(Succeeded: false, [], []);

    /// <summary>Checks a transaction, and executes it if it is valid.</summary>
    public ApplyError Execute(TxnOperation txn, out TxnResult? result)
    {
        if (txn is { Comparisons.Count: 0, Success: KeyWrites compact })
        {
            return Execute(compact.Items, out result);
        }

        result = null;
        var plan = Plan(txn, writer.ViewInWrite);
        var error = Check(plan);
        if (error != ApplyError.None)
        {
            return error;
        }

        result = Execute(plan);
        return ApplyError.None;
    }

    /// <summary>Checks a put outside a transaction. Like etcd, it reports a missing lease before a missing key.</summary>
    public ApplyError Check(PutOperation put) =>
        LacksLease(put.Lease) ? ApplyError.LeaseNotFound : LacksKey(put) ? ApplyError.KeyNotFound : ApplyError.None;

    /// <summary>Executes a put that was checked.</summary>
    public PutResult Execute(PutOperation put)
    {
        // Look up the previous version only if the put needs it. Most do not.
        var needsPrevious = put.ReturnPrevious || put.IgnoreValue;
        var existing = needsPrevious || put.IgnoreLease ? writer.FindExisting(put.Key) : null;
        var previous = existing is not null && needsPrevious ? writer.Load(existing) : null;
        var value = put.IgnoreValue && previous is not null ? previous.Value : put.Value;
        var lease = put.IgnoreLease && existing is not null ? existing.Lease : put.Lease;
        writer.Put(put.Key, value, lease);
        var isReturned = put.ReturnPrevious && previous is not null && budget.TryTake(previous.Key.Length, previous.Value.Length);
        return isReturned ? new PutResult(previous) : PlainPut;
    }

    /// <summary>Executes a deletion.</summary>
    public DeleteRangeResult Execute(DeleteRangeOperation delete)
    {
        if (delete is { ReturnPrevious: false, Range.IsSingleKey: true } && writer.TryDelete(delete.Range.Start))
        {
            return OneDeleted;
        }

        var existing = writer.Existing(delete.Range);
        var previous = new List<KeyValue>(delete.ReturnPrevious ? existing.Count : 0);
        foreach (var version in existing)
        {
            if (delete.ReturnPrevious && budget.TryTake(version.Key.Length, version.ValueLength))
            {
                previous.Add(writer.Load(version));
            }

            writer.Delete(version);
        }

        return new DeleteRangeResult(existing.Count, previous);
    }

    private static PlannedTxn Plan(TxnOperation txn, StoreView before)
    {
        var error = new ComparisonEvaluator(before).Evaluate(txn.Comparisons, out var succeeded);
        Invariant.Check(error == ApplyError.None, $"A comparison with the present state failed with {error}.");
        var chosen = succeeded ? txn.Success : txn.Failure;
        PlannedTxn[]? nested = null;
        for (var i = 0; i < chosen.Count; i++)
        {
            if (chosen[i] is TxnOperation inner)
            {
                (nested ??= new PlannedTxn[chosen.Count])[i] = Plan(inner, before);
            }
        }

        return new PlannedTxn(succeeded, chosen, nested);
    }

    /// <summary>Runs the same three steps for the compact form. Equal results share an object.</summary>
    private ApplyError Execute(ReadOnlySpan<KeyWrite> writes, out TxnResult? result)
    {
        result = null;
        Span<bool> holds = stackalloc bool[writes.Length];
        for (var i = 0; i < writes.Length; i++)
        {
            holds[i] = (writer.FindExisting(writes[i].Key.Span)?.CreateRevision ?? 0) == writes[i].CreateRevision;
            if (holds[i] && writes[i].IsPut && LacksLease(writes[i].Lease))
            {
                return ApplyError.LeaseNotFound;
            }
        }

        var (results, revisions) = (new OperationResult[writes.Length], new long[writes.Length]);
        TxnResult? put = null, deleted = null;
        for (var i = 0; i < writes.Length; i++)
        {
            var write = writes[i];
            if (holds[i] && write.IsPut)
            {
                writer.Put(write.Key.Span, array: null, write.Value, write.Lease);
                results[i] = put ??= Succeed(PlainPut);
            }
            else if (holds[i] && writer.TryDelete(write.Key.Span))
            {
                results[i] = deleted ??= Succeed(OneDeleted);
            }
            else
            {
                // If the condition holds, an earlier write of the list has deleted the key.
                results[i] = holds[i] ? Succeed(new DeleteRangeResult(0, [])) : Failed;
            }

            revisions[i] = writer.RevisionInWrite;
        }

        result = new TxnResult(Succeeded: true, results, revisions);
        return ApplyError.None;
    }

    private TxnResult Succeed(OperationResult only) => new(Succeeded: true, [only], [writer.RevisionInWrite]);

    private ApplyError Check(PlannedTxn plan)
    {
        for (var i = 0; i < plan.Operations.Count; i++)
        {
            var error = plan.Operations[i] switch
            {
                // Like etcd, this reports a missing key before a missing lease, unlike a put outside a transaction.
                PutOperation put when LacksKey(put) => ApplyError.KeyNotFound,
                PutOperation put when LacksLease(put.Lease) => ApplyError.LeaseNotFound,
                RangeOperation range => Check(range),
                TxnOperation => Check(plan.Nested![i]),
                _ => ApplyError.None,
            };
            if (error != ApplyError.None)
            {
                return error;
            }
        }

        return ApplyError.None;
    }

    private bool LacksKey(PutOperation put) => (put.IgnoreValue || put.IgnoreLease) && writer.FindExisting(put.Key) is null;

    private bool LacksLease(long lease) => lease != 0 && !leases.Exists(lease);

    private ApplyError Check(RangeOperation range)
    {
        if (range.Revision > writer.Revision)
        {
            return ApplyError.FutureRevision;
        }

        return range.Revision > 0 && range.Revision < writer.CompactRevision ? ApplyError.Compacted : ApplyError.None;
    }

    private TxnResult Execute(PlannedTxn plan)
    {
        var results = new OperationResult[plan.Operations.Count];
        var revisions = new long[results.Length];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = plan.Operations[i] switch
            {
                PutOperation put => Execute(put),
                DeleteRangeOperation delete => Execute(delete),
                RangeOperation range => Execute(range),
                _ => Execute(plan.Nested![i]),
            };
            revisions[i] = writer.RevisionInWrite;
        }

        return new TxnResult(plan.Succeeded, results, revisions);
    }

    private RangeResult Execute(RangeOperation range)
    {
        var error = new RangeReader(writer.ViewInWrite, budget).Read(range, out var result);
        Invariant.Check(error == ApplyError.None, $"A read inside a transaction failed with {error} after it was checked.");
        return result;
    }

    private readonly record struct PlannedTxn(bool Succeeded, IReadOnlyList<Operation> Operations, PlannedTxn[]? Nested);
}
