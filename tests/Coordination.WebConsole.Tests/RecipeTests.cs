namespace Coordination.WebConsole.Tests;

/// <summary>The details of queues and configuration documents.</summary>
public sealed class RecipeTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Waiting_message_shows_its_attempts_and_its_last_error()
    {
        var options = new QueueOptions { RedeliveryDelay = TimeSpan.FromMinutes(30) };
        using var queue = new DistributedQueue(server.Client.Root, "queues/waiting", options);
        await queue.EnqueueAsync("fails once", null, Cancelled);
        await using var consumer = queue.OpenConsumer();
        await (await consumer.ReceiveAsync(Cancelled)).DisposeAsync();
        await queue.EnqueueAsync("urgent", new EnqueueOptions { Priority = 7 }, Cancelled);

        await using var page = await server.OpenAsync("queues/waiting");

        await page.WaitForTextAsync("tbody tr:first-child", "ready, priority 7");
        await page.WaitForTextAsync("tbody tr:first-child [data-label=Added]", " ago");
        await page.WaitForTextAsync("tbody tr:last-child [data-label=State]", "due ");
        await page.WaitForTextAsync("tbody tr:last-child [data-label=Attempts]", "1");
        await page.WaitForTextAsync("tbody tr:last-child", "The work ended without an acknowledgement.");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_candidate_is_made_the_leader()
    {
        await using var old = await new Election(server.Client.Root, "votes/mail").CampaignAsync("old", Cancelled);
        await using var resignation = old.HandoverToken.Register(() => _ = old.DisposeAsync().AsTask());
        var next = new Election(server.Client.Root, "votes/mail", new ElectionOptions { Priority = 7 }).CampaignAsync("next", Cancelled);
        await using var page = await server.OpenAsync("elections?prefix=votes/");
        await page.WaitForTextAsync("tbody tr:last-child [data-label=Priority]", "7");

        await page.PressAsync("Make leader");
        await page.PressAsync("Hand over");

        await using var leadership = await next.WaitAsync(Cancelled);
        await page.WaitForTextAsync("tbody tr:first-child [data-label=Proposal]", "next");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Any_two_versions_are_compared_and_instances_show_theirs()
    {
        var document = new ConfigurationDocument(server.Client.Root, "config/compared") { InstanceId = "web-1" };
        foreach (var color in (string[])["red", "green", "blue"])
        {
            await document.PublishAsync(color, Cancelled);
        }

        await using var versions = document.WatchAsync(cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        await versions.MoveNextAsync();
        await using var page = await server.OpenAsync("config/compared");
        await page.WaitForTextAsync("1 of 1 have version 3.");

        await page.PressAsync("Compare");
        await page.WaitForTextAsync("From version 1 to version 3");
        await page.Tab.SelectAsync("#to", "2");
        await page.WaitForTextAsync(".diff .removed", "red");
        await page.WaitForTextAsync(".diff .added", "green");

        await document.PublishAsync("black", Cancelled);
        await page.WaitForTextAsync("[data-state=bad]", "version 3, not in force");
        await versions.MoveNextAsync();
        await page.WaitForTextAsync("1 of 1 have version 4.");
    }
}
