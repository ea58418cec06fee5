using System.Diagnostics.Metrics;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Directories;
using Coordination.Server.Identity;
using Coordination.Storage.Files;

namespace Coordination.Server.Elastic;

/// <summary>
/// Starts the node of an application whose members only an operator changes. If the members have moved, the node finds them at the
/// addresses of its initial cluster, and records its new address.
/// </summary>
internal static partial class FixedMember
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <exception cref="NodeStartException">The node cannot start.</exception>
    public static async Task<CoordinatorNode> StartAsync(
        NodeOptions options, ILoggerFactory loggers, IMeterFactory meters, CancellationToken cancellationToken)
    {
        if (options is not { ListenPeerUrls.Count: > 0, InitialAdvertisePeerUrls: [var address] })
        {
            return await CoordinatorNode.StartEmbeddedAsync(_ => options, loggers, cancellationToken);
        }

        var owner = FindOwner(options.DataDirectory);
        var locator = new MemberLocator(address.OriginalString, options.TimeProvider) { Owner = owner };
        using var starting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var locating = owner is null ? Task.CompletedTask : LocateAsync(locator, owner, options, loggers, meters, starting.Token);
        CoordinatorNode? node = null;
        try
        {
            node = await CoordinatorNode.StartEmbeddedAsync(_ => options with { Locator = locator }, loggers, cancellationToken);
            locator.Owner = node.Foundation.Directory.Identity;
            await RecordAddressAsync(node, locator.Address, options.TimeProvider, cancellationToken);
            return node;
        }
        catch (NodeStartException failure) when (IsDescribedAsAnother(owner, options))
        {
            throw new NodeStartException(
                $"{failure.Message} If this member has moved, set InitialMembers to the addresses of the other members only.", failure);
        }
        catch when (node is not null)
        {
            await node.DisposeAsync();
            throw;
        }
        finally
        {
            await starting.CancelAsync();
            await locating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The node refuses such options, because they can also mean that the directory is the wrong one.</summary>
    private static bool IsDescribedAsAnother(StoredIdentity? owner, NodeOptions options) =>
        owner is { HasJoined: false } && options is { InitialCluster.Count: > 1, InitialClusterState: InitialClusterState.New }
        && !owner.Self.PeerUrls.Contains(options.InitialAdvertisePeerUrls[0].OriginalString);

    private static StoredIdentity? FindOwner(string directory)
    {
        try
        {
            return IdentityFile.Find(RealFileSystem.Instance, directory);
        }
        catch (Exception failure) when (failure is DataDirectoryException or IOException or UnauthorizedAccessException)
        {
            // The start of the node reports the problem.
            return null;
        }
    }

    /// <summary>Does not use the recorded addresses, so that a copy of a cluster never announces itself to the original.</summary>
    private static async Task LocateAsync(
        MemberLocator locator, StoredIdentity owner, NodeOptions options, ILoggerFactory loggers, IMeterFactory meters,
        CancellationToken starting)
    {
        var seeds = Task.FromResult(options.InitialCluster.Values.SelectMany(static urls => urls));
        await using var cluster = new RemoteCluster(_ => seeds, options.PeerTls, loggers, meters);
        cluster.Members.KeepTo(owner.ClusterId);
        cluster.Members.KeepTo(owner.Incarnation);
        while (true)
        {
            // The pause comes first, because a member at its recorded address usually starts within that time.
            await Task.Delay(Interval, options.TimeProvider, starting);
            await locator.LocateAsync(cluster.Members, owner.MemberId, starting);
        }
    }

    private static async Task RecordAddressAsync(CoordinatorNode node, string address, TimeProvider time, CancellationToken starting)
    {
        var logger = node.Foundation.Loggers.CreateLogger(typeof(FixedMember));
        while (!node.Failed.IsCompleted && node.Foundation.Members.Find(node.MemberId) is { } self && !self.PeerUrls.Contains(address))
        {
            try
            {
                await node.Services.GetRequiredService<MemberEditor>().MoveAsync(node.MemberId, address).WaitAsync(starting);
                LogMoved(logger, node.MemberId, address);
                return;
            }
            catch (RefusedException refusal)
            {
                LogNotMoved(logger, address, refusal.Message);
                await Task.Delay(Interval, time, starting);
            }
        }
    }

    [LoggerMessage(5309, LogLevel.Information, "this member ({Member:x}) has moved to {Address}")]
    private static partial void LogMoved(ILogger logger, ulong member, string address);

    [LoggerMessage(5310, LogLevel.Warning, "could not record the new address {Address} of this member ({Reason}); retrying")]
    private static partial void LogNotMoved(ILogger logger, string address, string reason);
}
