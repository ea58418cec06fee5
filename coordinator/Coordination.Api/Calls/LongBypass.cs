using Coordination.Partitioning.Requests;
using Coordination.Replication;

namespace Coordination.Api.Calls;

/// <summary>
/// Ends the calls that wait at a member whose disk stays stalled or full. They would miss their turn, and block those behind them. A
/// failed wait loses its place, so it has as much time as any request that waits for the disk. Thread-safe.
/// </summary>
internal sealed class LongBypass(PartitionReplica home, EtcdServiceOptions options, TimeProvider time) : IDisposable
{
    /// <summary>Less than the time after which clients try another member anyway.</summary>
    private static readonly TimeSpan StallWaitMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);

    private readonly LeaderMonitor _monitor = new(() => !home.IsBypassed, options.RequestTimeout / LeaderMonitor.MissesMax, time);

    /// <summary>Gets a token that is cancelled when the member has been bypassed for about the request timeout.</summary>
    public CancellationToken Token => _monitor.Lost is var next && _monitor.IsLost ? new CancellationToken(canceled: true) : next;

    /// <summary>Waits for the end of a stall that may be short. Call it before a write that cannot be forwarded.</summary>
    public async ValueTask WaitForShortStallAsync()
    {
        // A bypass outlasts its stall by more than a second. Once the disk responds again, the wait is about to end.
        var began = time.GetTimestamp();
        while (home.IsBypassedForStall && !_monitor.IsLost && (home.DiskStall is null || time.GetElapsedTime(began) < StallWaitMax))
        {
            await Task.Delay(CheckInterval, time).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _monitor.Dispose();
}
