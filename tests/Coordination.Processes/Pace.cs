namespace Coordination.Processes;

/// <summary>
/// Delays that are part of a scenario: the duration of a fault, a client's pause between requests, the latency of a link. They never
/// replace waiting for an event.
/// </summary>
public static class Pace
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);

    public static async Task Take(TimeSpan time, CancellationToken stop = default)
    {
        if (time > TimeSpan.Zero)
        {
            using var timer = new PeriodicTimer(time > Shortest ? time : Shortest);
            await timer.WaitForNextTickAsync(stop);
        }
    }
}
