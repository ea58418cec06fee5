namespace Coordination.Rollouts;

/// <summary>The decision about the current step of a rollout.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Text">The reason, for operators.</param>
internal sealed record RolloutVerdict(RolloutAction Action, string Text);

/// <summary>What happens to the current step of a rollout.</summary>
internal enum RolloutAction
{
    Wait,
    Advance,
    RollBack,
}
