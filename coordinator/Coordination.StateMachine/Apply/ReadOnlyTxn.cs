using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Apply;

/// <summary>Executes a read-only transaction on a view, without a log entry.</summary>
internal static class ReadOnlyTxn
{
    public static ApplyError Execute(StoreView view, TxnOperation txn, ResultBudget? budget, out TxnResult? result)
    {
        result = null;
        if (!view.Ownership.IsWhole && !TxnScope.IsWithin(txn, view.Ownership))
        {
            return ApplyError.WrongPartition;
        }

        var error = new ComparisonEvaluator(view, budget).Evaluate(txn.Comparisons, out var succeeded);
        if (error != ApplyError.None)
        {
            return error;
        }

        var chosen = succeeded ? txn.Success : txn.Failure;
        var results = new OperationResult[chosen.Count];
        var revisions = new long[chosen.Count];
        for (var i = 0; i < results.Length; i++)
        {
            var range = chosen[i] as RangeOperation
                ?? throw new ArgumentException($"A {chosen[i].GetType().Name} cannot run without a log entry.", nameof(txn));
            error = view.Read(range, budget, out var read);
            if (error != ApplyError.None)
            {
                return error;
            }

            results[i] = read;
            revisions[i] = view.Revision;
        }

        result = new TxnResult(succeeded, results, revisions);
        return ApplyError.None;
    }
}
