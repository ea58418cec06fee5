namespace Coordination.Replication.Health;

/// <summary>Detects restarts of other members by their new connections. Activity sampling misses short ones. Not thread-safe.</summary>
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
