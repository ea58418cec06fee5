using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Coordination.Server.Trust;

namespace Coordination.Server.Kubernetes;

/// <summary>
/// Decides whether a pod without data creates the cluster or joins it. A StatefulSet runs at most one pod with the ordinal 0. Only that
/// pod creates a cluster, and only while the Secret is empty.
/// </summary>
internal sealed partial class PodEnrollment(NodeOptions options, PodOptions pod, ILogger<PodEnrollment> logger)
{
    private const string Advice = "set it to the output of 'coordctl token create --ttl=8760h'";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HandshakeMax = TimeSpan.FromSeconds(3);

    private readonly ClusterSecret _secret = new(options, pod.Secret);
    private Uri? _running;

    /// <summary>Waits for the join token. Returns null if this member must create the cluster.</summary>
    /// <exception cref="NodeStartException">The token is damaged.</exception>
    public async Task<JoinToken?> FindTokenAsync(CancellationToken cancellationToken)
    {
        string? logged = null;
        while (true)
        {
            string? reason;
            try
            {
                var stored = await _secret.ReadAsync(cancellationToken);
                if (stored.TryGetValue(ClusterSecret.TokenKey, out var text))
                {
                    var token = JoinToken.Parse(text)
                        ?? throw new NodeStartException($"The key join-token of the secret {pod.Secret} is damaged; {Advice}.");
                    return token with { Root = stored.GetValueOrDefault(ClusterSecret.AuthorityKey, token.Root) };
                }

                reason = stored.ContainsKey(ClusterSecret.AuthorityKey) ? $"its key join-token is missing; {Advice}"
                    : !options.Name.EndsWith("-0", StringComparison.Ordinal) ? "it is empty until the first pod has created the cluster"
                    : await FindMemberAsync(cancellationToken) is { } running ? $"it is empty, but a member runs at {running}"
                    : null;
            }
            catch (Exception failure) when (ClusterSecret.IsUnavailable(failure) && !cancellationToken.IsCancellationRequested)
            {
                reason = $"it cannot be read: {failure.Message}";
            }

            if (reason is null)
            {
                return null;
            }

            if (reason != logged)
            {
                LogWaiting(pod.Secret, logged = reason);
            }

            await Task.Delay(Pause, options.TimeProvider, cancellationToken);
        }
    }

    /// <summary>Probes the service and the next two pods. It remembers an answer, because later probes can fail.</summary>
    private async Task<Uri?> FindMemberAsync(CancellationToken cancellationToken)
    {
        var own = options.InitialAdvertisePeerUrls[0];
        var siblings = from ordinal in own.Host.StartsWith($"{options.Name}.", StringComparison.Ordinal) ? "12" : ""
                       select new UriBuilder(own) { Host = $"{options.Name[..^1]}{ordinal}{own.Host[options.Name.Length..]}" }.Uri;
        foreach (var url in siblings.Prepend(pod.Service))
        {
            _running ??= await IsServingAsync(url, cancellationToken) ? url : null;
        }

        return _running;
    }

    /// <summary>A service mesh accepts every connection, so only a TLS handshake shows that a member runs.</summary>
    private static async Task<bool> IsServingAsync(Uri url, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(HandshakeMax);
        try
        {
            var host = url.IdnHost;
            await using var connection = await Client.Endpoint.ConnectAsync(
                new DnsEndPoint(host, url.Port), tls: null, host, limit.Token);
            await using var tls = new SslStream(connection);
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = host }, limit.Token);
            return true;
        }
        catch (Exception failure) when (failure is AuthenticationException or SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return failure is AuthenticationException;
        }
    }

    [LoggerMessage(8705, LogLevel.Information, "this member has no data, and waits for the secret {Secret}: {Reason}")]
    private partial void LogWaiting(string secret, string reason);
}
