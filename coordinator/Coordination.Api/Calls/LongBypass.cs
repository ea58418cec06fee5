using Coordination.Partitioning.Requests;
using Coordination.Replication;

namespace Coordination.Api.Calls;

/// <summary>
/// Ends the calls that wait at a member whose disk stays stalled or full. They would miss their turn, and block those behind them. A
/// failed wait loses its place, so it has as much time as any request that waits for the disk. Thread-safe.
/// </summary>
internal sealed class LongBypass(PartitionReplica home, EtcdServiceOptions options, TimeProvider time) : IDisposable
{
    private readonly LeaderMonitor _monitor = new(() => !home.IsBypassed, options.RequestTimeout / LeaderMonitor.MissesMax, time);

    /// <summary>Gets a token that is cancelled when the member has been bypassed for about the request timeout.</summary>
    public CancellationToken Token => _monitor.Lost is var next && _monitor.IsLost ? new CancellationToken(canceled: true) : next;

    /// <inheritdoc/>
    public void Dispose() => _monitor.Dispose();
}
