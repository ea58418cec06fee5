using System.Net;
using System.Text.RegularExpressions;
using Coordination.Api.Json;
using Coordination.Api.Recipes;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.V1;
using Coordination.Server;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Tests.Json;

/// <summary>Tests what all routes have in common: errors, the ports that serve them, and gRPC on the same port.</summary>
public sealed partial class RouteTests
{
    private const string Instance = "/v1/services/orders/instances/a";
    private const string NoSession = "lease_id: is missing; open a session with POST /v1/sessions";

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(30) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_makes_no_sense_is_refused_by_the_name_of_its_field()
    {
        await using var api = await HttpApi.StartAsync();
        var longValue = new string('ä', 2049);
        (string Verb, string Path, string? Body, string Message)[] cases =
        [
            ("PUT", Instance, """{"port":8080}""", "address: is missing"),
            ("PUT", Instance, """{"address":"x","port":70000}""", "port: is above 65535"),
            ("PUT", Instance, """{"address":"x","port":"many"}""", "port: is not a whole number in its range: \"many\""),
            ("PUT", Instance, """{"address":"x","ttl":15}""", "ttl: is not a time such as \"1.5s\": 15"),
            ("PUT", Instance, """{"address":"x","ttl":"0s"}""", "ttl: is not between 1s and 2592000s"),
            ("PUT", Instance, """{"address":"x","status":"fine"}""", "status: 'fine' is none of passing, warning, critical"),
            ("PUT", Instance, """{"address":"x","id":"b"}""", "id: is given twice"),
            ("PUT", Instance, """["address"]""", "body: is not a JSON object"),
            ("PUT", "/v1/services/a%2Fb/instances/c", """{"address":"x"}""", "name: has a slash"),
            ("PUT", Instance + "?address=x", "{}", "address: belongs into the body of a PUT"),
            ("POST", Instance + "/heartbeat", """{"note":"x"}""", "note: goes with a status"),
            ("GET", "/v1/services/orders?passing=maybe", null, "passing: is not true or false: \"maybe\""),
            ("GET", "/v1/services/orders?passing&all", null, "all: does not go with passing"),
            ("GET", "/v1/services/orders?zone=a&zone=b", null, "zone: is given twice"),
            ("GET", "/v1/services/orders/watch?passing&all", null, "all: does not go with passing"),
            ("POST", "/v1/queues/q/messages", """{"priority":256}""", "priority: is above 255"),
            ("POST", "/v1/queues/q/messages", """{"text":"a","body":"YQ=="}""", "body: only one of text, body can be given"),
            ("POST", "/v1/queues/q/claims", """{"wait":"1h"}""", "wait: is not a time such as \"1.5s\": \"1h\""),
            ("POST", "/v1/queues/q/claims", """{"wait":"301s"}""", "wait: is not between 0s and 300s"),
            ("DELETE", "/v1/queues/q/claims/x", null, "claim_id: is not one that was given out"),
            ("POST", "/v1/sessions", """{"ttl":"0s"}""", "ttl: is not between 1s and 2592000s"),
            ("POST", "/v1/sessions/0/renew", null, NoSession),
            ("POST", "/v1/locks/a/acquire", null, NoSession),
            ("POST", "/v1/elections/a/campaign", """{"value":"a"}""", NoSession),
            ("POST", "/v1/locks/a/acquire", """{"x":1}""", "x: no such field; there are name, lease_id, wait, value, keep_position"),
            ("POST", "/v1/locks/a/acquire", """{"lease_id":1,"wait":"301s"}""", "wait: is not between 0s and 300s"),
            ("POST", "/v1/locks/a/acquire", $$"""{"lease_id":1,"value":"{{longValue}}"}""", "value: is longer than 4096 bytes"),
            ("POST", "/v1/locks/a/release", """{"lease_id":1}""", "fencing_token: is missing; without it, end the session"),
            ("POST", "/v1/elections/a/resign", """{"fencing_token":1}""", NoSession),
            ("GET", "/v1/locks/a%252Fb", null, "name: has the text %2F, which a path cannot distinguish from a slash"),
            ("GET", $"/v1/locks/{new string('a', 256)}", null, "name: is longer than 255 characters"),
            ("PUT", "/v1/config/web", "{}", "text: is missing, and body too"),
            ("PUT", "/v1/config/web/gray", """{"text":"a"}""", "labels: is missing: everybody would see the version"),
        ];

        foreach (var (verb, path, body, message) in cases)
        {
            Assert.Equal(message, await api.RefuseAsync(HttpStatusCode.BadRequest, 3, verb, path, body));
        }

        var unknown = await api.RefuseAsync(HttpStatusCode.BadRequest, 3, "GET", "/v1/services/orders?tags=a");
        Assert.StartsWith("tags: no such field; there are name, tag, ", unknown, StringComparison.Ordinal);
        var damaged = await api.RefuseAsync(HttpStatusCode.BadRequest, 3, "PUT", Instance, """{"address":""");
        Assert.StartsWith("body: is not JSON: ", damaged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_no_route_is_refused_and_etcds_paths_are_as_they_were()
    {
        await using var api = await HttpApi.StartAsync();

        Assert.Equal("there is no GET /v1/nothing", await api.RefuseAsync(HttpStatusCode.NotFound, 5, "GET", "/v1/nothing"));
        Assert.Equal("there is no POST /v3/nothing", await api.RefuseAsync(HttpStatusCode.NotFound, 5, "POST", "/v3/nothing"));
        Assert.Equal(
            "there is no PATCH /v1/services, only GET",
            await api.RefuseAsync(HttpStatusCode.MethodNotAllowed, 12, "PATCH", "/v1/services"));
        Assert.Contains("etcdserver", await Http.GetStringAsync(new Uri(api.Url, "/version"), Cancelled), StringComparison.Ordinal);
        using var other = await Http.GetAsync(new Uri(api.Url, "/v2/keys"), Cancelled);
        Assert.Equal("404 page not found\n", await other.Content.ReadAsStringAsync(Cancelled));
    }

    [Fact]
    public async Task A_body_that_is_too_large_is_refused()
    {
        await using var api = await HttpApi.StartAsync();
        await using var client = await RawConnection.ConnectAsync(new DnsEndPoint(api.Url.Host, api.Url.Port));

        // Without the body: the server rejects the request before it has read the body, and closes the connection.
        await client.SendAsync("PUT /v1/config/web HTTP/1.1\r\nHost: a\r\nContent-Length: 5000000\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 413", await client.ReadUntilAsync("\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ports_for_metrics_have_no_routes()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            static options => options with { ListenMetricsUrls = [new Uri("http://127.0.0.1:0")] }, null, Cancelled);

        using var refusal = await Http.GetAsync(new Uri(Assert.Single(node.MetricsUrls), "/v1/services"), Cancelled);

        Assert.Equal(HttpStatusCode.NotFound, refusal.StatusCode);
    }

    [Fact]
    public async Task Every_route_is_in_the_documentation_and_nothing_else()
    {
        await using var node = await SingleNode.StartAsync();
        var served = node.Node.Services.GetRequiredService<HttpRoutes>().All
            .Where(static route => !route.Pattern.StartsWith("/v3beta/", StringComparison.Ordinal))
            .Select(static route => $"{route.Verb} {route.Pattern}");
        var text = RepositoryFile.Read("docs/reference/http-api.md");

        Assert.Equal(
            served.Order(StringComparer.Ordinal),
            RouteInText().Matches(text).Select(static route => route.Groups[1].Value).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_services_are_reached_by_grpc_too()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var services = new Services.ServicesClient(channel);
        var queues = new Queues.QueuesClient(channel);
        var configuration = new Protocol.V1.Configuration.ConfigurationClient(channel);
        using var watch = services.Watch(new QueryRequest(), cancellationToken: Cancelled);
        Assert.True(await watch.ResponseStream.MoveNext(Cancelled));
        Assert.True(watch.ResponseStream.Current.Snapshot);

        await services.RegisterAsync(new RegisterRequest { Name = "orders", Id = "a", Address = "x" }, cancellationToken: Cancelled);
        await services.HeartbeatAsync(new HeartbeatRequest { Name = "orders", Id = "a" }, cancellationToken: Cancelled);
        await queues.EnqueueAsync(new EnqueueRequest { Name = "mail", Text = "hello" }, cancellationToken: Cancelled);
        var claimed = await queues.ClaimAsync(new ClaimRequest { Name = "mail" }, cancellationToken: Cancelled);
        await configuration.PutDocumentAsync(new PutDocumentRequest { Name = "web", Text = "one" }, cancellationToken: Cancelled);

        Assert.True(await watch.ResponseStream.MoveNext(Cancelled));
        Assert.Equal("orders", Assert.Single(watch.ResponseStream.Current.Changes).Name);
        Assert.Equal("hello", claimed.Message.Text);
        Assert.Equal(
            "one", (await configuration.GetDocumentAsync(new GetDocumentRequest { Name = "web" }, cancellationToken: Cancelled)).Text);
        var refusal = await Assert.ThrowsAsync<RpcException>(
            async () => await services.DrainAsync(new DrainRequest { Name = "orders", Id = "b" }, cancellationToken: Cancelled));
        Assert.Equal(RecipeErrors.NotRegistered, refusal.Status);
    }

    [GeneratedRegex(@"^\| `([A-Z]+ /v[13]/[^`]*)` \|", RegexOptions.Multiline)]
    private static partial Regex RouteInText();
}
