using System.Net;
using Coordination.Proxy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.WebConsole.Tests;

/// <summary>A proxy, and the service <c>shop</c> with two instances. Version 2 is a canary, and fails its health checks.</summary>
internal sealed class ProxiedShop : IAsyncDisposable
{
    /// <summary>The id of the instance that fails its health checks. It is markup, which the console must not run.</summary>
    public const string FailingId = "<img src=x onerror=\"document.title = 'run'\">";

    private readonly List<WebApplication> _programs = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _traffic = Task.CompletedTask;
    private volatile bool _isCanaryUp;
    private int _canaryRequests;

    /// <summary>Gets the configuration document of the proxy.</summary>
    public ConfigurationDocument Document { get; private set; } = null!;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>Starts all, and a client that sends requests through the proxy.</summary>
    public static async Task<ProxiedShop> StartAsync(CoordinationClient client, Uri server)
    {
        var shop = new ProxiedShop { Document = new ConfigurationDocument(client.Root, "config/proxy") };
        await shop.Document.PublishAsync(
            """
            { // comments stay
              "services": { "shop": {
                "health": { "path": "/health", "interval": "1s" },
                "split": [ { "version": "1", "weight": 90 }, { "version": "2", "weight": 10 } ] } } }
            """,
            Cancelled);
        foreach ((var id, var version) in new[] { ("shop-1", "1"), (FailingId, "2") })
        {
            var instance = await shop.RunAsync(static _ => { }, application => application.Run(context =>
            {
                context.Response.StatusCode = version == "1" ? StatusCodes.Status200OK : shop.RespondAsCanary(context.Request);
                return Task.CompletedTask;
            }));
            var registration = $$"""{"address":"127.0.0.1","port":{{new Uri(instance.Urls.Single()).Port}},"version":"{{version}}"}""";
            await client.KeyValues.PutAsync($"services/shop/{id}", registration, cancellationToken: Cancelled);
        }

        var proxy = await shop.RunAsync(
            services => services.AddCoordinationProxy(options => options.Coordinators.Add(server)),
            static application => application.MapCoordinationProxy());
        shop._traffic = SendAsync(new Uri($"{proxy.Urls.Single()}/shop"), shop._stop.Token);
        return shop;
    }

    /// <summary>Makes the canary pass its health checks. It then fails every other request.</summary>
    public void StartCanary() => _isCanaryUp = true;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _traffic.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        foreach (var program in Enumerable.Reverse(_programs))
        {
            await program.DisposeAsync();
        }
    }

    private static async Task SendAsync(Uri address, CancellationToken stop)
    {
        using var http = new HttpClient();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await timer.WaitForNextTickAsync(stop))
        {
            using var response = await http.GetAsync(address, stop);
        }
    }

    private int RespondAsCanary(HttpRequest request) =>
        !_isCanaryUp ? StatusCodes.Status503ServiceUnavailable
        : request.Path == "/health" || Interlocked.Increment(ref _canaryRequests) % 2 == 0 ? StatusCodes.Status200OK
        : StatusCodes.Status500InternalServerError;

    private async Task<WebApplication> RunAsync(Action<IServiceCollection> add, Action<WebApplication> map)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRoutingCore();
        add(builder.Services);
        var application = builder.Build();
        _programs.Add(application);
        map(application);
        await application.StartAsync(Cancelled);
        return application;
    }
}
