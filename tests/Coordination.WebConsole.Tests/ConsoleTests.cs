using System.Net;
using System.Text;
using PuppeteerSharp;

namespace Coordination.WebConsole.Tests;

/// <summary>What users do with the console, while other clients work with the same store.</summary>
public sealed class ConsoleTests(ConsoleServer server)
{
    private const string Image = "<img src=x onerror=\"document.title = 'run'\">";
    private const string Script = "<script>document.title = 'run'</script>" + Image;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Instance_turns_red_when_its_lease_ends()
    {
        var lease = await server.Client.Leases.GrantAsync(TimeSpan.FromMinutes(10), cancellationToken: Cancelled);
        await server.CallAsync("PUT", "/v1/services/dying/instances/a", new { address = "10.0.0.7", port = 80, lease_id = lease.Id.Value });
        await using var page = await server.OpenAsync("services/dying");
        await page.WaitForTextAsync("[data-state=good]", "passing");
        await page.WaitForTextAsync("1 instance");
        Assert.DoesNotContain(
            "1 instances", await page.Tab.EvaluateExpressionAsync<string>("document.body.innerText"), StringComparison.Ordinal);

        await server.Client.Leases.RevokeAsync(lease.Id, Cancelled);

        await page.WaitForTextAsync("[data-state=bad]", "gone");
    }

    [Fact]
    public async Task Instance_without_heartbeats_is_registered_with_a_check()
    {
        await using var page = await server.OpenAsync("services");
        await page.PressAsync("New instance");
        foreach (var (field, text) in ((int, string)[])[(1, "legacy"), (2, "a"), (3, "10.0.0.7"), (4, "5432"), (5, "tcp")])
        {
            await page.FillAsync($"#fields > :nth-child({field}) input", text);
        }

        await page.PressAsync("Register");

        await page.WaitForMessageAsync("a is registered.");
        var value = await ReadAsync("services/legacy/a");
        Assert.Contains("\"port\":5432", value, StringComparison.Ordinal);
        Assert.Contains("\"metadata\":{\"check\":\"tcp\"}", value, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Service_with_many_instances_has_pages()
    {
        await Task.WhenAll(Enumerable.Range(0, 101).Select(number => server.Client.KeyValues.PutAsync(
            $"services/large/i{number:d3}", """{"address":"127.0.0.1","port":1}""", cancellationToken: Cancelled)));
        await using var page = await server.OpenAsync("services/large");
        await page.WaitForTextAsync("td", "i049");
        await page.PressAsync("2");
        await page.WaitForTextAsync("td", "i050");

        // The instance that moves to the first page is not gone.
        await server.Client.KeyValues.DeleteAsync("services/large/i000", cancellationToken: Cancelled);
        await page.WaitForTextAsync("td", "i100");
        await server.Client.KeyValues.DeleteAsync("services/large/i077", cancellationToken: Cancelled);

        await page.WaitForTextAsync("[data-state=bad]", "gone");
        Assert.Equal(["i077"], await page.Tab.EvaluateExpressionAsync<string[]>("""
            [...document.querySelectorAll("tr")].filter(row => row.querySelector("[data-state=bad]"))
                .map(row => row.querySelector(".key").innerText)
            """));
    }

    [Fact]
    public async Task Edit_does_not_overwrite_a_newer_value()
    {
        await server.Client.KeyValues.PutAsync("edited/key", "old", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("key?name=edited/key");
        await page.PressAsync("Edit");
        await page.WaitUntilAsync("document.activeElement.tagName === 'TEXTAREA'");
        await page.FillAsync("textarea", "mine");

        await server.Client.KeyValues.PutAsync("edited/key", "theirs", cancellationToken: Cancelled);

        await page.WaitForTextAsync("Another client has changed this key");
        Assert.Equal("theirs", await ReadAsync("edited/key"));
        await page.PressAsync("Replace the newer value");
        await page.PressAsync("Save");
        await page.WaitForMessageAsync("Saved.");
        Assert.Equal("mine", await ReadAsync("edited/key"));
    }

    [Fact]
    public async Task Holder_of_a_lock_shows_for_how_long_it_has_the_lock()
    {
        var joined = $"\"since\":\"{DateTimeOffset.UtcNow.AddHours(-5):O}\"";
        var acquired = $"\"acquired\":\"{DateTimeOffset.UtcNow.AddHours(-3):O}\"";
        foreach ((var name, var description) in new[]
        {
            ("new", $"{{{joined},{acquired}}}"), ("new", $"{{{joined}}}"), ("earlier-release", $"{{{joined}}}"), ("etcdctl", ""),
        })
        {
            var lease = await server.Client.Leases.GrantAsync(TimeSpan.FromMinutes(10), cancellationToken: Cancelled);
            await server.Client.KeyValues.PutAsync($"held/{name}/{lease.Id}", description, new PutOptions { Lease = lease.Id }, Cancelled);
        }

        await using var page = await server.OpenAsync("locks");
        await page.FillAsync("#content input", "held/");
        await page.WaitForTextAsync("h2", "held/new");
        await page.WaitUntilAsync("location.search === '?prefix=held%2F'");

        var times = await page.Tab.EvaluateExpressionAsync<string[]>(
            "[...document.querySelectorAll('td[data-label=\"In this state for\"]')].map(cell => cell.innerText)");
        Assert.Equal(["at most 5 h", "unknown", "3 h", "5 h"], times);
    }

    [Fact]
    public async Task Events_show_old_changes_with_what_they_changed()
    {
        await server.Client.KeyValues.PutAsync("past/changed", "red", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("past/changed", "green", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("past/deleted", "1", cancellationToken: Cancelled);
        await server.Client.KeyValues.DeleteAsync("past/deleted", cancellationToken: Cancelled);
        await Task.WhenAll(Enumerable.Range(0, 300).Select(number =>
            server.Client.KeyValues.PutAsync($"later/{number}", "1", cancellationToken: Cancelled)));

        await using var page = await server.OpenAsync("events?prefix=past/");
        await page.WaitForChangeAsync("created");
        await page.WaitForChangeAsync("deleted");
        await page.Tab.EvaluateExpressionAsync(
            "[...document.querySelectorAll('tr')].find(row => row.innerText.includes('changed\\t')).querySelector('button').click()");

        await page.WaitForTextAsync(".diff .removed", "red");
    }

    [Fact]
    public async Task Dead_letter_returns_to_its_queue()
    {
        using var queue = new DistributedQueue(server.Client.Root, "queues/letters");
        await queue.EnqueueAsync("hello", null, Cancelled);
        await using (var consumer = queue.OpenConsumer())
        {
            await using var delivery = await consumer.ReceiveAsync(Cancelled);
            await delivery.RejectAsync("There is no such user.", Cancelled);
        }

        await using var page = await server.OpenAsync("queues/letters");
        await page.WaitForTextAsync("hello");
        await page.WaitForTextAsync("There is no such user.");
        await page.PressAsync("Requeue");

        await page.WaitForTextAsync("No message has failed too often.");
        Assert.Equal(new QueueCounts(1, 0, 0, 0), await queue.GetCountsAsync(Cancelled));
    }

    [Fact]
    public async Task Configuration_is_rolled_back_after_a_question()
    {
        var document = new ConfigurationDocument(server.Client.Root, "config/rolled");
        await document.PublishAsync("color: blue", Cancelled);
        await document.PublishAsync("color: green", Cancelled);
        await using var page = await server.OpenAsync("config/rolled");

        await page.PressAsync("Roll back to it");
        await page.PressAsync("Roll back");

        await page.WaitForTextAsync("Version 1, in force");
        Assert.Equal(1, (await document.FindAsync(cancellationToken: Cancelled))?.Number);
    }

    [Fact]
    public async Task List_of_keys_follows_changes()
    {
        await server.Client.KeyValues.PutAsync("followed/folder/key", "1", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("keys?prefix=followed/");
        await page.WaitForTextAsync("folder/");

        await server.Client.KeyValues.PutAsync("followed/added", "1", cancellationToken: Cancelled);
        await page.WaitForTextAsync("added");
        await server.Client.KeyValues.DeleteAsync("followed/added", cancellationToken: Cancelled);
        await server.Client.KeyValues.DeleteAsync("followed/folder/key", cancellationToken: Cancelled);

        await page.WaitForTextAsync("No key begins with this.");
    }

    [Fact]
    public async Task Keys_of_etcd_are_listed_as_folders()
    {
        await server.Client.KeyValues.PutAsync("listed/key", "1", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("listed/", "a key that is named like its folder", cancellationToken: Cancelled);
        await Task.WhenAll(Enumerable.Range(0, 30).Select(number => server.Client.KeyValues.PutAsync(
            $"listed/folder/{number}", "1", cancellationToken: Cancelled)));
        await using var page = await server.OpenAsync("");

        // etcd has no paths below /v1.
        page.IsReusable = false;
        await page.Tab.SetRequestInterceptionAsync(true);
        page.Tab.Request += (_, sent) => _ = new Uri(sent.Request.Url).AbsolutePath.StartsWith("/v1/", StringComparison.Ordinal)
            ? sent.Request.RespondAsync(new ResponseData { Status = HttpStatusCode.NotFound })
            : sent.Request.ContinueAsync();
        await page.GoToAsync(new Uri(server.Url, "/ui/keys?prefix=listed/"));

        await page.WaitForTextAsync(".entry", "folder/");
        await page.WaitForTextAsync(".entry", "key");
        await page.WaitForTextAsync(".entry", "listed/");
    }

    [Fact]
    public async Task Markup_of_users_stays_text()
    {
        await server.Client.KeyValues.PutAsync("markup/" + Image, Script, cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("keys?prefix=markup/");

        await page.PressAsync(Image);

        await page.WaitForTextAsync("Changed at revision");
        await page.WaitForTextAsync(".value", Script);
        Assert.Equal($"markup/{Image} · Coordination", await page.Tab.GetTitleAsync());
    }

    private async Task<string> ReadAsync(string key) =>
        Encoding.UTF8.GetString((await server.Client.KeyValues.GetAsync(key, cancellationToken: Cancelled)).KeyValue!.Value.Bytes.Span);
}
