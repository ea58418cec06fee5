namespace Coordination.Recipes;

/// <summary>How the work of a leader, a job or a consumer has ended.</summary>
/// <param name="IsInterrupted">Whether the work was cancelled. It may be incomplete, even if it has returned normally.</param>
/// <param name="Failure">The exception of the work; null if it has none, or only reported its cancellation.</param>
internal readonly record struct WorkResult(bool IsInterrupted, Exception? Failure)
{
    /// <summary>Gets the name of the outcome in metrics and in the history of jobs.</summary>
    public string Outcome =>
        IsInterrupted ? JobRunDocument.Interrupted : Failure is null ? JobRunDocument.Succeeded : JobRunDocument.Failed;
}
