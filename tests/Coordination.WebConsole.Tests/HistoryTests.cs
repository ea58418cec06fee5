using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Coordination.WebConsole.Tests;

/// <summary>Earlier changes and states of keys.</summary>
public sealed class HistoryTests(ConsoleServer server)
{
    private static readonly HttpClient Http = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Changes_and_earlier_states_are_shown_with_a_second_partition()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await using var client = new CoordinationClient(node.ClientUrl.ToString());
        using var created = await Http.PostAsJsonAsync(
            new Uri(node.ClientUrl, "/v1/partitions"), new { prefix = "orders/"u8.ToArray() }, Cancelled);
        created.EnsureSuccessStatusCode();
        var inner = (await client.KeyValues.PutAsync("orders/first", "1", cancellationToken: Cancelled)).Revision;
        var outer = (await client.KeyValues.PutAsync("zone", "north", cancellationToken: Cancelled)).Revision;
        await WaitForTimeAsync(node, "orders/", inner);
        var time = await WaitForTimeAsync(node, "zone", outer);
        await client.KeyValues.DeleteAsync("orders/first", cancellationToken: Cancelled);
        await client.KeyValues.DeleteAsync("zone", cancellationToken: Cancelled);

        await using var page = await server.OpenAsync("events", node.ClientUrl);
        await page.WaitForTextAsync("td", "orders/first");
        await page.WaitForTextAsync("td", "zone");
        await page.WaitForTextAsync("td[data-label=Time]", " ago");
        await client.KeyValues.PutAsync("orders/second", "1", cancellationToken: Cancelled);
        await page.WaitForTextAsync("tbody tr:first-child", "orders/second");

        await page.FollowAsync($"keys?revision={outer}");
        await page.WaitForTextAsync(".entry", "zone");
        await page.WaitForTextAsync("Choose a time to include the keys of orders/.");

        await page.FollowAsync($"keys?time={time:O}");
        await page.PressAsync("orders/");
        await page.PressAsync("first");
        await page.PressAsync("Restore this value");
        await page.PressAsync("Restore");
        await page.WaitForMessageAsync("The value was restored.");
        Assert.Equal("1", (await client.KeyValues.GetAsync("orders/first", cancellationToken: Cancelled)).KeyValue?.Value.ToString());

        await page.FollowAsync("keys?time=2020-01-01T00:00:00Z");
        await page.WaitForTextAsync("this member knows the state since");
        Assert.Empty(page.Errors);
    }

    [Fact]
    public async Task States_of_proxies_do_not_fill_the_events()
    {
        const string State = "services-proxies/of-events";
        await server.Client.KeyValues.PutAsync("services-quiet", "1", cancellationToken: Cancelled);
        await Task.WhenAll(Enumerable.Range(0, 250).Select(_ =>
            server.Client.KeyValues.PutAsync(State, "not a state", cancellationToken: Cancelled)));
        await server.Client.KeyValues.DeleteAsync(State, cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("services-proxies-summary-viewed", "", cancellationToken: Cancelled);

        await using var page = await server.OpenAsync("events?prefix=services-");

        await page.WaitForTextAsync("td", "services-quiet");
        Assert.DoesNotContain(
            "services-proxies", await page.Tab.EvaluateExpressionAsync<string>("document.body.innerText"), StringComparison.Ordinal);
        await page.PressAsync("states that proxies publish");
        await page.WaitForChangeAsync(State);
    }

    [Fact]
    public async Task Events_keep_a_constant_number_of_changes()
    {
        await using var page = await server.OpenAsync("events?prefix=level/");
        for (var round = 0; round < 3; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 250).Select(number =>
                server.Client.KeyValues.PutAsync($"level/{number}", "1", cancellationToken: Cancelled)));
            await server.Client.KeyValues.PutAsync($"level/end-{round}", "1", cancellationToken: Cancelled);

            await page.WaitForTextAsync("tbody tr:first-child", $"level/end-{round}");
            await page.WaitForTextAsync("1-25 of 200");
            Assert.Equal(25, await page.Tab.EvaluateExpressionAsync<int>("document.querySelectorAll('tbody tr').length"));
        }
    }

    [Fact]
    public async Task Earlier_value_is_restored_from_the_history()
    {
        await server.Client.KeyValues.PutAsync("restored/key", "good", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("restored/key", "bad", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("key?name=restored/key");

        await page.PressAsync("Show the history");
        await page.WaitForChangeAsync("created");
        await page.PressAsync("Restore this value");
        await page.PressAsync("Restore");

        await page.WaitForTextAsync("pre.value", "good");
    }

    /// <summary>Returns a past time at which the node has seen a revision.</summary>
    private static async Task<DateTime> WaitForTimeAsync(CoordinatorNode node, string key, long revision)
    {
        var query = $"/v1/keys/revisions?key={Uri.EscapeDataString(Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(key)))}";
        var time = default(DateTime);
        await Eventually.Equal($"{revision}", async () =>
        {
            time = DateTime.UtcNow.AddMilliseconds(-5);
            using var response = await Http.GetAsync(new Uri(node.ClientUrl, $"{query}&time={time:O}"), Cancelled);
            return (string?)(await response.Content.ReadFromJsonAsync<JsonNode>(Cancelled))?["revision"];
        });
        return time;
    }
}
