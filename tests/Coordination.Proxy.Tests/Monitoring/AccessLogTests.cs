using System.Collections.Concurrent;
using Coordination.Proxy.Tests.Access;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Coordination.Proxy.Tests.Monitoring;

public sealed class AccessLogTests(TestStore store) : IClassFixture<TestStore>
{
    [Fact]
    public async Task Each_request_has_one_line_with_its_size_its_user_and_the_reason_for_a_refusal()
    {
        var token = TestContext.Current.CancellationToken;
        using var issuer = new TestIssuer { Name = "https://issuer.test" };
        await using var backend = await Backend.StartAsync("1", context =>
        {
            (context.Response.Headers["X-Token"], context.Response.Headers["X-User"]) = ("secret", "grace hopper");
            context.Response.StatusCode = context.Request.Path == "/refuse" ? StatusCodes.Status401Unauthorized : StatusCodes.Status200OK;
            return context.Response.WriteAsync(context.Request.Path == "/keys" ? issuer.KeySet : "chunked");
        });
        await store.Put("app", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await new ConfigurationDocument(store.Client.Root, "config/proxy").PublishAsync(
            $$"""
            { "routes": [
              { "name": "moved", "path": "/moved", "redirect": { "to": "/jwt" } },
              { "name": "jwt", "service": "app", "path": "/jwt",
                "access": { "jwt": { "issuer": "{{issuer.Name}}", "audience": "shop", "keys": "http://{{backend.HostText}}/keys" } } },
              { "name": "yes", "service": "app", "path": "/yes",
                "access": { "forward": { "service": "app", "headers": ["X-Token", "X-User"] } } },
              { "name": "no", "service": "app", "path": "/no", "access": { "forward": { "service": "app", "path": "/refuse" } } } ] }
            """,
            token);
        using var lines = new Lines();
        await using var proxy = await TestProxy.StartAsync(
            store.Url, static settings => settings.AccessLog = true,
            replace: services => services.RemoveAll<ILoggerProvider>().AddSingleton<ILoggerProvider>(lines));
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        (string Path, string? Token, string Line)[] cases =
        [
            ("/jwt", issuer.Sign(), "200 .* service app instance 1 .* bytes 7 user ada reason -"),
            ("/jwt", issuer.Sign("""{"aud":"other"}"""), "401 .* bytes 55 user - reason The token is for another audience."),
            ("/yes", null, "200 .* bytes 7 user grace%20hopper reason -"),
            ("/no", null, "401 .* bytes 7 user - reason The authentication service has refused the request."),
            ("/moved", null, "308 .* route document/moved service - instance - .* bytes 0 user - reason -"),
            ("/other", null, "404 .* route - service - .* client 127.0.0.1 bytes 51 user - reason No route matches this request."),
        ];

        // The proxy responds with 503 until it has downloaded the issuer's keys.
        var attempts = 0;
        client.DefaultRequestHeaders.Authorization = new("Bearer", issuer.Sign());
        await Eventually.Holds(async () =>
        {
            attempts++;
            using var response = await client.GetAsync(new Uri(proxy.Client.BaseAddress!, "/jwt"), token);
            return response.IsSuccessStatusCode;
        });
        await Eventually.Holds(() => lines.All.Count == attempts);
        lines.All.Clear();

        foreach (var (path, bearer, line) in cases)
        {
            client.DefaultRequestHeaders.Authorization = bearer is null ? null : new("Bearer", bearer);
            using var response = await client.GetAsync(new Uri(proxy.Client.BaseAddress!, path), token);
            await Eventually.Holds(() => !lines.All.IsEmpty);
            Assert.Matches($"^GET 127.0.0.1:[0-9]+{path} {line}$", Assert.Single(lines.All));
            lines.All.Clear();
        }

        var metrics = await client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), token);
        Assert.Contains("coordination_proxy_unrouted_total{code=\"404\"} 1\n", metrics, StringComparison.Ordinal);
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> All { get; } = [];

        public ILogger CreateLogger(string categoryName) =>
            categoryName == ProxyNames.AccessLog ? this : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            All.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
