namespace Coordination.Rollouts;

/// <summary>What the verdict on its step means for a rollout.</summary>
internal static class RolloutProgress
{
    /// <summary>Returns the rollout after a verdict; null if the step continues.</summary>
    public static Rollout? After(this Rollout rollout, RolloutVerdict verdict, DateTimeOffset now) => verdict.Action switch
    {
        RolloutAction.RollBack => rollout.End(RolloutState.RolledBack, verdict.Text, now),
        RolloutAction.Advance when rollout.Step == rollout.Settings.Steps.Count - 1 =>
            rollout.End(RolloutState.Completed, verdict.Text, now),
        RolloutAction.Advance => rollout with { Step = rollout.Step + 1, Changed = StoredTime.Write(now) },
        _ when now >= StoredTime.Find(rollout.Deadline) =>
            rollout.End(RolloutState.RolledBack, $"It did not complete by its deadline, {rollout.Deadline}. {verdict.Text}", now),
        _ => null,
    };

    /// <summary>Returns what a running rollout is waiting for, or why it has ended.</summary>
    /// <param name="rollout">The rollout.</param>
    /// <param name="reports">The counts of all proxies in the current step.</param>
    public static string Describe(this Rollout rollout, IReadOnlyList<StepCounts> reports) =>
        !rollout.IsRunning ? rollout.Reason ?? string.Empty
        : reports.Count == 0 ? "Waiting for the first report of a proxy."
        : RolloutJudge.Decide(rollout, StepCounts.Sum(reports)).Text;
}
