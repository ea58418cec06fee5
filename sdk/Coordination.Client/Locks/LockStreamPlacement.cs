namespace Coordination.Client;

/// <summary>
/// Decides when a busy lock stream moves to the leader of its locks, which saves each operation the way through a follower. Quiet streams
/// stay where they are, so that waiters remain spread over the members. Not thread-safe, except that <see cref="OnAcquisition"/> shares
/// no state with <see cref="Preferred"/> and <see cref="OnFailure"/>.
/// </summary>
/// <param name="findLeader">Returns the endpoint that leads the partition of a key, or null.</param>
/// <param name="acquisitionsMin">The acquisitions in a tick from which the stream is busy.</param>
internal sealed class LockStreamPlacement<TEndpoint>(Func<Key, TEndpoint?> findLeader, int acquisitionsMin)
    where TEndpoint : class
{
    /// <summary>A move repeats all open operations, so a stream with locks in several partitions must rarely find this many.</summary>
    private const int AgreeingTicksMin = 8;

    private Key _lastKey;
    private int _acquisitions;
    private TEndpoint? _leader;
    private int _agreeingTicks;

    /// <summary>Gets the endpoint for the next stream; null for any.</summary>
    public TEndpoint? Preferred => _agreeingTicks >= AgreeingTicksMin ? _leader : null;

    public void OnAcquisition(Key key) => (_lastKey, _acquisitions) = (key, _acquisitions + 1);

    public void OnTick()
    {
        if (_acquisitions >= acquisitionsMin)
        {
            var leader = findLeader(_lastKey);
            (_agreeingTicks, _leader) = (leader == _leader ? Math.Min(_agreeingTicks + 1, AgreeingTicksMin) : 1, leader);
        }

        _acquisitions = 0;
    }

    /// <summary>Called when a stream has failed. Its member has probably lost its leadership.</summary>
    public void OnFailure() => _agreeingTicks = 0;
}
