using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Coordination.Server.Hosting;
using Coordination.Server.Tls;
using Coordination.Server.Trust;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Refuses to start a restored member while the original cluster is running. The two clusters have the same CA and passwords, so
/// applications could elect a leader in each.
/// </summary>
internal static class OriginalClusterCheck
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(8);

    /// <summary>Tries the URLs in the backup before the first start. Client URLs count, because firewalls hide peer ports.</summary>
    /// <exception cref="NodeStartException">A member of that cluster still runs.</exception>
    public static async Task RunAsync(LocalMember member, CancellationToken cancellationToken)
    {
        if (member is not { Certificate: not null, Incarnation.IsPending: true, Tls.Outgoing: { } tls })
        {
            return;
        }

        var urls = new TrustFolder(member.Directory.Path).ReadRestoredSettings().MemberUrls;
        var results = await Task.WhenAll(urls.Select(url => HasSameAuthorityAsync(tls, url, cancellationToken)));
        if (Array.IndexOf(results, true) is >= 0 and var running)
        {
            throw new NodeStartException(
                $"The cluster of this backup still runs at {urls[running]}, and its applications could connect to both. To test the "
                + $"backup, delete {member.Directory.Path}, and restore with --new-ca. To replace the cluster, stop its members first.");
        }
    }

    private static async Task<bool> HasSameAuthorityAsync(OutgoingTls tls, string address, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
        {
            return false;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(HandshakeTimeout);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(url.IdnHost, url.Port, limit.Token);
            await using var secured = await tls.SecureAsync(client.GetStream(), url, SslApplicationProtocol.Http11, limit.Token);
            return true;
        }
        catch (Exception failure) when (failure is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
