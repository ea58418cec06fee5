using Coordination.Api.Requests;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;

namespace Coordination.Api.V2;

/// <summary>Remembers since when the current leader has been known, to an election timeout. Thread-safe.</summary>
internal sealed class LeaderTenure : IDisposable
{
    private readonly LocalPartition _partition;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private volatile Tenure _current;

    public LeaderTenure(LocalPartition partition, EtcdServiceOptions options, TimeProvider time)
    {
        _partition = partition;
        _time = time;
        Started = time.GetUtcNow();
        _current = new Tenure(0, Started);
        _timer = time.CreateTimer(static self => ((LeaderTenure)self!).Get(), this, options.ElectionTimeout, options.ElectionTimeout);
    }

    /// <summary>Gets the time of this member's start.</summary>
    public DateTimeOffset Started { get; }

    /// <summary>Returns the leader, 0 without one, and the time since when it has been known.</summary>
    public (ulong Leader, DateTimeOffset Since) Get()
    {
        var leader = _partition.Replica.GetStatus().Leader;
        var known = _current;
        if (known.Leader != leader)
        {
            known = new Tenure(leader, _time.GetUtcNow());
            _current = known;
        }

        return (known.Leader, known.Since);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private sealed record Tenure(ulong Leader, DateTimeOffset Since);
}
