using System.Text.Json;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Configuration;

public sealed class NamedConfigurationTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_name_finds_the_document_with_either_prefix_and_the_latest_change_wins(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var earlier = new ConfigurationDocument(client.Root, "proxy");
        var today = new ConfigurationDocument(client.Root, "config/proxy");
        await today.PublishAsync("forgotten", Cancelled);
        await earlier.PublishAsync("in use", Cancelled);
        await using var versions = NamedConfiguration.FollowAsync(client.Root, "proxy", Cancelled).GetAsyncEnumerator(Cancelled);

        Assert.Equal(("proxy", "in use"), await Next(versions));
        await today.PublishAsync("new", Cancelled);
        Assert.Equal(("config/proxy", "new"), await Next(versions));
        await client.KeyValues.DeleteAsync("config/proxy/state", cancellationToken: Cancelled);
        Assert.Equal(("proxy", "in use"), await Next(versions));
        await client.KeyValues.DeleteAsync("proxy/state", cancellationToken: Cancelled);
        Assert.Equal(("config/proxy", null), await Next(versions));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_old_place_does_not_win_by_the_revisions_of_another_partition()
    {
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled);
        await using var client = server.Connect();
        await client.Partitions.CreateAsync("config/", replicas: 1, Cancelled);
        for (var version = 0; version < 5; version++)
        {
            await new ConfigurationDocument(client.Root, "proxy").PublishAsync($"old {version}", Cancelled);
        }

        await new ConfigurationDocument(client.Root, "config/proxy").PublishAsync("new", Cancelled);

        await using var versions = NamedConfiguration.FollowAsync(client.Root, "proxy", Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal(("config/proxy", "new"), await Next(versions));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_document_written_by_hand_in_the_wrong_order_is_found_when_it_is_complete(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var versions = NamedConfiguration.FollowAsync(client.Root, "proxy", Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.Equal(("config/proxy", null), await Next(versions));

        await client.KeyValues.PutAsync("config/proxy/state", "{last:1}", cancellationToken: Cancelled);
        await Next(versions);
        Assert.Equal(
            "The configuration in config/proxy/state cannot be read: line 1, column 2: 'l' is an invalid start of a property name. "
                + "Expected a '\"'.",
            versions.Current.Problem);
        await client.KeyValues.PutAsync("config/proxy/state", """{"last":"1","current":1.0}""", cancellationToken: Cancelled);
        await Next(versions);
        Assert.Equal(
            "config/proxy/state names version 1, but the key config/proxy/versions/00000000000000000001 does not exist.",
            versions.Current.Problem);
        await client.KeyValues.PutAsync("config/proxy/versions/00000000000000000001", "text", cancellationToken: Cancelled);

        Assert.Equal(("config/proxy", "text"), await Next(versions));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_watch_survives_a_state_that_cannot_be_read(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var document = new ConfigurationDocument(client.Root, "config/app");
        await document.PublishAsync("one", Cancelled);
        await using var versions = document.WatchAsync(cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await versions.MoveNextAsync());

        await client.KeyValues.PutAsync("config/app/state", "{current}", cancellationToken: Cancelled);
        var failure = await Assert.ThrowsAsync<JsonException>(() => document.PublishAsync("two", Cancelled));
        await client.KeyValues.PutAsync("config/app/versions/draft", "by hand", cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("config/app/state", """{"last":"1","current":1,}""", cancellationToken: Cancelled);
        await document.PublishAsync("two", Cancelled);

        Assert.StartsWith(
            "The configuration in config/app/state cannot be read: line 1, column 2:", failure.Message, StringComparison.Ordinal);
        Assert.True(await versions.MoveNextAsync());
        Assert.Equal("two", versions.Current.Content);
        Assert.Equal([2, 1], (await document.GetHistoryAsync(Cancelled)).Select(version => version.Number));
    }

    [Fact]
    public async Task A_document_published_over_http_is_found_by_its_name()
    {
        const string Name = "published-by-http";
        var server = servers[ServerKind.Coordinator];
        using var http = new HttpClient();
        var published = await http.PutAsync(
            new Uri($"{server.Urls[0]}/v1/config/{Name}"), new StringContent("{\"text\":\"routes\"}"), Cancelled);
        published.EnsureSuccessStatusCode();
        await using var client = server.Connect();
        await using var versions = NamedConfiguration.FollowAsync(client.Root, Name, Cancelled).GetAsyncEnumerator(Cancelled);

        Assert.Equal(($"config/{Name}", "routes"), await Next(versions));
    }

    private static async Task<(string Key, string? Content)> Next(IAsyncEnumerator<NamedVersion> versions)
    {
        Assert.True(await versions.MoveNextAsync());
        return (versions.Current.Key.ToString(), versions.Current.Version?.Content.ToString());
    }
}
