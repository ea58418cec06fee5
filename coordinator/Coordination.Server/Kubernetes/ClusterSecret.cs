using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coordination.Server.Kubernetes;

/// <summary>The Secret of <c>--kubernetes-secret</c>, in which the first member publishes the credentials of its cluster.</summary>
internal sealed class ClusterSecret(NodeOptions options, string name)
{
    public const string TokenKey = "join-token";
    public const string AuthorityKey = "ca";
    public const string PasswordKey = "root-password";

    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(10);

    private readonly ApiServer _api = new(options);

    public string Name => name;

    private string Own => $"secrets/{name.Split('/')[1]}";

    /// <summary>Returns whether an exception means that the Secret cannot be used at the moment.</summary>
    public static bool IsUnavailable(Exception failure) => failure is HttpRequestException or IOException or SocketException
        or UnauthorizedAccessException or OperationCanceledException or JsonException or CryptographicException;

    /// <summary>Returns the keys with their values.</summary>
    public async Task<Dictionary<string, string>> ReadAsync(CancellationToken cancellationToken) =>
        (JsonNode.Parse(await SendAsync(HttpMethod.Get, Own, null, cancellationToken))?["data"]?.AsObject() ?? []).ToDictionary(
            static entry => entry.Key, static entry => Encoding.UTF8.GetString(Convert.FromBase64String($"{entry.Value}")).Trim());

    /// <summary>Updates the given keys with a merge patch.</summary>
    public async Task WriteAsync(Dictionary<string, string> values, CancellationToken cancellationToken)
    {
        var data = new JsonObject(values.Select(static entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value)));
        using var patch = new StringContent(new JsonObject { ["stringData"] = data }.ToJsonString(), null, "application/merge-patch+json");
        await SendAsync(HttpMethod.Patch, Own, patch, cancellationToken);
    }

    /// <summary>Returns the names of the volume claims in its namespace.</summary>
    public async Task<IEnumerable<string>> ListClaimsAsync(CancellationToken cancellationToken)
    {
        var list = JsonNode.Parse(await SendAsync(HttpMethod.Get, "persistentvolumeclaims", null, cancellationToken));
        return (list?["items"]?.AsArray() ?? []).Select(static claim => $"{claim?["metadata"]?["name"]}");
    }

    private async Task<string> SendAsync(HttpMethod method, string resource, HttpContent? content, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(CallMax);
        var path = $"/api/v1/namespaces/{name.Split('/')[0]}/{resource}";
        return await _api.SendAsync(method, _api.UrlOf(path), content, limit.Token);
    }
}
