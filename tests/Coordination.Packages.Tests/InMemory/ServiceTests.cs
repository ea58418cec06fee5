using Coordination.Testing;
using Microsoft.AspNetCore.Mvc.Testing;

namespace InMemory;

/// <summary>Calls the service of the template in memory, as the tests of its users do, also while the coordinator is away.</summary>
internal static class ServiceTests
{
    public static async Task Main()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var factory = new WebApplicationFactory<Program>().WithWebHostBuilder(
            host => host.UseSetting("Coordination:Endpoints:0", cluster.ConnectionString).UseSetting("Logging:LogLevel:Default", "None"));
        using HttpClient client = factory.CreateClient();
        while (await client.GetStringAsync("/readyz") != "Healthy")
        {
            // A probe is repeated. On a busy machine, the first request of a process can exceed the check's time limit.
        }

        await PrintAsync(client, "/", "/healthz", "/readyz");
        await cluster.StopMemberAsync(0);
        await PrintAsync(client, "/healthz", "/readyz");
    }

    private static async Task PrintAsync(HttpClient client, params string[] paths)
    {
        foreach (string path in paths)
        {
            Console.WriteLine($"{path}: {await client.GetStringAsync(path)}");
        }
    }
}
