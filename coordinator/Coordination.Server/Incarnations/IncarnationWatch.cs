using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Server.Hosting;
using Coordination.Transport;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Stops this member when a later incarnation of its cluster serves at the URL of a peer. The handshake already separates the two, but this
/// member would keep serving its old data. It queries only disconnected peers. Runs from its creation until it is disposed.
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
        _task = BackgroundTask.Start("checking for a restore", RunAsync, member.Time, member.Loggers.CreateLogger<IncarnationWatch>());
    }

    /// <summary>Gets a task that completes with the reason when this member must stop.</summary>
    public Task<Exception> Outdated => _outdated.Task;

    /// <summary>Checks once, before the member serves clients. Old members can have a majority among themselves.</summary>
    /// <exception cref="NodeStartException">The cluster was restored.</exception>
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
        var reasons = await Task.WhenAll(_member.Members.All.ExceptBy(connected.Append(_member.Identity.MemberId), static peer => peer.Id)
            .Select(peer => FindReasonAsync(peer.PeerUrls, cancellationToken)));
        return reasons.OfType<Exception>().FirstOrDefault();
    }

    /// <summary>Requires a leader, so that a single old member cannot stop a cluster, even if its clock was ahead.</summary>
    private async Task<Exception?> FindReasonAsync(IReadOnlyList<string> urls, CancellationToken cancellationToken)
    {
        var own = _member.Identity;
        if ((await _member.Reader.ReadAnyAsync(urls, cancellationToken)).Report is not { HasLeader: true } report
            || report.ClusterId != own.ClusterId || report.Incarnation.Term <= (own.Incarnation?.Term ?? 0))
        {
            return null;
        }

        return report.Incarnation.Removed.Contains(own.PeerClusterId) ? new MemberRemovedException() : new NodeStartException(
            $"The data directory {_member.Directory.Path} is from before a restore: the restored cluster {own.ClusterId:x} runs at "
            + $"{urls[0]}, and rejects this member. {LocalIncarnation.Advice} If the restore was a mistake, stop the restored "
            + "members, and start this one again.");
    }
}
