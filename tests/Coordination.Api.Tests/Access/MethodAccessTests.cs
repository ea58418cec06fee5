using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Coordination.Api.Gateway;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Tests.Access;

/// <summary>Calls every method and route without a user, with an invalid token, and as a user without permission.</summary>
public sealed class MethodAccessTests(SecuredNode secured) : IClassFixture<SecuredNode>
{
    private static readonly Status NoUser = new(StatusCode.InvalidArgument, "etcdserver: user name is empty");
    private static readonly Status InvalidToken = new(StatusCode.Unauthenticated, "etcdserver: invalid auth token");
    private static readonly Status PermissionDenied = new(StatusCode.PermissionDenied, "etcdserver: permission denied");

    /// <summary>The routes of this product ask for credentials as HTTP does.</summary>
    private static readonly Status NoCredentials =
        new(StatusCode.Unauthenticated, "coordination: this needs a user; send a name and password, or a token");

    /// <summary>Routes without a method. They return nothing of the store: the state of the server, and files of the console.</summary>
    private static readonly string[] OpenRoutes =
    [
        "GET /version", "GET /health", "GET /metrics", "* /debug/vars", "GET /livez", "GET /livez/serializable_read", "GET /readyz",
        "GET /readyz/data_corruption", "GET /readyz/serializable_read", "GET /readyz/linearizable_read", "GET /readyz/non_learner",
        "GET /metrics/history", "GET /v1/openapi.json",
        "GET /ui/{**file}", "HEAD /ui/{**file}", "* /",
    ];

    /// <summary>Routes that refuse everything that has no other route.</summary>
    private static readonly string[] Refusals = ["* /v3/{**rest}", "* /v3beta/{**rest}", "* /v1/{**rest}", "* /{service}/{method}"];

    /// <summary>Routes that are called with other clients. <c>SessionSocketTests</c> checks their access.</summary>
    private static readonly string[] WebSockets = ["* /v1/attach"];

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(30) };

    private static readonly JsonFormatter Json = new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));

    public static TheoryData<string> Methods => [.. MethodTable.Rows.Keys];

    public static TheoryData<string, string> Routes =>
        [.. MethodTable.Rows.Values.SelectMany(static row => RoutesOf(row).Select(route => (row.Method, route)))];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Every_method_and_route_is_in_the_table()
    {
        var endpoints = secured.Node.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>().ToList();
        var methods = endpoints.Select(MethodOf).OfType<string>();
        var routes = endpoints.Where(static endpoint => MethodOf(endpoint) is null).SelectMany(Describe);

        Assert.Equal(MethodTable.Rows.Keys.Order(), methods.Distinct().Order());
        Assert.Equal(
            MethodTable.Rows.Values.SelectMany(RoutesOf).Concat(OpenRoutes).Concat(Refusals).Concat(WebSockets).Order(),
            routes.Distinct().Order());
    }

    [Theory, MemberData(nameof(Methods))]
    public async Task A_method_refuses_callers_without_a_user_and_permission(string method)
    {
        var row = MethodTable.Rows[method];
        var isOpen = row.Need == MethodNeed.Nothing;
        if (row.Need == MethodNeed.JoinToken)
        {
            Assert.Equal(StatusCode.Unauthenticated, (await CallAsync(row, null)).StatusCode);
            Assert.Equal(StatusCode.Unauthenticated, (await CallAsync(row, secured.Token)).StatusCode);
            return;
        }

        Assert.Equal(isOpen ? Status.DefaultSuccess : NoUser, await CallAsync(row, null));
        Assert.Equal(isOpen ? Status.DefaultSuccess : InvalidToken, await CallAsync(row, "wrong"));
        Assert.Equal(
            row.Need != MethodNeed.Permission ? Status.DefaultSuccess
                : row.HidesCodes ? new Status(StatusCode.Unknown, PermissionDenied.Detail) : PermissionDenied,
            await CallAsync(row, secured.Token));
    }

    [Theory, MemberData(nameof(Routes))]
    public async Task A_route_refuses_callers_without_a_user_and_permission(string method, string route)
    {
        var row = MethodTable.Rows[method];
        foreach (var (token, refusal, isRefused) in new[]
                 {
                     (null, route.Contains(" /v1/", StringComparison.Ordinal) ? NoCredentials : NoUser, row.Need != MethodNeed.Nothing),
                     ("wrong", InvalidToken, row.Need != MethodNeed.Nothing),
                     (secured.Token, PermissionDenied, row.Need == MethodNeed.Permission),
                 })
        {
            var answer = await SendAsync(secured.Node.ClientUrl, row, route, token);

            Assert.Equal((isRefused, answer), (answer.Contains(refusal.Detail, StringComparison.Ordinal), answer));
        }
    }

    /// <summary>The ports for metrics have no users, so they must not give access to the store.</summary>
    [Theory, MemberData(nameof(Routes))]
    public async Task A_port_for_metrics_has_no_routes_of_methods(string method, string route) => Assert.Contains(
        "there is no", await SendAsync(secured.Node.MetricsUrls[0], MethodTable.Rows[method], route, secured.Token),
        StringComparison.Ordinal);

    /// <summary>These ports have no HTTP/2, so a gRPC client cannot connect. This request has the form of its calls.</summary>
    [Theory, MemberData(nameof(Methods))]
    public async Task A_port_for_metrics_has_no_methods(string method)
    {
        var message = MethodTable.Rows[method].Request.ToByteArray();
        var prefix = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), message.Length);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(secured.Node.MetricsUrls[0], method));
        request.Content = new ByteArrayContent([.. prefix, .. message]);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        request.Headers.Add("token", secured.RootToken);

        using var response = await Http.SendAsync(request, Token);

        Assert.Equal(HttpStatusCode.UpgradeRequired, response.StatusCode);
    }

    private static IEnumerable<string> RoutesOf(MethodRow row) =>
        GatewayPaths.Of(row.Method).Select(static path => $"POST {path}").Concat(row.Route is { } own ? [own] : []);

    private static string? MethodOf(Endpoint endpoint) => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method.FullName;

    private static IEnumerable<string> Describe(RouteEndpoint endpoint)
    {
        var verbs = endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods;
        return (verbs is { Count: > 0 } ? verbs : ["*"]).Select(verb => $"{verb} {endpoint.RoutePattern.RawText}");
    }

    /// <summary>Calls a method of any type with one request. Returns its error, or success after the first response.</summary>
    private async Task<Status> CallAsync(MethodRow row, string? token)
    {
        var bytes = new Marshaller<byte[]>(static message => message, static message => message);
        var path = row.Method.Split('/');
        var method = new Method<byte[], byte[]>(MethodType.DuplexStreaming, path[1], path[2], bytes, bytes);
        var calls = token is null ? secured.Channel.CreateCallInvoker() : Users.With(secured.Channel, token);
        using var call = calls.AsyncDuplexStreamingCall(
            method, null, new CallOptions(deadline: DateTime.UtcNow.AddSeconds(30), cancellationToken: Token));
        try
        {
            await call.RequestStream.WriteAsync(row.Request.ToByteArray(), Token);
            await call.RequestStream.CompleteAsync();
        }
        catch (RpcException)
        {
            // The call has ended during the write. Its response says why.
        }

        try
        {
            await call.ResponseStream.MoveNext(Token);
        }
        catch (RpcException refusal)
        {
            // etcd's clients compare the whole text, so only our own services may add the missing grant.
            var isOwn = path[1].StartsWith("coordination.", StringComparison.Ordinal);
            var detail = refusal.Status.Detail;
            return new Status(refusal.StatusCode, isOwn ? detail.Split("; an application needs the grant ")[0] : detail);
        }

        // A refused watch does not end the stream.
        return row.Request is WatchRequest && WatchResponse.Parser.ParseFrom(call.ResponseStream.Current) is { Canceled: true } refused
            ? new[] { NoUser, InvalidToken, PermissionDenied }.Single(
                status => refused.CancelReason == $"rpc error: code = {status.StatusCode} desc = {status.Detail}")
            : Status.DefaultSuccess;
    }

    /// <summary>Sends the request of a method to one of its routes. Returns the first line of the response.</summary>
    private static async Task<string> SendAsync(Uri server, MethodRow row, string route, string? token)
    {
        var parts = route.Split(' ');
        var body = JsonNode.Parse(Json.Format(row.Request))!.AsObject();
        var path = parts[1];
        foreach (var (field, value) in body.ToList())
        {
            if (path.Contains($"{{{field}}}", StringComparison.Ordinal))
            {
                path = path.Replace($"{{{field}}}", $"{value}", StringComparison.Ordinal);
                body.Remove(field);
            }
        }

        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), new Uri(server, path));
        if (parts[0] is "POST" or "PUT")
        {
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        }

        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", token);
        }

        using var response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(Token));
        return await reader.ReadLineAsync(Token) ?? "";
    }
}
