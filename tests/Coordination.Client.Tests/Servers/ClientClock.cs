namespace Coordination.Client.Tests.Servers;

/// <summary>
/// The real time of a client, which a test can speed up. So tests need no short leases or timeouts, which a busy machine would exceed.
/// </summary>
public sealed class ClientClock : TimeProvider
{
    /// <summary>The time to live for all leases of a client that uses <see cref="RenewLeases"/>.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(90);

    private long _skipped;
    private volatile int _timerDivisor = 1;

    /// <summary>Makes the client renew its leases now, so that it notices those that were revoked.</summary>
    public async Task RenewLeases(CoordinationClient client)
    {
        Interlocked.Add(ref _skipped, (long)TimeToLive.TotalSeconds / 2 * TimestampFrequency);

        // A new session wakes the loop that sends the renewals.
        await using var waking = await client.Leases.OpenSessionAsync(TimeToLive, TestContext.Current.CancellationToken);
    }

    /// <summary>Lets the timeouts of later calls pass twenty times as fast.</summary>
    public void ShortenTimeouts() => _timerDivisor = 20;

    public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new ShortenedTimer(base.CreateTimer(callback, state, Shorten(dueTime), period), this);

    private TimeSpan Shorten(TimeSpan dueTime) => dueTime > TimeSpan.Zero ? dueTime / _timerDivisor : dueTime;

    private sealed class ShortenedTimer(ITimer timer, ClientClock clock) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(clock.Shorten(dueTime), period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
