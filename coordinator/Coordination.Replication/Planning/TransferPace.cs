namespace Coordination.Replication.Planning;

/// <summary>
/// Decides when a replica acts on a wanted transfer. Writes wait during each attempt, so attempts have pauses. A bad disk starts a transfer
/// immediately. Other reasons must persist for a period, because a restarted member needs time to reconnect to all peers.
/// </summary>
internal sealed class TransferPace
{
    private const int DiskPausePeriods = 2;
    private const int LinkPausePeriods = 5;

    private (ulong Term, long First, long Last)? _wanted;
    private (ulong Term, long Tick)? _attempt;

    /// <summary>Called with each choice of the leader, several times per period. Returns whether to start the transfer now.</summary>
    public bool TryStart(LeaderMove? move, ulong term, long tick, int periodTicks)
    {
        var since = _wanted is var (wantedTerm, first, last) && wantedTerm == term && tick - last <= periodTicks ? first : tick;
        _wanted = move is null ? null : (term, since, tick);
        var isForDisk = move?.Reason is Reason.StalledDisk or Reason.FullDisk;
        var pauseTicks = (long)periodTicks * (isForDisk ? DiskPausePeriods : LinkPausePeriods);
        if (move is null || (!isForDisk && tick - since < periodTicks) || (_attempt?.Term == term && tick - _attempt?.Tick < pauseTicks))
        {
            return false;
        }

        _attempt = (term, tick);
        return true;
    }
}
