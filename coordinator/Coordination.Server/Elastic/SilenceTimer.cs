namespace Coordination.Server.Elastic;

/// <summary>Measures how long each member has been silent, and how long it has had no connection. Belongs to one caller.</summary>
internal sealed class SilenceTimer(TimeProvider time)
{
    private Dictionary<ulong, long> _silentSince = [];
    private Dictionary<ulong, TimeSpan> _disconnected = [];
    private long _measured;

    public void Reset()
    {
        _silentSince.Clear();
        _disconnected.Clear();
    }

    /// <summary>Records one observation, and returns the seats with their times.</summary>
    /// <param name="seats">All members.</param>
    /// <param name="responding">The members that respond and can store entries.</param>
    public Seat[] Measure(IReadOnlyList<Seat> seats, IReadOnlySet<ulong> responding)
    {
        var now = time.GetTimestamp();
        _silentSince = seats.Where(seat => !responding.Contains(seat.Id))
            .ToDictionary(static seat => seat.Id, seat => IsJoining(seat) ? now : _silentSince.GetValueOrDefault(seat.Id, now));
        _disconnected = seats.ToDictionary(
            static seat => seat.Id,
            seat => _disconnected.TryGetValue(seat.Id, out var sum) && !seat.IsConnected ? sum + time.GetElapsedTime(_measured, now) : sum);
        _measured = now;
        return
        [
            .. seats.Select(seat => seat with
            {
                Silence = _silentSince.TryGetValue(seat.Id, out var since) ? time.GetElapsedTime(since, now) : null,
                TimeDisconnected = _disconnected[seat.Id],
            }),
        ];
    }

    /// <summary>A new member responds only when it has the data. Until then, its reports show that it is alive.</summary>
    private static bool IsJoining(Seat seat) => seat is { HasStarted: false, State: ProcessState.Standby or ProcessState.Starting };
}
