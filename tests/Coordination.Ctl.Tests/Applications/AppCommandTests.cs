using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Recipes;
using static Coordination.Ctl.Tests.Applications.SharedCluster;

namespace Coordination.Ctl.Tests.Applications;

public sealed class AppCommandTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly LockOptions LongLock = new() { TimeToLive = Hour };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_addition_can_be_repeated_as_an_update_that_keeps_the_password_and_budgets()
    {
        await using var client = Connect(await cluster.Run("app add repeated --no-defaults --update"));
        await cluster.Run("app budget repeated leases=unlimited");
        var budgets = await cluster.Run("app budget repeated");

        await cluster.Run("app add repeated write added --update");

        Assert.Equal(budgets, await cluster.Run("app budget repeated"));
        await client.KeyValues.PutAsync("added", "1", cancellationToken: Token);
        Assert.DoesNotContain("register", await cluster.Run("app show repeated"), StringComparison.Ordinal);
        Assert.Contains("own keys", await cluster.Fail("app grant repeated write coordination/*"), StringComparison.Ordinal);
        var refused = await cluster.Fail("app add repeated role backup --update");
        Assert.Contains("exists without 'role backup'", refused, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_one_of_two_simultaneous_commands_gets_a_service()
    {
        Task[] commands = [cluster.Run("app add racer1 register contested"), cluster.Run("app add racer2 register contested")];

        await Task.WhenAny(Task.WhenAll(commands));

        Assert.Equal([false, true], commands.Select(static command => command.IsCompletedSuccessfully).Order());
    }

    [Theory]
    [InlineData("serve /owner1/cards", "owner1")]
    [InlineData("write owner2/a*", "owner2")]
    [InlineData("write jobs/owner3/*", "owner3")]
    [InlineData("write locks/owner4/*", "owner4")]
    public async Task A_grant_inside_that_of_another_application_needs_force(string grant, string owner)
    {
        await cluster.Run($"app add {owner}");

        var refused = await cluster.Fail($"app add guest-of-{owner} {grant}");

        Assert.Contains($"of the application '{owner}'", refused, StringComparison.Ordinal);
        await cluster.Run($"app add guest-of-{owner} {grant} --force");
    }

    [Fact]
    public async Task An_application_has_the_four_uses_under_its_name_and_learns_which_grant_it_lacks()
    {
        var setting = await cluster.Run("app add tickets");
        await using var client = Connect(setting);

        await using var registration = await client.Services.RegisterAsync(InstanceOf("tickets"), cancellationToken: Token);
        await using var handle = await client.Locks.AcquireAsync("tickets", LongLock with { LockDelay = TimeSpan.FromSeconds(1) }, Token);
        await handle.PutAsync("tickets/sold", "1", cancellationToken: Token);
        await using var leadership = await client.Elections.CampaignAsync("tickets", "a", new() { Priority = 1, TimeToLive = Hour }, Token);
        await client.Queues.EnqueueAsync("tickets", "order", cancellationToken: Token);
        Assert.Single(await client.Services.GetInstancesAsync("tickets", cancellationToken: Token));
        await Eventually.Holds(async () => await CountAsync(client, "elections/tickets.holders/") == 1);
        await Eventually.Holds(async () => await CountAsync(client, "elections/tickets.succession/") == 1);
        Assert.Equal("ran\n", await CtlProgram.Run(setting, "run", "--leader=elections/tickets/mail", "--", "echo", "ran"));

        await LacksAsync("register tickets-admin", client.Services.RegisterAsync(InstanceOf("tickets-admin"), cancellationToken: Token));
        await LacksAsync("lock invoices/7", client.Locks.AcquireAsync("invoices/7", cancellationToken: Token));
        await LacksAsync("campaign mail", client.Elections.CampaignAsync("mail", "a", cancellationToken: Token));
        await LacksAsync("campaign outbox", client.KeyValues.GetAsync("elections/outbox/.shards/7/1", cancellationToken: Token));
        await LacksAsync("queue mail", client.Queues.EnqueueAsync("mail", "a", cancellationToken: Token));
        await LacksAsync("job cleanup", client.KeyValues.GetAsync("jobs/cleanup/last", cancellationToken: Token));
        await Assert.ThrowsAsync<RequestRefusedException>(() => client.KeyValues.PutAsync("services/.app-tickets", "", null, Token));
        var fenced = await Assert.ThrowsAsync<RequestRefusedException>(() => handle.PutAsync("other", "1", cancellationToken: Token));
        Assert.DoesNotContain("grant", fenced.Message, StringComparison.Ordinal);

        using var http = new HttpClient();
        var user = Convert.ToBase64String(Encoding.UTF8.GetBytes(new Uri(setting).UserInfo));
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", user);
        using var response = await http.GetAsync(new Uri($"{cluster.Url}/v1/locks/invoices"), Token);
        var message = (string?)JsonNode.Parse(await response.Content.ReadAsStringAsync(Token))!["message"];
        Assert.Equal("etcdserver: permission denied; an application needs the grant 'lock invoices'", message);

        await cluster.Run("app grant tickets lock invoices/*");
        await using var invoice = await client.Locks.AcquireAsync("invoices/7", LongLock, Token);
        Assert.Contains("lock invoices/*\tlocks/invoices/*\t", await cluster.Run("app show tickets"), StringComparison.Ordinal);

        await cluster.Run("app revoke tickets lock invoices/* --force");
        await using var root = Connect(cluster.RootUrl);
        Assert.Equal(0, await CountAsync(root, "locks/invoices/"));
        await LacksAsync("lock invoices/7", client.Locks.AcquireAsync("invoices/7", cancellationToken: Token));
        await handle.PutAsync("tickets/sold", "2", cancellationToken: Token);
    }

    [Fact]
    public async Task Grants_cover_sessions_and_refusals_name_those_of_integrations()
    {
        await using var client = Connect(await cluster.Run("app add web"));
        await using var session = await client.Leases.OpenSessionAsync(Hour, cancellationToken: Token);

        await using var held = await new DistributedMutex(client.Root, "locks/web").AcquireInSessionAsync(session, Token);
        await using var led = await new Election(client.Root, "elections/web").CampaignInSessionAsync(session, "a", Token);

        await LacksAsync("lock other", new DistributedMutex(client.Root, "locks/other").AcquireInSessionAsync(session, Token));
        await LacksAsync("queue other/mail", client.Queues.EnqueueAsync("other/mail", "a", cancellationToken: Token));
        foreach (var prefix in (string[])["data-protection", "cache", "output-cache", "rate-limits", "signalr", "topics", "orleans/web"])
        {
            await LacksAsync($"write {prefix}/*", client.KeyValues.PutAsync($"{prefix}/a/b", "", null, Token));
        }
    }

    [Fact]
    public async Task Removal_ends_registrations_locks_and_watches_but_no_lock_of_another_application()
    {
        await using var root = Connect(cluster.RootUrl);
        await using var leaving = Connect(await cluster.Run("app add leaving lock common"));
        await using var staying = Connect(await cluster.Run("app add staying --no-defaults lock common"));
        await using var common = await staying.Locks.AcquireAsync("common", LongLock, Token);
        var lease = (await leaving.Leases.GrantAsync(Hour, cancellationToken: Token)).Id;
        await leaving.KeyValues.PutAsync($"locks/leaving/{lease}", "", new() { Lease = lease }, Token);
        await leaving.KeyValues.PutAsync("services/leaving/1", """{"address":"a.test"}""", null, Token);
        var data = await leaving.KeyValues.PutAsync("leaving/data", "kept", null, Token);
        await using var watch = leaving.Watches.WatchRangeAsync(KeyRange.Prefix("leaving/"), new() { StartRevision = data.Revision }, Token)
            .GetAsyncEnumerator(Token);
        Assert.True(await watch.MoveNextAsync());

        var output = await cluster.Run("app remove leaving --force");

        Assert.Contains("Revoked leases: 1. Removed instances: 1.", output, StringComparison.Ordinal);
        Assert.Null(await root.Leases.FindAsync(lease, Token));
        Assert.Equal(0, await CountAsync(root, "services/leaving/") + await CountAsync(root, "services/.app-leaving"));
        Assert.Equal((1, 1), (await CountAsync(root, "locks/common/"), await CountAsync(root, "leaving/")));
        await root.KeyValues.PutAsync("leaving/secret", "1", null, Token);
        await Assert.ThrowsAsync<RequestRefusedException>(async () => await watch.MoveNextAsync());
        Assert.DoesNotContain("leaving", await cluster.Run("app list"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("revoke", " register handed-revoke")]
    [InlineData("evict", "")]
    [InlineData("remove", "")]
    public async Task The_new_owner_of_a_service_keeps_its_instances(string command, string grant)
    {
        await using var root = Connect(cluster.RootUrl);
        foreach (var owner in (string[])["old", "new"])
        {
            await using var client = Connect(await cluster.Run($"app add {owner}-{command} register handed-{command} --force"));
            var lease = (await client.Leases.GrantAsync(Hour, cancellationToken: Token)).Id;
            await client.KeyValues.PutAsync($"services/handed-{command}/{owner}", """{"address":"a"}""", new() { Lease = lease }, Token);
        }

        await cluster.Run($"app {command} old-{command}{grant}");

        Assert.Equal(0, await CountAsync(root, $"services/handed-{command}/old"));
        Assert.Equal(1, await CountAsync(root, $"services/handed-{command}/new"));
    }

    [Fact]
    public async Task The_doctor_proposes_grants_that_keep_working_routes_and_repairs_a_role()
    {
        const string Routed = """{"address":"a.test","metadata":{"proxy.host":"shop.example.org","proxy.path":"/it's"}}""";
        await using var root = Connect(cluster.RootUrl);
        await root.KeyValues.PutAsync("services/shop/1", Routed, null, Token);
        await cluster.Run("user add shop:old");
        Assert.Equal([@"coordctl app add shop serve 'shop.example.org/it'\''s' --adopt"], await AdviceAsync());

        Assert.Contains("Add --adopt", await cluster.Fail("app add shop"), StringComparison.Ordinal);
        Assert.Contains("reject the route shop, which works now", await cluster.Fail("app add shop --adopt"), StringComparison.Ordinal);
        Assert.Equal(cluster.Url, await cluster.Run("app add shop serve shop.example.org/it's job cleanup --adopt"));
        var conflicts = await cluster.Fail("app add rival register Shop job cleanup write services/*");
        Assert.Equal(3, conflicts.Split("\n  ").Length - 1);

        // An earlier release has derived other permissions.
        await cluster.Run("role revoke-permission coordination:app:shop services/shop/ --prefix");
        await cluster.Run("role grant-permission coordination:app:shop readwrite services/ --prefix");
        Assert.Equal(["coordctl app sync shop"], await AdviceAsync());
        await cluster.Run("app sync shop");
        Assert.Empty(await AdviceAsync());

        await using var shop = Connect(cluster.Url.Replace("://", "://shop:old@", StringComparison.Ordinal));
        await LacksAsync("register other", shop.KeyValues.PutAsync("services/other/1", "", null, Token));
        await shop.KeyValues.PutAsync("services/shop/1", Routed.Replace("it's", "pay", StringComparison.Ordinal), null, Token);
        var explained = await CtlProgram.Try(CtlProgram.Path, cluster.RootUrl, ["route", "explain", "http://shop.example.org/pay"]);
        Assert.Equal(1, explained.ExitCode);
        Assert.Contains("'shop' lacks the grant 'serve shop.example.org/pay'", explained.Output, StringComparison.Ordinal);
    }

    /// <summary>A restore has the keys of the last saved changes, but the users of the last full backup.</summary>
    [Fact]
    public async Task The_doctor_advises_to_add_an_application_again_that_has_only_its_key()
    {
        await cluster.Run("app add late");
        await cluster.Run("user delete late");
        await cluster.Run("role delete coordination:app:late");

        var advice = (await CtlProgram.Try(CtlProgram.Path, cluster.RootUrl, ["doctor", "--observe=100ms"])).Output;

        Assert.Contains("The application late does not exist", advice, StringComparison.Ordinal);
        Assert.Contains("coordctl app add late", advice, StringComparison.Ordinal);
        await cluster.Run("app add late");
        Assert.DoesNotContain("coordctl app add late", await AdviceAsync());
    }

    [Fact]
    public async Task Proxies_and_backup_workers_need_no_administrator()
    {
        var (proxy, worker) = (await cluster.Run("app add edge role proxy"), await cluster.Run("app add nightly role backup"));
        var reader = await cluster.Run("app add reader --no-defaults read *");
        await using var edge = Connect(proxy);

        await edge.KeyValues.PutAsync("services-proxies-draining/edge", "{}", null, Token);
        await edge.KeyValues.DeleteAsync("services-proxies-draining/edge", cancellationToken: Token);
        await edge.KeyValues.DeleteAsync("services/.protected-proxy", cancellationToken: Token);
        Assert.Empty((await CtlProgram.Try(CtlProgram.Path, proxy, ["route", "explain", "/none"])).Errors);
        await LacksAsync("register tickets", edge.KeyValues.PutAsync("services/tickets/1", "", null, Token));

        await cluster.Run("partitions create parts/");
        await cluster.Run("put parts/a 1");
        await CtlProgram.Run(worker, "backup", "save", cluster.PathOf("backups"));
        await IsDeniedAsync(worker, "put", "parts/a", "2");
        await IsDeniedAsync(reader, "snapshot", "save", cluster.PathOf("snapshot"));
        await cluster.Run("app revoke nightly role backup");
        await IsDeniedAsync(worker, "snapshot", "save", cluster.PathOf("snapshot"));

        static async Task IsDeniedAsync(string setting, params string[] arguments) => Assert.Contains(
            "permission denied", (await CtlProgram.Try(CtlProgram.Path, setting, arguments)).Errors, StringComparison.Ordinal);
    }

    private static ServiceInstance InstanceOf(string service) => new() { Service = service, Address = "a.test", Port = 80 };

    private static async Task<int> CountAsync(CoordinationClient client, string prefix) =>
        (await client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Token)).KeyValues.Count;

    private static async Task LacksAsync(string grant, Task call) => Assert.EndsWith(
        $"needs the grant '{grant}'", (await Assert.ThrowsAsync<RequestRefusedException>(() => call)).Message, StringComparison.Ordinal);

    private async Task<List<string>> AdviceAsync()
    {
        var run = await CtlProgram.Try(CtlProgram.Path, cluster.RootUrl, ["doctor", "--observe=100ms", "-w", "json"]);
        var report = JsonNode.Parse(run.Output)!;
        Assert.DoesNotContain("applications", $"{report["not_checked"]}", StringComparison.Ordinal);
        return
        [
            .. report["findings"]!.AsArray().Where(static finding => $"{finding!["page"]}" == "docs/operations/applications.md")
                .SelectMany(static finding => finding!["commands"]!.AsArray()).Select(static command => $"{command}"),
        ];
    }
}
