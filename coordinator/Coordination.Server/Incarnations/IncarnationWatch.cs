using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Server.Hosting;
using Coordination.Transport;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Stops this member when another incarnation has replaced its cluster at the URLs of its peers. The handshake already separates the two,
/// but this member would keep serving its old data. It queries only disconnected peers. Runs from its creation until it is disposed.
/// </summary>
internal sealed class IncarnationWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly LocalMember _member;
    private readonly PeerNetwork _network;
    private readonly TaskCompletionSource<Exception> _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BackgroundTask _task;

    public IncarnationWatch(LocalMember member, PeerNetwork network)
    {
        _member = member;
        _network = network;
        _task = BackgroundTask.Start("checking incarnations", RunAsync, member.Time, member.Loggers.CreateLogger<IncarnationWatch>());
    }

    /// <summary>Gets a task that completes with the reason when this member must stop.</summary>
    public Task<Exception> Outdated => Task.WhenAny(_outdated.Task, _member.Incarnation.Mark.Refusal).Unwrap();

    /// <summary>Checks once, before the member serves clients. Old members can have a majority among themselves.</summary>
    /// <exception cref="NodeStartException">The cluster was restored, or began again with empty directories.</exception>
    /// <exception cref="MemberRemovedException">The cluster has continued with <c>--force-new-cluster</c>.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (!_member.Directory.IsNew && await FindReasonAsync(cancellationToken) is { } reason)
        {
            throw reason;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        await Task.Delay(Interval, _member.Time, stopping);
        if (await FindReasonAsync(stopping) is { } reason)
        {
            _outdated.TrySetResult(reason);
        }
    }

    private async Task<Exception?> FindReasonAsync(CancellationToken cancellationToken)
    {
        var connected = _network.GetStatus().Where(static link => link.ConnectedSince is not null).Select(static link => link.Peer.Value);
        var (own, members) = (_member.Identity, _member.Members.All);
        var peers = members.ExceptBy(connected.Append(own.MemberId), static peer => peer.Id).ToList();
        var claim = _member.Incarnation.HasLeader ? new MemberClaim(own.ClusterId, own.PeerClusterId, own.MemberId) : null;
        var responses = await Task.WhenAll(peers.Select(peer => _member.Reader.ReadAnyAsync(peer.PeerUrls, cancellationToken, claim)));
        List<string> emptied = [];
        foreach (var (peer, response) in peers.Zip(responses))
        {
            // A leader is required, so that a single old member cannot stop a cluster, even if its clock was ahead.
            if (response.Report is not { HasLeader: true, Incarnation: var other } report)
            {
                continue;
            }

            // A restore changes the id of a cluster with the built-in CA. Only that cluster's members have certificates from this CA.
            var hasSameId = report.ClusterId == own.ClusterId;
            if ((hasSameId || _member.Certificate is not null) && !other.IsBootstrap && other.Term > (own.Incarnation?.Term ?? 0))
            {
                return other.Removed.Contains(own.PeerClusterId)
                    ? _member.Incarnation.Mark.SetRemoved()
                    : _member.Incarnation.Mark.SetReplaced(report.ClusterId, peer.PeerUrls[0]);
            }

            // Members that --force-new-cluster has removed stop themselves.
            if (hasSameId && other.IsBootstrap && other.Id != own.PeerClusterId && peer.IsVoter
                && own.Incarnation?.Removed.Contains(other.Id) != true)
            {
                emptied.Add(peer.PeerUrls[0]);
            }
        }

        // Empty directories are usually an accident, so they stop only a cluster that cannot have a majority any more.
        var lacksMajority = emptied.Count > 0 && 2 * emptied.Count >= members.Count(static member => member.IsVoter);
        return lacksMajority && !_member.Incarnation.HasLeader ? DescribeBootstrap(emptied) : null;
    }

    private NodeStartException DescribeBootstrap(List<string> urls) => new(
        $"The data directory {_member.Directory.Path} does not belong to the members at {string.Join(" and ", urls)}: they began a new "
        + "cluster with empty data directories, and reject this member. Its data are intact. To keep these data, stop those members, "
        + "start this one with --force-new-cluster --raise-revisions, and add the others again. To keep their data instead, move this "
        + "directory away, and start this member empty; add it first if it is not in their --initial-cluster. Their fencing tokens "
        + "began again at 1, so also reset the systems that check them.");
}
