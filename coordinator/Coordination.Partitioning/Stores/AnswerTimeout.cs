namespace Coordination.Partitioning.Stores;

/// <summary>
/// The timeout of a call to another member. It starts again while an answer of that member is arriving, so that a large one can cross a
/// slow link.
/// </summary>
internal sealed class AnswerTimeout : IDisposable
{
    private readonly CancellationTokenSource _expired = new();
    private readonly Func<long> _getProgress;
    private readonly ITimer _timer;
    private long _progress;

    /// <param name="timeout">The time without progress.</param>
    /// <param name="getProgress">See <see cref="Replication.Network.ReplicaNetwork.GetAnswerProgress"/>.</param>
    /// <param name="time">The clock.</param>
    public AnswerTimeout(TimeSpan timeout, Func<long> getProgress, TimeProvider time)
    {
        _getProgress = getProgress;
        Token = _expired.Token;
        _timer = time.CreateTimer(static self => ((AnswerTimeout)self!).Check(), this, timeout, timeout);
    }

    /// <summary>Gets the token that is cancelled at the timeout.</summary>
    public CancellationToken Token { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _expired.Dispose();
    }

    private void Check()
    {
        var progress = _getProgress();
        if (progress != 0 && Interlocked.Exchange(ref _progress, progress) != progress)
        {
            return;
        }

        try
        {
            _expired.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The call has just ended.
        }
    }
}
