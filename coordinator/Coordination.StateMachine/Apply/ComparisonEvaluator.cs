using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Apply;

/// <summary>Evaluates the comparisons of a transaction against a view.</summary>
/// <param name="view">The state to read.</param>
/// <param name="budget">The limit of a read, beyond which the result is invalid. Writes have none, since all replicas must agree.</param>
internal readonly struct ComparisonEvaluator(StoreView view, ResultBudget? budget = null)
{
    /// <summary>Evaluates all comparisons. Fails if the view is so old that a value was compacted.</summary>
    public ApplyError Evaluate(IReadOnlyList<Comparison> comparisons, out bool allHold)
    {
        allHold = true;
        var error = ApplyError.None;
        for (var i = 0; i < comparisons.Count; i++)
        {
            error = Evaluate(comparisons[i], out allHold);
            if (error != ApplyError.None || !allHold || budget is { IsExceeded: true })
            {
                break;
            }
        }

        return error == ApplyError.None && !view.IsIntact(view.Revision) ? ApplyError.Compacted : error;
    }

    private ApplyError Evaluate(Comparison comparison, out bool holds)
    {
        if (comparison.Range.IsSingleKey)
        {
            return Evaluate(comparison, Existing(view.Index.Find(comparison.Range.Start)), out holds);
        }

        var isEmpty = true;
        var steps = WriteCost.StepsToVisit(comparison.Range);
        var cursor = view.Index.Scan(comparison.Range);
        while (cursor.MoveNext() && budget?.TrySpend(steps) != false)
        {
            if (Existing(cursor.Current) is not { } version)
            {
                continue;
            }

            isEmpty = false;
            var error = Evaluate(comparison, version, out holds);
            if (error != ApplyError.None || !holds)
            {
                return error;
            }
        }

        holds = true;
        return isEmpty ? Evaluate(comparison, null, out holds) : ApplyError.None;
    }

    /// <summary>
    /// Evaluates a comparison for one key. The numbers of a missing key are zero, and comparisons with its value are false.
    /// </summary>
    private ApplyError Evaluate(Comparison comparison, KeyVersion? version, out bool holds)
    {
        ReadOnlyMemory<byte>? value = null;
        if (comparison.Target == CompareTarget.Value)
        {
            holds = false;
            if (version is null || budget?.TryCompare(version.ValueLength) == false)
            {
                return ApplyError.None;
            }

            value = view.FindValue(version);
            if (value is null)
            {
                return ApplyError.Compacted;
            }
        }

        holds = Holds(comparison, version, value);
        return ApplyError.None;
    }

    private KeyVersion? Existing(KeyVersion? newest) => newest?.At(view.Revision) is { IsTombstone: false } version ? version : null;

    private static bool Holds(Comparison comparison, KeyVersion? version, ReadOnlyMemory<byte>? value)
    {
        var order = comparison.Target switch
        {
            CompareTarget.Version => (version?.Version ?? 0).CompareTo(comparison.Number),
            CompareTarget.Create => (version?.CreateRevision ?? 0).CompareTo(comparison.Number),
            CompareTarget.Mod => (version?.Modified.Main ?? 0).CompareTo(comparison.Number),
            CompareTarget.Lease => (version?.Lease ?? 0).CompareTo(comparison.Number),
            CompareTarget.Value => (value ?? default).Span.SequenceCompareTo(comparison.Value.Span),
            _ => 0,
        };
        return comparison.Result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.NotEqual => order != 0,
            CompareResult.Greater => order > 0,
            CompareResult.Less => order < 0,
            _ => true,
        };
    }
}
