namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The real time, except that loops with a certain interval continue when the test decides.</summary>
internal sealed class HeldInterval(TimeSpan interval) : TimeProvider
{
    private readonly FakeTimeProvider _held = new();

    /// <summary>Lets intervals pass until a condition is true.</summary>
    public Task PassUntil(Func<Task<bool>> condition) => Eventually.Holds(() =>
    {
        _held.Advance(interval);
        return condition();
    });

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        (dueTime == interval ? _held : System).CreateTimer(callback, state, dueTime, period);
}
