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
