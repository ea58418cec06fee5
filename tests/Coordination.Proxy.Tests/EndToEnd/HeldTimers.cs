namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>
/// The real time, except that timers of <see cref="Duration"/> fire when the test decides. So a busy machine cannot exceed a timeout.
/// </summary>
internal sealed class HeldTimers : TimeProvider
{
    /// <summary>The value for settings whose timers the test fires.</summary>
    public const string Duration = "20h";

    private readonly FakeTimeProvider _held = new();

    /// <summary>Fires the timers that have been started.</summary>
    public void Fire() => _held.Advance(TimeSpan.FromDays(1));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        (dueTime > TimeSpan.FromHours(19) ? _held : System).CreateTimer(callback, state, dueTime, period);
}
