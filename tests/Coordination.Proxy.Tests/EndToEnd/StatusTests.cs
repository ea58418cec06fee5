using System.Text.Json;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class StatusTests(TestStore store) : IClassFixture<TestStore>
{
    private const string Viewed = "services-proxies-viewed";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_state_is_published_only_while_it_is_viewed()
    {
        await store.Put("shown", "ill", """{"address":"127.0.0.1","port":1,"status":"critical","note":"disk full"}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await using var silent = await TestProxy.StartAsync(store.Url, settings => settings.Proxy.PublishesStatus = false);
        var states = store.Client.Root.Watches.WatchRangeAsync(
            KeyRange.Prefix("services-proxies/"), new WatchOptions { StartRevision = 1 }, Token);
        await using var events = states.SelectMany(batch => batch.Events.ToAsyncEnumerable()).GetAsyncEnumerator(Token);

        // The short form does not start the state.
        await store.Client.KeyValues.PutAsync("services-proxies-summary-viewed", string.Empty, cancellationToken: Token);
        var summary = await store.Client.Root.Watches
            .WatchRangeAsync(KeyRange.Prefix("services-proxies-summary/"), new WatchOptions { StartRevision = 1 }, Token)
            .SelectMany(batch => batch.Events.ToAsyncEnumerable()).FirstAsync(Token);
        Assert.Equal(0, JsonSerializer.Deserialize(summary.KeyValue.Value.Bytes.Span, StatusJson.Default.StatusSummary)!.Refused);
        var early = await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix("services-proxies/"), cancellationToken: Token);
        Assert.Empty(early.KeyValues);

        await store.Client.KeyValues.PutAsync(Viewed, string.Empty, cancellationToken: Token);
        Assert.True(await events.MoveNextAsync());
        var published = events.Current.KeyValue;
        var status = JsonSerializer.Deserialize(published.Value.Bytes.Span, StatusJson.Default.StatusDocument)!;
        var service = Assert.Single(status.Services);
        Assert.Equal(("shown", 1, 0), (service.Name, service.Total, service.Used));
        Assert.Contains("disk full", Assert.Single(service.Instances).Reasons[0], StringComparison.Ordinal);

        await store.Client.KeyValues.DeleteAsync(Viewed, cancellationToken: Token);
        do
        {
            Assert.True(await events.MoveNextAsync());
            Assert.Equal(published.Key, events.Current.KeyValue.Key);
        }
        while (events.Current.Kind == WatchEventKind.Put);
    }
}
