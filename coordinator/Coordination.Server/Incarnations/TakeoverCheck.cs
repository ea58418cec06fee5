using Coordination.Server.Hosting;
using Coordination.Server.Trust;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Refuses a repeated <c>--force-new-cluster</c> while another member runs. A flag that was left in the settings would otherwise remove a
/// healthy majority at the next reboot, and lose its latest writes.
/// </summary>
internal static class TakeoverCheck
{
    /// <summary>Listens on the peer ports for calls of other members, before the node opens them.</summary>
    /// <exception cref="NodeStartException">A member has called.</exception>
    public static async Task RunAsync(LocalMember member, CancellationToken cancellationToken)
    {
        if (member is not { TakesOver: true, Identity.Incarnation.Removed: [_, ..] })
        {
            return;
        }

        await using var probe = new PeerProbe(member.Options.ListenPeerUrls.Where(static url => url.Scheme is "http" or "https"));
        if (await probe.FindCallerAsync(member.Time, cancellationToken) is { } caller)
        {
            throw new NodeStartException(
                $"This cluster has already used --force-new-cluster, and a member at {caller} is running. Remove the flag, and "
                + "--raise-revisions. If the cluster has lost its quorum again, stop all other members first.");
        }
    }
}
