using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Tests the proxy in an application with its own endpoints and middleware.</summary>
public sealed class LibraryTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_application_serves_its_own_endpoints_and_registered_services()
    {
        await using var backend = await Backend.StartAsync("library-1");
        await store.Put("library", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var application = Build(store.Url);
        application.MapGet("/own", () => "own");
        application.MapCoordinationProxyAdmin();
        await application.StartAsync(Token);
        using var client = new HttpClient { BaseAddress = new Uri(application.Urls.Single()) };

        Assert.Equal("own", await client.GetStringAsync(new Uri("/own", UriKind.Relative), Token));
        Assert.Equal("library-1 /x", await client.GetStringAsync(new Uri("/library/x", UriKind.Relative), Token));
        Assert.Contains("library", await client.GetStringAsync(new Uri("/admin", UriKind.Relative), Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Headers_of_the_application_survive_a_retry()
    {
        await using var backend = await Backend.StartAsync("headed-1");
        await store.Put("headed", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await store.Put("headed", "2", $$"""{"address":"127.0.0.1","port":{{ReservedPorts.Next()}}}""");
        await using var application = Build(store.Url);
        application.Use((context, next) =>
        {
            context.Response.Headers["x-application"] = "mine";
            return next(context);
        });
        await application.StartAsync(Token);
        using var client = new HttpClient { BaseAddress = new Uri(application.Urls.Single()) };

        for (var i = 0; i < 10; i++)
        {
            using var response = await client.GetAsync(new Uri("/headed/", UriKind.Relative), Token);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            Assert.Equal(["mine"], response.Headers.GetValues("x-application"));
        }
    }

    [Fact]
    public async Task An_application_with_invalid_options_does_not_start_and_reports_all_errors()
    {
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(async () =>
        {
            await using var application = Build(null, options => options.RegistryPrefix = string.Empty);
            await application.StartAsync(Token);
        });

        Assert.Equal(2, refused.Failures.Count());
    }

    private static WebApplication Build(Uri? coordinator, Action<CoordinationProxyOptions>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddCoordinationProxy(options =>
        {
            if (coordinator is not null)
            {
                options.Coordinators.Add(coordinator);
            }

            options.StartupWait = TestProxy.StartupWait;
            configure?.Invoke(options);
        });
        var application = builder.Build();
        application.MapCoordinationProxy();
        return application;
    }
}
