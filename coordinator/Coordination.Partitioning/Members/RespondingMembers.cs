using Coordination.Partitioning.Maps;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Finds the members that respond now, by a question about their replica of partition 0. A connection alone proves less: that of a member
/// that hangs, or whose network is cut off, can last for a while. Thread-safe.
/// </summary>
internal sealed class RespondingMembers(ClusterMembers members, IReplicaRequests replicas)
{
    /// <summary>Returns the ids of the members that respond within about a second, with this one.</summary>
    public async Task<IReadOnlySet<ulong>> FindAsync()
    {
        // Skip members that have not started. They have published no features, so the request would go to a silo that does not exist.
        ulong[] asked = [.. from member in members.All where member.HasStarted || member.Id == members.SelfId select member.Id];
        var responded = await Task.WhenAll(asked.Select(RespondsAsync)).ConfigureAwait(false);
        return asked.Where((_, i) => responded[i]).ToHashSet();
    }

    /// <summary>
    /// Returns the partitions that may have acknowledged writes only on a member that is down. A witness keeps a limited log, so the other
    /// replicas have all writes only if one of them leads.
    /// </summary>
    public async Task<IReadOnlyList<uint>> FindDependentAsync(PartitionMap map, ulong down)
    {
        var witnessed = map.All.Where(entry => entry is { Id: not 0, Witness: not null } && entry.Replicas.Contains(down)).ToList();
        var haveLeader = await Task.WhenAll(witnessed.Select(entry => HasOtherLeaderAsync(entry, down))).ConfigureAwait(false);
        return [.. witnessed.Where((_, i) => !haveLeader[i]).Select(static entry => entry.Id)];
    }

    private async Task<bool> HasOtherLeaderAsync(PartitionEntry entry, ulong down)
    {
        foreach (var member in entry.Replicas.Where(member => member != down))
        {
            try
            {
                if ((await replicas.GetReportAsync(new ReplicaAddress(entry.Id, member)).ConfigureAwait(false)).Leader == member)
                {
                    return true;
                }
            }
            catch (MemberUnreachableException)
            {
                // Another replica can lead.
            }
        }

        return false;
    }

    private async Task<bool> RespondsAsync(ulong member)
    {
        if (member == members.SelfId)
        {
            return true;
        }

        try
        {
            await replicas.GetReportAsync(new ReplicaAddress(0, member)).ConfigureAwait(false);
            return true;
        }
        catch (MemberUnreachableException)
        {
            return false;
        }
    }
}
