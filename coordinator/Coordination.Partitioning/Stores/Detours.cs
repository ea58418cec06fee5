using System.Collections.Concurrent;
using Coordination.Partitioning.Maps;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// Remembers the member that has served a partition after the preferred one failed, so that the next requests do not wait again. Has at
/// most one entry for each partition. Thread-safe.
/// </summary>
internal sealed class Detours(TimeProvider time)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<uint, (ulong Member, long Found)> _members = new();

    public void Record(uint partition, ulong member) => _members[partition] = (member, time.GetTimestamp());

    /// <summary>Returns the members with a replica, in the order in which to try them.</summary>
    public IEnumerable<ulong> Order(PartitionEntry entry) =>
        _members.TryGetValue(entry.Id, out var detour) && time.GetElapsedTime(detour.Found) < Lifetime
            ? entry.Servers.OrderBy(member => member != detour.Member)
            : entry.Servers;
}
