using System.Net;
using Coordination.Client;
using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Site.Tests.Applications;

/// <summary>
/// A service with a job, whose database can fail. It runs from its first use to the end of the site, because a restore can bring back
/// its failed runs.
/// </summary>
internal sealed class Checkout : IAsyncDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(60) };
    private readonly int _port = ReservedPorts.Next();
    private WebApplication? _server;
    private volatile bool _isBroken;

    /// <summary>Makes all requests and runs fail, or succeed again.</summary>
    public void SetBroken(bool isBroken) => _isBroken = isBroken;

    public async Task Start(CoordinationClient root, Uri proxy, Background background)
    {
        Task<PutResult> Register() => root.KeyValues.PutAsync("services/checkout/a", $$"""{"address":"127.0.0.1","port":{{_port}}}""");

        await Wait.For(Register);
        if (_server is not null)
        {
            return;
        }

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _port));
        builder.Services.AddSingleton(root).AddSingleton(root.Root);
        builder.Services.AddScheduledJob(
            "checkout-export", "00:00:02", (_, _, _) => _isBroken ? throw new IOException("The database is down.") : Task.CompletedTask);
        _server = builder.Build();
        _server.Run(context =>
        {
            context.Response.StatusCode = _isBroken ? 500 : 200;
            return Task.CompletedTask;
        });
        await _server.StartAsync();
        background.Repeat("requests for checkout", TimeSpan.FromMilliseconds(200), async stop =>
        {
            using var response = await _http.GetAsync(new Uri(proxy, "/checkout/1"), stop);
            if (response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.ServiceUnavailable)
            {
                // A restore can go back to before the registration.
                await Register();
            }
        });
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_server is not null)
        {
            await _server.StopAsync();
            await _server.DisposeAsync();
        }
    }
}
