// An application for .NET 8, in its language C# 12. Its argument is the address of a coordinator.
using System.Net;
using Coordination.Client;
using Coordination.Configuration;
using Coordination.DataProtection;
using Coordination.Recipes;
using Coordination.ServiceDiscovery;
using Medallion.Threading;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Orleans.Runtime;

await using var client = new CoordinationClient(args[0]);
await client.KeyValues.When().When(Condition.Missing("config/greeting"))
    .Then(Operation.Put("config/greeting", "hello")).Else(Operation.Get("config/greeting")).CommitAsync();

int siloPort = int.Parse(args[1]);

var builder = WebApplication.CreateSlimBuilder(["--Logging:LogLevel:Default=None", $"--Coordination:Endpoints:0={args[0]}"]);
builder.Configuration.AddCoordination(builder.Configuration.GetSection("Coordination"), prefix: "config/");
builder.Services.AddCoordination(builder.Configuration.GetSection("Coordination"));
builder.Services.AddHealthChecks().AddCoordination(tags: "ready");
builder.Services.AddCoordinationCache();
builder.Services.AddCoordinationDistributedLock();
builder.Services.AddDataProtection().PersistKeysToCoordination();
builder.Services.AddCoordinationServiceDiscovery();
builder.Services.AddHttpClient("orders").AddServiceDiscovery();
builder.UseOrleans(silo => silo.ConfigureEndpoints(IPAddress.Loopback, siloPort, gatewayPort: 0).UseCoordinationClustering());
await using var application = builder.Build();
application.Urls.Add("http://127.0.0.1:0");
application.MapGet("/", (IConfiguration configuration) => configuration["greeting"]);
await application.StartAsync();
var services = application.Services;

// The first request of a client can exceed the check's time limit on a busy machine.
await services.GetRequiredService<CoordinationClient>().KeyValues.GetAsync("config/greeting");
var health = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
Console.WriteLine($".NET {Environment.Version.Major} is {health.Status}");

await using var registration = await new ServiceRegistry(client.Root).RegisterAsync(
    new ServiceInstance { Service = "orders", Address = "127.0.0.1", Port = new Uri(application.Urls.First()).Port });
using var http = services.GetRequiredService<IHttpClientFactory>().CreateClient("orders");
Console.WriteLine($"orders says {await http.GetStringAsync("http://orders/")}");

var cache = services.GetRequiredService<IDistributedCache>();
var protector = services.GetDataProtector("cache");
await using (await services.GetRequiredService<IDistributedLockProvider>().AcquireLockAsync("report"))
{
    await cache.SetStringAsync("report", protector.Protect("done"));
}

Console.WriteLine($"report is {protector.Unprotect((await cache.GetStringAsync("report"))!)}");

var hosts = await services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0).GetHosts();
Console.WriteLine($"silo {hosts.Values.Single()}");
await application.StopAsync();
