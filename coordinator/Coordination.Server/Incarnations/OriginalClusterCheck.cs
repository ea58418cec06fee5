using Coordination.Server.Hosting;
using Coordination.Server.Trust;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Keeps a restored member with the built-in CA from starting beside the cluster of its backup. Both would accept the same applications,
/// so an election could have a leader in each.
/// </summary>
internal static class OriginalClusterCheck
{
    /// <summary>Asks the peers in the backup, before the first start. Only a member with the same CA can respond.</summary>
    /// <exception cref="NodeStartException">Their cluster still runs.</exception>
    public static async Task RunAsync(LocalMember member, CancellationToken cancellationToken)
    {
        if (member.Certificate is null || !member.Incarnation.IsPending)
        {
            return;
        }

        var urls = new TrustFolder(member.Directory.Path).ReadRestoredSettings().Peers.Keys.ToList();
        var reader = member.Reader.WithLongestTimeout();
        var responses = await Task.WhenAll(urls.Select(url => reader.ReadAsync(url, cancellationToken)));

        // A cluster that 0.3.0 has begun does not report its leader.
        if (Array.FindIndex(responses, static response => response.Report?.HasLeader ?? response.Problem is null) is >= 0 and var running)
        {
            throw new NodeStartException(
                $"The cluster of this backup still runs at {urls[running]}, and its applications could connect to both. To test the "
                + $"backup, delete {member.Directory.Path}, and restore with --new-ca. To replace the cluster, stop its members first.");
        }
    }
}
