namespace Coordination.Api.Calls;

/// <summary>
/// Cancels streams that require a leader when there has been none for three election timeouts, as in etcd. Otherwise the streams of a
/// member that is cut off would wait for ever, and their clients would not try another member. Thread-safe.
/// </summary>
internal sealed class LeaderMonitor : IDisposable
{
    public const int MissesMax = 3;

    private readonly Func<bool> _hasLeader;
    private readonly ITimer _timer;
    private volatile CancellationTokenSource _lost = new();
    private volatile int _misses;
    private volatile bool _hasEnded;

    /// <summary>Begins to look.</summary>
    /// <param name="hasLeader">Whether the replica knows of a leader.</param>
    /// <param name="electionTimeout">How long a leader may be silent before another is elected.</param>
    /// <param name="time">The clock.</param>
    public LeaderMonitor(Func<bool> hasLeader, TimeSpan electionTimeout, TimeProvider time)
    {
        _hasLeader = hasLeader;
        _timer = time.CreateTimer(static monitor => ((LeaderMonitor)monitor!).Look(), this, electionTimeout, electionTimeout);
    }

    /// <summary>Gets a value that indicates whether the leader is known.</summary>
    public bool HasLeader => !_hasEnded && _hasLeader();

    /// <summary>
    /// Whether there has been no leader for too long. A stream that begins during an election is served: clients of etcd take a refusal for
    /// the end of their watch, and come just when a leader was killed. To be asked after <see cref="Lost"/> was taken.
    /// </summary>
    public bool IsLost => _hasEnded || (_misses >= MissesMax && !_hasLeader());

    /// <summary>Gets a token that is cancelled when the leader has been missing for too long. Each such outage has a new token.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Reports no leader after the task completes. The replica of a removed or failed member keeps its last leader.</summary>
    public async Task EndAfterAsync(Task ended)
    {
        await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        _hasEnded = true;
        await _lost.CancelAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        if (HasLeader)
        {
            _misses = 0;
            return;
        }

        _misses++;
        if (_misses >= MissesMax)
        {
            var lost = _lost;
            _lost = new CancellationTokenSource();
            lost.Cancel();
        }
    }
}
