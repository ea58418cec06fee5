using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Services;

public sealed class HandWrittenInstanceTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task An_instance_written_by_hand_is_found_and_keeps_its_unknown_fields(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        await client.KeyValues.PutAsync(
            "services/orders/1",
            """
            // A comment.
            { "Address": " 10.0.0.9 ", "port": "8080", "version": 2, "tags": "blue", "metadata": { "cpus": 4 }, "Status": "Warning",
              "owner": { "team": "shop" }, }
            """,
            cancellationToken: Cancelled);

        var drained = await registry.UpdateAsync("orders", "1", instance => instance with { IsDraining = true }, Cancelled);
        var stored = await client.KeyValues.GetAsync("services/orders/1", cancellationToken: Cancelled);

        Assert.Equivalent(
            new ServiceInstance
            {
                Service = "orders",
                Id = "1",
                Address = "10.0.0.9",
                Port = 8080,
                Version = "2",
                Tags = ["blue"],
                Metadata = new Dictionary<string, string> { ["cpus"] = "4" },
                Health = InstanceHealth.Warning,
                IsDraining = true,
                Revision = drained!.Revision,
            },
            drained,
            strict: true);
        Assert.Contains("\"owner\":{\"team\":\"shop\"}", stored.KeyValue!.Value.ToString(), StringComparison.Ordinal);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Registrations_that_cannot_be_read_are_listed_with_the_reason(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        var broken = await client.KeyValues.PutAsync("services/orders/1", """{"address":"a","port":"x"}""", cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("services/orders/2", """{"address":"a"}""", cancellationToken: Cancelled);
        await client.KeyValues.PutAsync("services/mail/1", "{}", cancellationToken: Cancelled);
        UnreadableInstance expected = new(
            "orders", "1", "services/orders/1", "line 1: port is \"x\"; write a whole number, such as 100.", broken.Revision);

        Assert.Equal([expected], await registry.GetUnreadableAsync("orders", Cancelled));
        Assert.Equal(["mail", "orders"], (await registry.GetUnreadableAsync(cancellationToken: Cancelled)).Select(found => found.Service));
        Assert.Equal("2", Assert.Single(await registry.GetInstancesAsync("orders", InstanceFilter.All, Cancelled)).Id);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_watch_shows_registrations_that_cannot_be_read_until_they_are_corrected(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var filter = InstanceFilter.All with { IncludesUnreadable = true };
        var registry = new ServiceRegistry(client.Root);
        await using var watch = registry.WatchChangesAsync("orders", filter, Cancelled).GetAsyncEnumerator(Cancelled);

        Assert.Equal((0, 0), await Next());
        await client.KeyValues.PutAsync("services/orders/1", "{}", cancellationToken: Cancelled);
        Assert.Equal((0, 1), await Next());
        await client.KeyValues.PutAsync("services/orders/2", "[", cancellationToken: Cancelled);
        Assert.Equal((0, 2), await Next());
        await client.KeyValues.PutAsync("services/orders/1", """{"address":"a"}""", cancellationToken: Cancelled);
        Assert.Equal((1, 1), await Next());
        await client.KeyValues.DeleteAsync("services/orders/2", cancellationToken: Cancelled);
        Assert.Equal((0, 0), await Next());

        async Task<(int Changes, int Unreadable)> Next()
        {
            Assert.True(await watch.MoveNextAsync());
            return (watch.Current.Changes.Count, watch.Current.Unreadable.Count);
        }
    }
}
