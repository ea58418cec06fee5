using System.Net.Http.Headers;
using System.Text.Json;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Errors;

/// <summary>Responses of the proxy itself can be distinguished from those of applications.</summary>
public sealed class ErrorResponseTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task Error_responses_name_the_proxy_and_the_error_type()
    {
        await using var backend = await Backend.StartAsync("answers-1", context =>
        {
            if (context.Request.Path == "/broken")
            {
                context.Abort();
            }

            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        });
        await using var registration = await Registry.RegisterAsync(backend.Of("answers"), cancellationToken: Token);
        await store.Put("closed", "1", $$"""{"address":"127.0.0.1","port":{{ReservedPorts.Next()}}}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal((404, "destination_not_found"), await Ask(proxy, "/nobody<script>"));
        Assert.Equal((502, "connection_refused"), await Ask(proxy, "/closed/"));
        Assert.Equal((502, "connection_terminated"), await Ask(proxy, "/answers/broken"));

        // This 404 comes from the application.
        Assert.Equal((404, null), await Ask(proxy, "/answers/missing"));
    }

    [Fact]
    public async Task Clients_that_accept_JSON_get_problem_details()
    {
        await using var proxy = await TestProxy.StartAsync(store.Url);
        using var request = new HttpRequestMessage(HttpMethod.Get, "/nobody");
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));

        using var response = await proxy.Client.SendAsync(request, Token);
        using var body = JsonDocument.Parse(await response.Content.ReadAsStringAsync(Token));

        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        Assert.Equal("coordination-proxy", body.RootElement.GetProperty("proxy").GetString());
        Assert.Equal(404, body.RootElement.GetProperty("status").GetInt32());
    }

    [Fact]
    public async Task gRPC_calls_get_a_gRPC_status()
    {
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        using var channel = Grpc.Net.Client.GrpcChannel.ForAddress(proxy.Http2Url);

        var failure = await Assert.ThrowsAsync<Grpc.Core.RpcException>(async () =>
            await new Grpc.Health.V1.Health.HealthClient(channel)
                .CheckAsync(new Grpc.Health.V1.HealthCheckRequest(), cancellationToken: Token));

        Assert.Equal(Grpc.Core.StatusCode.Unimplemented, failure.StatusCode);
        Assert.Equal("coordination-proxy: No route matches this request.", failure.Status.Detail);
    }

    [Fact]
    public async Task Too_long_requests_are_rejected_with_the_name_of_the_limit()
    {
        await using var backend = await Backend.StartAsync("long-1");
        await using var registration = await Registry.RegisterAsync(backend.Of("long"), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings =>
        {
            settings.RequestLineLimit = 2_000;
            settings.RequestHeadersLimit = 3_000;
        });
        var text = new string('a', 2_500);

        Assert.Equal("long-1 /", await proxy.GetAs("/long/", null, ("x-long", text)));
        Assert.Equal((414, "http_request_denied"), await Ask(proxy, $"/long/{text}"));
        Assert.Equal(431, await proxy.GetStatus("/long/", null, ("x-long", text), ("x-longer", text)));
    }

    private static async Task<(int Status, string? Error)> Ask(TestProxy proxy, string path)
    {
        using var response = await proxy.Client.GetAsync(new Uri(path, UriKind.Relative), Token);
        var body = await response.Content.ReadAsStringAsync(Token);
        if (!response.Headers.TryGetValues("Proxy-Status", out var status))
        {
            Assert.Empty(body);
            return ((int)response.StatusCode, null);
        }

        Assert.StartsWith("coordination-proxy: ", body, StringComparison.Ordinal);
        Assert.DoesNotContain("script", body, StringComparison.Ordinal);
        Assert.Equal("text/plain", response.Content.Headers.ContentType?.MediaType);
        return ((int)response.StatusCode, Assert.Single(status).Split("error=")[1]);
    }
}
