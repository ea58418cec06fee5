namespace Coordination.Discovery;

/// <summary>One check of an instance, with its schedule and its results. Used only by the loop of the <see cref="CheckRunner"/>.</summary>
internal sealed class ScheduledCheck(CheckTarget target, long due)
{
    public CheckTarget Target { get; } = target;

    /// <summary>Gets or sets the time of the next probe, as a timestamp.</summary>
    public long Due { get; set; } = due;

    /// <summary>Gets or sets the running probe, and the source that ends it.</summary>
    public (Task<ProbeResult> Result, CancellationTokenSource Limit)? Running { get; set; }

    /// <summary>Gets or sets the last result; null before the first one.</summary>
    public ProbeResult? Last { get; set; }

    /// <summary>Gets or sets the number of results with the same health in a row.</summary>
    public int Streak { get; set; }

    /// <summary>Gets or sets a value that indicates whether this member has seen the instance work.</summary>
    public bool HasPassed { get; set; }

    /// <summary>Returns the last result if it was repeated as often as the check demands, and differs from the registered one.</summary>
    /// <param name="registered">The registered result.</param>
    /// <param name="isConfirmation">Whether another member has already counted the failures.</param>
    public ProbeResult? FindNews(ProbeResult registered, bool isConfirmation)
    {
        if (Last is not { } last)
        {
            return null;
        }

        // An instance that has never worked needs no patience. Silence still does, because it can be the fault of this member.
        var isFirst = !HasPassed && registered.Text.Length == 0 && !last.IsSilent;
        var failures = isConfirmation || isFirst ? 1 : Target.Definition.Failures;
        var needed = last.Health == InstanceHealth.Critical ? failures : Target.Definition.Successes;
        var isNew = last.Health is { } health
            ? health != registered.Health || registered.Text.Length == 0
                || registered.Text.StartsWith(ProbeResult.NotCheckedPrefix, StringComparison.Ordinal)
            : last.Text != registered.Text;
        return isNew && Streak >= needed ? last : null;
    }
}
