// A web application with all integrations of docs/guides/integrations.md. It uses each of them once, and exits.
// usage: dotnet run --project examples/Integrations     (for another cluster, set Coordination__Endpoints)
using System.Net;
using Coordination.Configuration;
using Coordination.DataProtection;
using Coordination.ServiceDiscovery;
using Integrations;
using Microsoft.AspNetCore.DataProtection;
using Orleans.Configuration;

var builder = WebApplication.CreateBuilder(args);
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.SetMinimumLevel(LogLevel.Error);

var settings = builder.Configuration.GetSection("Coordination");
settings["Endpoints"] ??= "127.0.0.1:2379";
builder.Configuration.AddCoordination(settings, prefix: "config/site/");
builder.Services.AddCoordination().AddServiceRegistration("site");

builder.Services.AddCoordinationServiceDiscovery();
builder.Services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());
builder.Services.AddDataProtection().PersistKeysToCoordination();
builder.Services.AddCoordinationCache();
builder.Services.AddCoordinationDistributedLock();
builder.Services.AddCoordinationOutputCache();
builder.Services.AddSignalR().AddCoordinationBackplane();
builder.Services.AddCoordinationRateLimiter("api", permitLimit: 1, TimeSpan.FromMinutes(1), http => http.Request.Query["customer"])
    .Configure(limit => (limit.RejectsWithoutStore, limit.Timeout) = (true, TimeSpan.FromSeconds(10)));
builder.Services.AddRateLimiter(limits => limits.RejectionStatusCode = StatusCodes.Status429TooManyRequests);
builder.UseOrleans(silo => silo
    .Configure<ClusterOptions>(cluster => cluster.ServiceId = "site")
    .ConfigureEndpoints(IPAddress.Loopback, siloPort: 11111, gatewayPort: 0)
    .UseCoordinationClustering()
    .AddCoordinationGrainStorageAsDefault()
    .UseCoordinationReminders()
    .AddCoordinationGrainDirectory("strict"));

await using var app = builder.Build();
app.UseRateLimiter().UseOutputCache();
app.MapGet("/", () => app.Configuration["Greeting"] ?? "Hello");
app.MapGet("/limited", () => "allowed").RequireRateLimiting("api");
app.MapHub<NewsHub>("/news");

await app.StartAsync();
await Tour.RunAsync(app.Services);
await app.StopAsync();
