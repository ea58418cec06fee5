using System.Net;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.Tests.Access;

public sealed class HttpSignInTests
{
    private const string Ada = "ada:ada-secret";
    private const string Root = "root:root-secret";
    private const string Document = """{"text":"one"}""";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>The document <c>x</c> has keys that begin with <c>config/</c>, which only root can use.</summary>
    [Fact]
    public async Task The_http_api_asks_for_a_user_and_then_for_permission()
    {
        await using var node = await GuardedNode.StartAsync();

        var anonymous = await node.AskAsync("PUT", "/v1/config/x", null, Document);
        Assert.Equal((HttpStatusCode.Unauthorized, 16), (anonymous.Status, (int)anonymous.Body!["code"]!));
        Assert.Equal("Basic realm=\"coordination\", charset=\"UTF-8\"", anonymous.Challenge);
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/services/x/watch", "ada:wrong")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/services", "nobody:at-all")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/services", "ada")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await node.AskAsync("PUT", "/v1/config/x", Ada, Document)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await node.AskAsync("GET", "/v1/services", Ada)).Status);
        Assert.Equal(HttpStatusCode.OK, (await node.AskAsync("PUT", "/v1/config/x", Root, Document)).Status);
    }

    /// <summary>What etcd's gateway answers without credentials stays as it is. It does not know HTTP Basic.</summary>
    [Fact]
    public async Task Names_and_passwords_also_work_with_the_calls_of_etcd()
    {
        await using var node = await GuardedNode.StartAsync();
        const string Range = """{"key":"YQ=="}""";

        var anonymous = await node.AskAsync("POST", "/v3/kv/range", null, Range);
        Assert.Equal((HttpStatusCode.BadRequest, string.Empty), (anonymous.Status, anonymous.Challenge));
        Assert.Equal("etcdserver: user name is empty", (string)anonymous.Body!["error"]!);
        Assert.Equal(HttpStatusCode.OK, (await node.AskAsync("POST", "/v3/kv/range", Ada, Range)).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("POST", "/v3/kv/range", "ada:wrong", Range)).Status);
    }

    [Fact]
    public async Task A_changed_password_ends_the_old_one_immediately()
    {
        await using var node = await GuardedNode.StartAsync();
        var root = await node.SignInAsync("root");
        Assert.Equal(HttpStatusCode.Forbidden, (await node.AskAsync("GET", "/v1/services", Ada)).Status);

        await node.Auth.UserChangePasswordAsync(
            new AuthUserChangePasswordRequest { Name = "ada", Password = "new:secret" }, root, cancellationToken: Cancelled);

        Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/services", Ada)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await node.AskAsync("GET", "/v1/services", "ada:new:secret")).Status);
    }

    [Fact]
    public async Task Workers_with_an_old_password_are_rejected_and_all_others_sign_in()
    {
        await using var node = await GuardedNode.StartAsync();

        await Task.WhenAll(Enumerable.Range(0, 20).Select(async _ =>
        {
            var old = new AuthenticateRequest { Name = "ada", Password = "old" };
            var refusal = await Assert.ThrowsAsync<RpcException>(
                () => node.Auth.AuthenticateAsync(old, cancellationToken: Cancelled).ResponseAsync);
            Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
            Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/services", "ada:old")).Status);
            Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/services", "deleted:old")).Status);

            await node.SignInAsync("ada");
            Assert.Equal(HttpStatusCode.OK, (await node.AskAsync("GET", "/v1/services", Root)).Status);
            var gateway = await node.AskAsync("POST", "/v3/auth/authenticate", null, """{"name":"ada","password":"ada-secret"}""");
            Assert.Equal(HttpStatusCode.OK, gateway.Status);
        }));
    }

    [Fact]
    public async Task Parallel_guesses_are_refused_while_a_signed_in_connection_continues()
    {
        await using var node = await GuardedNode.StartAsync();
        var credentials = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(Root));
        using var holder = new HttpClient { DefaultRequestHeaders = { { "Authorization", $"Basic {credentials}" } } };
        var url = new Uri(node.Node.ClientUrl, "/v1/services");
        await holder.GetStringAsync(url, Cancelled);

        var guesses = Task.WhenAll(Enumerable.Range(0, 100).Select(i => node.AskAsync("GET", "/v1/services", $"root:guess {i}")));
        while (!guesses.IsCompleted)
        {
            await holder.GetStringAsync(url, Cancelled);
        }

        Assert.Contains(await guesses, static response => response.Status == HttpStatusCode.TooManyRequests);
    }

    /// <summary>Releases of etcd's client before 3.4.11 send the expired token with the request for a new one.</summary>
    [Fact]
    public async Task A_client_can_sign_in_again_with_an_invalid_token()
    {
        await using var node = await GuardedNode.StartAsync();
        var request = new AuthenticateRequest { Name = "ada", Password = "ada-secret" };

        var response = await node.Auth.AuthenticateAsync(request, new Metadata { { "token", "expired" } }, cancellationToken: Cancelled);

        Assert.NotEmpty(response.Token);
    }
}
