using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Coordination.Protocol.Etcd;
using Coordination.Server;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.EmbeddedNodes;

/// <summary>
/// A node with access control. The user root can do everything, and the user ada can read and write what begins with <c>a</c>. The password
/// of a user is the name and <c>-secret</c>.
/// </summary>
internal sealed class GuardedNode : IAsyncDisposable
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(30) };

    private readonly GrpcChannel _channel;

    private GuardedNode(CoordinatorNode node)
    {
        Node = node;
        _channel = GrpcChannel.ForAddress(node.ClientUrl);
    }

    public CoordinatorNode Node { get; }

    public Auth.AuthClient Auth => new(_channel);

    public KV.KVClient Keys => new(_channel);

    public Watch.WatchClient Watches => new(_channel);

    public Lease.LeaseClient Leases => new(_channel);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static async Task<GuardedNode> StartAsync(Func<NodeOptions, NodeOptions>? configure = null)
    {
        var node = new GuardedNode(await CoordinatorNode.StartEmbeddedAsync(
            options => (configure?.Invoke(options) ?? options) with { PasswordHashCost = 4, UnsafeNoFsync = true }, null, Cancelled));
        var auth = node.Auth;
        foreach (var user in new[] { "root", "ada" })
        {
            await auth.UserAddAsync(new AuthUserAddRequest { Name = user, Password = user + "-secret" });
        }

        await auth.RoleAddAsync(new AuthRoleAddRequest { Name = "a" });
        await auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest
        {
            Name = "a",
            Perm = new Permission
            {
                PermType = Permission.Types.Type.Readwrite,
                Key = ByteString.CopyFromUtf8("a"),
                RangeEnd = ByteString.CopyFromUtf8("b"),
            },
        });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "ada", Role = "a" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        return node;
    }

    /// <summary>Signs a user in, and returns the metadata for the user's calls.</summary>
    public async Task<Metadata> SignInAsync(string user)
    {
        var response = await Auth.AuthenticateAsync(new AuthenticateRequest { Name = user, Password = user + "-secret" });
        return new Metadata { { "token", response.Token } };
    }

    public Task<PutResponse> PutAsync(string key, Metadata? headers) => Keys.PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8("value-" + key) }, headers,
        cancellationToken: Cancelled).ResponseAsync;

    /// <summary>Sends an HTTP request with a name and password, or without.</summary>
    public async Task<(HttpStatusCode Status, string Challenge, JsonNode? Body)> AskAsync(
        string verb, string path, string? credentials, string? body = null)
    {
        using var request = RequestOf(verb, path, credentials);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await Http.SendAsync(request, Cancelled);
        var text = await response.Content.ReadAsStringAsync(Cancelled);
        return (response.StatusCode, response.Headers.WwwAuthenticate.ToString(), JsonNode.Parse(text));
    }

    /// <summary>Starts an HTTP request whose response is a stream. Disposal of the response ends it.</summary>
    public async Task<HttpResponseMessage> StreamAsync(string path, string credentials, string? body = null)
    {
        using var request = RequestOf(body is null ? "GET" : "POST", path, credentials);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        return await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancelled);
    }

    public async ValueTask DisposeAsync()
    {
        _channel.Dispose();
        await Node.DisposeAsync();
    }

    private HttpRequestMessage RequestOf(string verb, string path, string? credentials)
    {
        var request = new HttpRequestMessage(new HttpMethod(verb), new Uri(Node.ClientUrl, path));
        if (credentials is not null)
        {
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        }

        return request;
    }
}
