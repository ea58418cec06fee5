using Coordination.Replication;
using Coordination.Server.Cluster;
using Coordination.Server.Hosting;
using Coordination.Server.Trust;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Sends the <see cref="RestoreNotice"/>. Old members query only their own peers, so they would form a second cluster while the restored
/// members at those URLs are down. One loop calls it.
/// </summary>
internal sealed class RestoreNotifier(LocalMember member, PartitionReplica home)
{
    /// <summary>Later, the old addresses probably belong to other machines.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromDays(30);

    private readonly MemberListReader _reader = member.Reader.WithLongestTimeout();

    public Task NotifyAsync(CancellationToken cancellationToken)
    {
        // The first term of a restore is its time.
        if (member.Identity is not { Incarnation: { IsBootstrap: false, Term: var term }, ClusterId: var cluster }
            || member.Time.GetUtcNow().ToUnixTimeMilliseconds() - (long)term > Duration.TotalMilliseconds || !member.Incarnation.HasLeader)
        {
            return Task.CompletedTask;
        }

        var former = TrustRows.GetFormerPeers(home.Metadata.Current);
        var replaced = former.Keys.Intersect(member.Members.All.SelectMany(static one => one.PeerUrls)).ToList();
        var header = (RestoreNotice.Header, new RestoreNotice(cluster, term, replaced.ConvertAll(url => former[url])).ToString());
        return replaced.Count == 0
            ? Task.CompletedTask
            : Task.WhenAll(former.Keys.Except(replaced).Select(url => _reader.ReadAsync(url, cancellationToken, header)));
    }
}
