using System.Text;
using Coordination.Client;
using Coordination.Recipes;
using Medallion.Threading;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;

namespace Integrations;

/// <summary>Uses each integration, and prints the result.</summary>
internal static class Tour
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    public static async Task RunAsync(IServiceProvider services)
    {
        // The registration follows the start of the web server.
        var client = services.GetRequiredService<CoordinationClient>();
        using var limit = new CancellationTokenSource(Minute);
        while ((await client.Services.GetInstancesAsync("site")).Count == 0)
        {
            await Task.Delay(100, limit.Token);
        }

        var http = services.GetRequiredService<HttpClient>();
        Console.WriteLine($"Configuration, by service discovery: {await http.GetStringAsync("http://site/")}");

        var protector = services.GetDataProtector("tour");
        Console.WriteLine($"Data Protection: {protector.Unprotect(protector.Protect("secret"))}");

        var cache = services.GetRequiredService<IDistributedCache>();
        await cache.SetStringAsync("basket", "tea", new DistributedCacheEntryOptions { SlidingExpiration = Minute });
        Console.WriteLine($"Distributed cache: {await cache.GetStringAsync("basket")}");

        var pages = services.GetRequiredService<IOutputCacheStore>();
        await pages.SetAsync("home", "page"u8.ToArray(), ["pages"], Minute, limit.Token);
        Console.WriteLine($"Output cache: {Encoding.UTF8.GetString(await pages.GetAsync("home", limit.Token) ?? [])}");
        await pages.EvictByTagAsync("pages", limit.Token);

        var limited = $"http://site/limited?customer={Guid.NewGuid()}";
        using var first = await http.GetAsync(limited);
        using var second = await http.GetAsync(limited);
        Console.WriteLine($"Rate limit: {first.StatusCode}, then {second.StatusCode}");

        await services.GetRequiredService<IHubContext<NewsHub>>().Clients.All.SendAsync("news", "open");
        Console.WriteLine("SignalR: sent");

        var topics = new Topics(client.Root);
        await topics.PublishAsync("news", "open");
        Console.WriteLine($"Topic: {(await topics.FindLastAsync("news"))?.Body}");

        await using var mutex = await services.GetRequiredService<IDistributedLockProvider>().AcquireLockAsync("site/report");
        await using var read = await services.GetRequiredService<IDistributedReaderWriterLockProvider>().AcquireReadLockAsync("site/menu");
        await using var permit = await services.GetRequiredService<IDistributedSemaphoreProvider>().AcquireSemaphoreAsync("site", 2);
        Console.WriteLine("DistributedLock: acquired");

        Console.WriteLine($"Orleans: visit {await services.GetRequiredService<IGrainFactory>().GetGrain<IVisitor>("ann").VisitAsync()}");
    }
}
