// An application that has only the packages: registers, finds, locks, elects, routes, and runs an Orleans silo with a store of its own.
using System.Net;
using Coordination.Client;
using Coordination.Recipes;
using Coordination.Testing;
using Orleans.Runtime;

string[] quiet = ["--Logging:LogLevel:Default=None"];
await using var cluster = await TestCluster.StartAsync();
CoordinationNamespace store = cluster.Client.Root;

var orders = WebApplication.CreateSlimBuilder(quiet).Build();
orders.Urls.Add("http://127.0.0.1:0");
orders.MapGet("/{id}", (string id) => $"order {id}");
await orders.StartAsync();

var registry = new ServiceRegistry(store);
await using var registration = await registry.RegisterAsync(
    new ServiceInstance { Service = "orders", Address = "127.0.0.1", Port = new Uri(orders.Urls.First()).Port });
Console.WriteLine($"found {(await registry.GetInstancesAsync("orders")).Count} instance");

await using (LockHandle handle = await new DistributedMutex(store, "locks/report").AcquireAsync())
{
    await handle.PutAsync("report", "done");
    Console.WriteLine("locked");
}

await using (Leadership leadership = await new Election(store, "elections/report").CampaignAsync("me"))
{
    Console.WriteLine($"elected {(await new Election(store, "elections/report").FindLeaderAsync())!.Proposal}");
}

var builder = WebApplication.CreateSlimBuilder(quiet);
builder.Services.AddCoordinationProxy(options => options.Coordinators.Add(cluster.Endpoints[0]));
var proxy = builder.Build();
proxy.Urls.Add("http://127.0.0.1:0");
proxy.MapCoordinationProxy();
await proxy.StartAsync();

// The proxy learns its routes shortly after it has started.
using var client = new HttpClient { BaseAddress = new Uri(proxy.Urls.First()) };
using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
HttpResponseMessage response;
while (!(response = await client.GetAsync("/orders/42")).IsSuccessStatusCode)
{
    await timer.WaitForNextTickAsync();
}

Console.WriteLine($"routed to {await response.Content.ReadAsStringAsync()}");
await proxy.StopAsync();
await orders.StopAsync();

int siloPort = int.Parse(args[0]);
var silo = Host.CreateApplicationBuilder(quiet);
silo.UseOrleans(orleans => orleans.ConfigureEndpoints(IPAddress.Loopback, siloPort, gatewayPort: 0).UseEmbeddedCoordination());
using IHost host = silo.Build();
await host.StartAsync();
var hosts = await host.Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0).GetHosts();
Console.WriteLine($"silo {hosts.Values.Single()}");
await host.StopAsync();
