using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Server.Trust;

namespace Coordination.Server.Kubernetes;

/// <summary>The Secret of <c>--kubernetes-secret</c>, in which the first member publishes the credentials of its cluster.</summary>
internal sealed class ClusterSecret(NodeOptions options, string name)
{
    private const string TokenKey = "join-token";
    private const string AuthorityKey = "ca";
    private const string PasswordKey = "root-password";

    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(10);

    private readonly ApiServer _api = new(options);

    public string Name => name;

    /// <summary>Returns whether an exception means that the Secret cannot be used at the moment.</summary>
    public static bool IsUnavailable(Exception failure) => failure is HttpRequestException or IOException or SocketException
        or UnauthorizedAccessException or OperationCanceledException or JsonException or CryptographicException;

    /// <summary>Returns whether a cluster has published itself, and its join token unless an operator has removed that.</summary>
    public async Task<(bool HasCluster, string? Token)> ReadAsync(CancellationToken cancellationToken)
    {
        var data = JsonNode.Parse(await SendAsync(HttpMethod.Get, content: null, cancellationToken))?["data"];
        var token = data?[TokenKey] is { } value ? Encoding.UTF8.GetString(Convert.FromBase64String(value.GetValue<string>())) : null;
        return (token is not null || data?[AuthorityKey] is not null || data?[PasswordKey] is not null, token);
    }

    public async Task WriteAsync(JoinToken token, string rootPassword, CancellationToken cancellationToken)
    {
        var data = new JsonObject { [TokenKey] = token.Format(), [AuthorityKey] = token.Root, [PasswordKey] = rootPassword };
        using var patch = new StringContent(new JsonObject { ["stringData"] = data }.ToJsonString(), null, "application/merge-patch+json");
        await SendAsync(HttpMethod.Patch, patch, cancellationToken);
    }

    private async Task<string> SendAsync(HttpMethod method, HttpContent? content, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(CallMax);
        var path = $"/api/v1/namespaces/{name.Replace("/", "/secrets/", StringComparison.Ordinal)}";
        return await _api.SendAsync(method, _api.UrlOf(path), content, limit.Token);
    }
}
