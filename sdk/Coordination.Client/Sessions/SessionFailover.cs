namespace Coordination.Client;

/// <summary>
/// Decides where and when a session without a working link tries next. Attempts overlap, like those of Happy Eyeballs (RFC 8305), so silent
/// members cost a part of the remaining lease time and not a timeout each. An endpoint gets several attempts, because it can be a balancer
/// that hides a frozen member. Not thread-safe.
/// </summary>
/// <param name="attemptTicks">The timeout of an attempt.</param>
/// <param name="random">Spreads the pauses, so that clients which failed together do not return together.</param>
internal sealed class SessionFailover(int attemptTicks, Random random)
{
    private const int AttemptsMax = 8;

    /// <summary>Without haste, this many attempts begin within the timeout of the first.</summary>
    private const int AttemptsPerTimeout = 3;

    /// <summary>At least this many attempts begin before the first lease ends.</summary>
    private const int AttemptsPerRemainingTime = 8;
    private const int PauseTicksMax = 10;

    /// <summary>The endpoints of this round. After a round that ends with a failure, the session pauses.</summary>
    private readonly HashSet<Uri> _tried = [];
    private Uri? _avoided;
    private int _rounds;
    private int _waitTicks;
    private bool _hasFailed;

    /// <summary>Gets the links whose members have not responded yet.</summary>
    public List<SessionLink> Attempts { get; } = [];

    public bool IsDue => _waitTicks == 0 && Attempts.Count < AttemptsMax;

    public void Tick() => _waitTicks = Math.Max(0, _waitTicks - 1);

    /// <summary>Called while a link works.</summary>
    public void Reset(Uri current)
    {
        _tried.Clear();
        (_avoided, _rounds, _waitTicks, _hasFailed) = (current, 0, 0, false);
    }

    /// <summary>Called when an attempt or a link has failed.</summary>
    /// <param name="address">Its endpoint.</param>
    /// <param name="pauseTicks">The least time until the next attempt.</param>
    public void OnFailure(Uri address, int pauseTicks = 0) => (_avoided, _hasFailed, _waitTicks) = (address, true, pauseTicks);

    /// <summary>Returns the endpoint of the next attempt; null to wait.</summary>
    /// <param name="endpoints">All endpoints, the most promising one first.</param>
    /// <param name="remainingTicks">The time until the first lease ends.</param>
    public Uri? TakeNext(IReadOnlyList<Uri> endpoints, double remainingTicks)
    {
        var patience = (int)Math.Max(1, Math.Min(remainingTicks / AttemptsPerRemainingTime, attemptTicks / AttemptsPerTimeout));
        if (endpoints.All(_tried.Contains))
        {
            _tried.Clear();
            if (_hasFailed)
            {
                var limit = Math.Min(Math.Min(1 << _rounds, PauseTicksMax), patience);
                (_waitTicks, _hasFailed, _rounds) = (limit - random.Next((limit + 1) / 2), false, Math.Min(_rounds + 1, PauseTicksMax));
                return null;
            }
        }

        var next = endpoints.Where(address => !_tried.Contains(address)).MinBy(address => address == _avoided)!;
        _tried.Add(next);
        (_waitTicks, _hasFailed) = (patience, false);
        return next;
    }
}
