using Coordination.Client;
using Coordination.Recipes;
using Coordination.Tool.Grants;

namespace Coordination.Tool.Tests;

public sealed class UsedGrantsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("services/shop/1|locks/shop/7/a|locks/shop.delay|elections/shop.holders/a|shop/a", "shop/*|config/shop/state", "shop")]
    [InlineData("locks/order-17/a|locks/order-18/b|jobs/s3-sync/last", "services/*|locks/*", "NAME job s3-sync lock 'order-*'")]
    [InlineData("/app/a|config/flags/state|locks/plain", "/app/b", "NAME write '/app/*' write 'config/flags/*' write locks/plain")]
    [InlineData("it's;a b|services-proxies/a", "cache/a|rates/*", @"NAME read 'rates/*' write 'cache/*' write 'it'\''s;a*'")]
    public void The_command_has_the_grants_beyond_the_defaults(string written, string read, string arguments)
    {
        var grants = new UsedGrants();

        read.Split('|').Select(static key => KeyGrants.Find(key, isWrite: false))
            .Concat(written.Split('|').Select(static key => KeyGrants.Find(key, isWrite: true)))
            .OfType<string>().ToList().ForEach(grants.Add);

        Assert.Equal($"coordctl app add {arguments}", grants.FindCommand());
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Dev_mode_prints_the_grants_of_clients_and_none_of_the_proxy_or_the_console()
    {
        await using var dev = new DevProgram("--orleans-silo=false");
        var store = await dev.ReadAsync(@"Store +(http\S+)");
        using var http = new HttpClient { BaseAddress = new Uri(store) };
        await using (var client = new CoordinationClient(store))
        {
            var metadata = new Dictionary<string, string> { ["proxy.host"] = "shop.example.org", ["proxy.path"] = "/" };
            await using var registration = await client.Services.RegisterAsync(
                new ServiceInstance { Service = "tickets", Address = "127.0.0.1", Port = ReservedPorts.Next(), Metadata = metadata },
                cancellationToken: Token);
            await using var held = await client.Locks.AcquireAsync("invoices/7", cancellationToken: Token);
            await held.PutAsync("tickets/sold", "1", cancellationToken: Token);
            await using var led = await client.Elections.CampaignAsync("mailer", "a", cancellationToken: Token);
            await client.Queues.EnqueueAsync("mail", "a", cancellationToken: Token);
            await client.KeyValues.GetRangeAsync(KeyRange.Prefix("prices/"), cancellationToken: Token);
            using var ofScript = await http.GetAsync("/v1/locks/by-http", Token);
            http.DefaultRequestHeaders.Add("Sec-Fetch-Site", "same-origin");
            using var ofConsole = await http.GetAsync("/v1/locks/by-console", Token);

            using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
            var watch = client.Watches.WatchRangeAsync(KeyRange.Prefix("news/"), new(), stop.Token).ToListAsync(stop.Token).AsTask();
            await dev.ReadAsync("(news/.* serve)");
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);
        }

        Assert.Equal(0, await dev.InterruptAsync());
        Assert.Equal(
            "tickets campaign mailer lock by-http lock invoices queue mail read 'news/*' read 'prices/*' serve shop.example.org",
            dev.Process.Output.Split("coordctl app add ")[^1].Split('\n')[0]);
    }
}
