namespace Coordination.Api.Applications;

/// <summary>
/// Slows down an application that leaks watch streams in a loop, so that other applications keep their CPU time. Thread-safe.
/// </summary>
internal sealed class NewStreams(TimeProvider time)
{
    /// <summary>An application with fewer open streams never waits.</summary>
    private const int OpenMin = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    private readonly Pacer _pacer = new(burst: TimeSpan.FromMilliseconds(10), waitMax: TimeSpan.FromMilliseconds(100), time);

    /// <summary>Delays a new stream. If too many wait, it starts immediately, because all clients reconnect after a member fails.</summary>
    /// <param name="open">The number of the application's open streams.</param>
    public Task WaitAsync(long open) =>
        open >= OpenMin && _pacer.TryReserve(Interval) is { } wait ? Task.Delay(wait, time) : Task.CompletedTask;
}
