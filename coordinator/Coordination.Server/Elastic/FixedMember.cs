using Coordination.Replication.Directories;
using Coordination.Server.Identity;

namespace Coordination.Server.Elastic;

/// <summary>
/// Starts the node of an application whose members only an operator changes. If the members have moved, the node finds them at the
/// addresses of its initial cluster, and records its new address.
/// </summary>
internal static class FixedMember
{
    /// <exception cref="NodeStartException">The node cannot start.</exception>
    public static async Task<CoordinatorNode> StartAsync(NodeOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        if (options is not { ListenPeerUrls.Count: > 0, InitialAdvertisePeerUrls: [_] })
        {
            return await CoordinatorNode.StartEmbeddedAsync(_ => options, loggers, cancellationToken);
        }

        var owner = DataDirectory.FindOwner(options.DataDirectory);
        Uri[] seeds = [.. options.InitialCluster.Values.SelectMany(static urls => urls)];
        try
        {
            return await CoordinatorNode.StartEmbeddedAsync(_ => options with { PeerSeeds = seeds }, loggers, cancellationToken);
        }
        catch (NodeStartException failure) when (IsDescribedAsAnother(owner, options))
        {
            throw new NodeStartException(
                $"{failure.Message} If this member has moved, set InitialMembers to the addresses of the other members only.", failure);
        }
    }

    /// <summary>The node refuses such options, because they can also mean that the directory is the wrong one.</summary>
    private static bool IsDescribedAsAnother(StoredIdentity? owner, NodeOptions options) =>
        owner is { HasJoined: false } && options is { InitialCluster.Count: > 1, InitialClusterState: InitialClusterState.New }
        && !owner.Self.PeerUrls.Contains(options.InitialAdvertisePeerUrls[0].OriginalString);
}
