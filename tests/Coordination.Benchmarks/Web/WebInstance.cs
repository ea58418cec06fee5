using System.Threading.RateLimiting;
using Coordination.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Benchmarks.Web;

/// <summary>An instance of a web application in this process, with one client of its hub.</summary>
internal sealed class WebInstance(WebApplication application) : IAsyncDisposable
{
    /// <summary>The policies, each of which limits the page of its name.</summary>
    public static readonly IReadOnlyDictionary<string, int> Limits =
        new Dictionary<string, int> { ["small"] = 1000, ["large"] = 1_000_000 };

    public HttpClient Http { get; } = new() { BaseAddress = new Uri(application.Urls.Single()) };

    public HubConnection Client { get; } = new HubConnectionBuilder().WithUrl($"{application.Urls.Single()}/hub").Build();

    public IOutputCacheStore Cache { get; } = application.Services.GetRequiredService<IOutputCacheStore>();

    public IHubClients Clients { get; } = application.Services.GetRequiredService<IHubContext<PingHub>>().Clients;

    public static async Task<WebInstance> StartAsync(WebStore store, LoopbackPorts ports, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        store.AddTo(builder.Services.AddRouting().AddOutputCache(), ports);
        var application = builder.Build();
        application.UseRateLimiter().UseOutputCache();
        application.MapGet("/cached", static http => http.Response.WriteAsync("page")).CacheOutput();
        foreach (var policy in Limits.Keys)
        {
            application.MapGet($"/{policy}", static http => http.Response.WriteAsync("page")).RequireRateLimiting(policy);
        }

        application.MapHub<PingHub>("/hub");
        await application.StartAsync(cancellationToken);

        // The hub responds after the backplane has the connection.
        var instance = new WebInstance(application);
        await instance.Client.StartAsync(cancellationToken);
        await instance.Client.InvokeAsync(nameof(PingHub.Ping), cancellationToken);
        return instance;
    }

    /// <summary>Creates a limiter whose limit is never reached.</summary>
    public RateLimiter CreateLimiter(string name) => application.Services.GetRequiredService<Func<string, RateLimiter>>()(name);

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Client.DisposeAsync();
        await application.DisposeAsync();
    }

    private sealed class PingHub : Hub
    {
        public string Ping() => Context.ConnectionId;
    }
}
