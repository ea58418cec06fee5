namespace Coordination.Replication.Health;

/// <summary>
/// Notices restarts of other members, however short, by their new connections. Samples of their activity would miss those. One caller.
/// </summary>
public sealed class ConnectionWatch(PartitionReplica replica)
{
    private readonly Dictionary<ulong, DateTimeOffset?> _starts = [];

    /// <summary>Returns whether a member is connected, and has not reconnected since the previous call for it.</summary>
    public bool HasStayed(ulong member)
    {
        var start = replica.FindConnectionStart(member);
        var hasStayed = start is not null && _starts.GetValueOrDefault(member, start) == start;
        _starts[member] = start;
        return hasStayed;
    }
}
