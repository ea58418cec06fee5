using System.Net;
using System.Text.Json.Nodes;
using Coordination.EmbeddedNodes;
using Coordination.Recipes;

namespace Coordination.Api.Tests.Json;

public sealed class ServiceRoutesTests
{
    private const string Instance = "/v1/services/orders/instances/a";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Instances_are_updated_searched_and_sorted_for_people()
    {
        await using var api = await HttpApi.StartAsync();
        foreach (var key in new[] { "orders/a", "orders/w10", "orders/w2", "orders/x", "mail/m" })
        {
            await api.Client.KeyValues.PutAsync($"services/{key}", """{"address":"10.0.0.1","port":80}""", cancellationToken: Cancelled);
        }

        async Task<string> ListAsync(string path, string list, string field) =>
            string.Join(' ', (await api.DoAsync("GET", path))[list]!.AsArray().Select(entry => (string)entry![field]!));

        await api.DoAsync("POST", "/v1/services/mail/instances/m/drain");
        await api.DoAsync("POST", Instance + "/update", """{"draining":true}""");
        var changed = (await api.DoAsync("POST", Instance + "/update", """{"weight":0}"""))["instance"]!;

        Assert.Equal((0, true), ((int)changed["weight"]!, (bool)changed["draining"]!));
        Assert.Equal("x a w2 w10", await ListAsync("/v1/services/orders?all=true&problems_first=true&first=x", "instances", "id"));
        Assert.Equal("w10", await ListAsync("/v1/services/orders?search=W1", "instances", "id"));
        Assert.Equal("orders", await ListAsync("/v1/services?search=w1", "services", "name"));
        Assert.Equal("mail orders", await ListAsync("/v1/services?search=0.1:8", "services", "name"));
        Assert.Equal("mail", await ListAsync("/v1/services?unavailable=true", "services", "name"));

        await api.DoAsync("PUT", "/v1/services/auth/instances/a", """{"address":"10.0.0.1"}""");
        Assert.Equal("mail orders", await ListAsync("/v1/services?max_healthy=1", "services", "name"));
        Assert.Equal(1, (int)(await api.DoAsync("GET", "/v1/services?max_healthy=1"))["omitted"]!);
    }

    [Fact]
    public async Task An_instance_registers_named_ports_and_a_leadership()
    {
        await using var api = await HttpApi.StartAsync();

        await api.DoAsync("PUT", Instance, """{"address":"10.0.0.1","ports":{"grpc":5001},"election":"orders","leader_token":7}""");

        var leader = (await new ServiceRegistry(api.Client.Root).FindLeaderAsync("orders", Cancelled))!;
        Assert.Equal((5001, "orders", new FencingToken(7)), (leader.Ports["grpc"], leader.Election, leader.LeaderToken));
        var shown = (await api.DoAsync("GET", "/v1/services/orders"))["instances"]![0]!;
        Assert.Equal((5001, "7"), ((int)shown["ports"]!["grpc"]!, $"{shown["leader_token"]}"));
    }

    [Fact]
    public async Task A_query_returns_a_part_of_the_instances_and_their_number()
    {
        await using var api = await HttpApi.StartAsync();
        foreach (var id in new[] { "a", "b", "c", "d" })
        {
            await api.Client.KeyValues.PutAsync($"services/orders/{id}", """{"address":"127.0.0.1"}""", cancellationToken: Cancelled);
        }

        foreach ((var query, var ids) in new[]
        {
            ("", "abcd"), ("?limit=2", "ab"), ("?limit=2&offset=1", "bc"), ("?offset=3", "d"), ("?limit=9&offset=9", ""),
        })
        {
            var found = await api.DoAsync("GET", $"/v1/services/orders{query}");
            Assert.Equal(ids, string.Concat(found["instances"]!.AsArray().Select(static instance => (string)instance!["id"]!)));
            Assert.Equal(4, (int)found["count"]!);
        }
    }

    [Fact]
    public async Task What_http_registers_the_library_finds()
    {
        await using var api = await HttpApi.StartAsync();
        var registered = await api.DoAsync("PUT", Instance, """
            {"address":"10.0.0.7","port":8080,"tags":["blue"],"metadata":{"k":"v"},"zone":"eu","weight":0,"version":"2","ttl":"20s"}
            """);

        var found = Assert.Single(await new ServiceRegistry(api.Client.Root).GetInstancesAsync("orders", cancellationToken: Cancelled));

        Assert.Equal(("a", "10.0.0.7", 8080, "eu", 0, "2"), (found.Id, found.Address, found.Port, found.Zone, found.Weight, found.Version));
        Assert.Equal(("blue", "v"), (Assert.Single(found.Tags), found.Metadata["k"]));
        Assert.Equal((found.Lease.Value, "20s"), (long.Parse((string)registered["lease_id"]!), (string)registered["ttl"]!));
        Assert.Equal(TimeSpan.FromSeconds(20), (await api.Client.Leases.FindAsync(found.Lease, Cancelled))!.TimeToLive);
    }

    [Fact]
    public async Task What_the_library_and_bare_keys_register_http_finds_changes_and_removes()
    {
        await using var api = await HttpApi.StartAsync();
        var registry = new ServiceRegistry(api.Client.Root);
        await using var own = await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "b", Address = "10.0.0.8", Tags = ["blue", "new"] }, null, Cancelled);
        await api.Client.KeyValues.PutAsync("services/orders/shell", """{"address":"10.0.0.9"}""", cancellationToken: Cancelled);

        var all = (await api.DoAsync("GET", "/v1/services/orders"))["instances"]!.AsArray();
        var blue = (await api.DoAsync("GET", "/v1/services/orders?tag=blue&tag=new"))["instances"]!.AsArray();
        var names = await api.DoAsync("GET", "/v1/services");
        var beat = await api.DoAsync("POST", "/v1/services/orders/instances/shell/heartbeat", """{"status":"warning","note":"slow"}""");
        await api.DoAsync("POST", "/v1/services/orders/instances/b/drain");

        Assert.Equal(["b", "shell"], all.Select(instance => (string)instance!["id"]!));
        Assert.Equal("b", (string)Assert.Single(blue)!["id"]!);
        Assert.Equal(
            ("orders", 2), ((string)names["services"]![0]!["name"]!, (int)names["services"]![0]!["instances"]!));
        Assert.Null(beat["ttl"]);
        var left = Assert.Single(await registry.GetInstancesAsync("orders", cancellationToken: Cancelled));
        Assert.Equal(("shell", InstanceHealth.Warning, "slow"), (left.Id, left.Health, left.Note));
        Assert.Empty((await api.DoAsync("GET", "/v1/services/orders?passing=true"))["instances"]!.AsArray());
        Assert.Equal(2, (await api.DoAsync("GET", "/v1/services/orders?all"))["instances"]!.AsArray().Count);
        Assert.True((bool)(await api.DoAsync("DELETE", "/v1/services/orders/instances/shell"))["deregistered"]!);
        Assert.False((bool)(await api.DoAsync("DELETE", "/v1/services/orders/instances/shell"))["deregistered"]!);
    }

    [Fact]
    public async Task Heartbeats_keep_an_instance_over_restarts_of_the_node()
    {
        await using var api = await HttpApi.StartAsync();
        var registered = await api.DoAsync("PUT", Instance, """{"address":"10.0.0.7","ttl":"90s"}""");
        var first = await api.DoAsync("POST", Instance + "/heartbeat");
        await api.RestartAsync();

        var second = await api.DoAsync(
            "POST", Instance + "/heartbeat", $$"""{"status":"critical","lease_id":{{registered["lease_id"]!.ToJsonString()}}}""");

        Assert.Equal(("90s", "90s"), ((string)first["ttl"]!, (string)second["ttl"]!));
        Assert.Equal("critical", (string)(await api.DoAsync("GET", Instance))["instance"]!["status"]!);
    }

    [Fact]
    public async Task An_instance_without_heartbeats_is_gone_after_its_time_and_watchers_are_told()
    {
        var clock = new NodeClock();
        await using var api = await HttpApi.StartAsync(clock.Configure);
        using var watch = await api.WatchAsync("/v1/services/orders/watch");
        var empty = await watch.NextAsync();
        var registered = await api.DoAsync("PUT", Instance, """{"address":"10.0.0.7","ttl":"2s"}""");

        var added = await watch.NextAsync();
        Assert.True(await ExistsAfterAsync(TimeSpan.FromSeconds(2) - NodeClock.Tick));
        Assert.False(await ExistsAfterAsync(NodeClock.Tick));
        var removed = await watch.NextAsync();

        Assert.Equal("application/x-ndjson", watch.MediaType);
        Assert.Equal((true, 0), ((bool)empty["snapshot"]!, empty["changes"]!.AsArray().Count));
        Assert.Equal((false, "added"), ((bool)added["snapshot"]!, (string)added["changes"]![0]!["kind"]!));
        Assert.Equal(("removed", "a"), ((string)removed["changes"]![0]!["kind"]!, (string)removed["changes"]![0]!["instance"]!["id"]!));
        Assert.Equal("2s", (string)registered["ttl"]!);
        Assert.Equal("the instance is not registered", await api.RefuseAsync(HttpStatusCode.NotFound, 5, "POST", Instance + "/heartbeat"));

        async Task<bool> ExistsAfterAsync(TimeSpan time)
        {
            await clock.PassAsync(time, api.Node);

            // The write is applied after everything that the ticks have proposed.
            await api.Client.KeyValues.PutAsync("barrier", "", cancellationToken: Cancelled);
            return (await api.Client.KeyValues.GetAsync("services/orders/a", cancellationToken: Cancelled)).KeyValue is not null;
        }
    }

    [Fact]
    public async Task A_heartbeat_leaves_alone_what_others_keep_with_the_instance()
    {
        await using var api = await HttpApi.StartAsync();
        await api.Client.KeyValues.PutAsync(
            "services/orders/a", """{"address":"10.0.0.9","owner":{"team":"sales"},"since":7}""", cancellationToken: Cancelled);

        await api.DoAsync("POST", Instance + "/heartbeat", """{"status":"warning"}""");
        await api.DoAsync("POST", Instance + "/drain");

        var kept = JsonNode.Parse((await api.Client.KeyValues.GetAsync("services/orders/a", cancellationToken: Cancelled))
            .KeyValue!.Value.ToString())!;
        Assert.Equal(("sales", 7), ((string)kept["owner"]!["team"]!, (int)kept["since"]!));
        Assert.Equal(("warning", true), ((string)kept["status"]!, (bool)kept["draining"]!));
    }

    [Fact]
    public async Task Many_instances_come_in_messages_that_clients_accept()
    {
        await using var api = await HttpApi.StartAsync();
        string much = new('x', 500_000);
        foreach (var id in (string[])["a", "b", "c"])
        {
            await api.DoAsync(
                "PUT", $"/v1/services/orders/instances/{id}", $$$"""{"address":"10.0.0.7","metadata":{"much":"{{{much}}}"}}""");
        }

        using var watch = await api.WatchAsync("/v1/services/orders/watch");
        JsonNode[] parts = [await watch.NextAsync(), await watch.NextAsync()];

        Assert.All(parts, static part => Assert.True((bool)part["snapshot"]!));
        Assert.Equal([true, false], parts.Select(static part => (bool)part["more"]!));
        Assert.Equal((string?)parts[0]["revision"], (string?)parts[1]["revision"]);
        Assert.Equal(
            ["a", "b", "c"],
            parts.SelectMany(static part => part["changes"]!.AsArray()).Select(static change => (string)change!["instance"]!["id"]!));
    }

    [Fact]
    public async Task A_watch_is_told_as_events_to_those_who_accept_them()
    {
        await using var api = await HttpApi.StartAsync();
        await api.DoAsync("PUT", Instance, """{"address":"10.0.0.7"}""");

        using var watch = await api.WatchAsync("/v1/services/orders/watch", "text/event-stream");

        Assert.Equal("text/event-stream", watch.MediaType);
        Assert.StartsWith("data: {", await watch.NextLineAsync(), StringComparison.Ordinal);
        Assert.Equal(string.Empty, await watch.NextLineAsync());
    }

    [Fact]
    public async Task A_node_that_stops_says_so_at_the_end_of_a_watch()
    {
        await using var api = await HttpApi.StartAsync();
        using var watch = await api.WatchAsync("/v1/services/orders/watch");
        await watch.NextAsync();

        await api.RestartAsync();

        Assert.Equal(14, (int)(await watch.NextAsync())["error"]!["code"]!);
        Assert.Null(await watch.NextLineAsync());
    }

    [Fact]
    public async Task A_lease_of_the_callers_own_holds_many_instances_and_heartbeats_can_insist_on_it()
    {
        await using var api = await HttpApi.StartAsync();
        var lease = await api.Client.Leases.GrantAsync(TimeSpan.FromSeconds(30), cancellationToken: Cancelled);
        foreach (var id in (string[])["a", "b"])
        {
            await api.DoAsync(
                "PUT", $"/v1/services/orders/instances/{id}", $$"""{"address":"10.0.0.7","lease_id":"{{lease.Id.Value}}"}""");
        }

        Assert.Equal(2, (await api.Client.Leases.FindAsync(lease.Id, Cancelled))!.Keys.Count);
        Assert.StartsWith(
            "lease_id: ",
            await api.RefuseAsync(HttpStatusCode.NotFound, 5, "POST", Instance + "/heartbeat", """{"lease_id":12}"""),
            StringComparison.Ordinal);
        Assert.Equal(
            "lease_id: there is no such lease",
            await api.RefuseAsync(HttpStatusCode.NotFound, 5, "PUT", Instance, """{"address":"x","lease_id":12}"""));
        await api.Client.Leases.RevokeAsync(lease.Id, Cancelled);
        Assert.Empty((await api.DoAsync("GET", "/v1/services"))["services"]!.AsArray());
    }
}
