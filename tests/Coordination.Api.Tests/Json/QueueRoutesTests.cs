using System.Net;
using System.Text.Json.Nodes;
using Coordination.Recipes;

namespace Coordination.Api.Tests.Json;

public sealed class QueueRoutesTests
{
    private const string Queue = "/v1/queues/mail";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_http_enqueues_the_library_receives_by_priority()
    {
        await using var api = await HttpApi.StartAsync();
        await api.DoAsync("POST", Queue + "/messages", """{"text":"later"}""");
        await api.DoAsync("POST", Queue + "/messages", """{"body":"/wA=","priority":7}""");
        using var queue = new DistributedQueue(api.Client.Root, "queues/mail");
        await using var consumer = queue.OpenConsumer();

        await using var first = await consumer.ReceiveAsync(Cancelled);
        await using var second = await consumer.ReceiveAsync(Cancelled);

        Assert.Equal([255, 0], first.Body.Bytes.ToArray());
        Assert.Equal((7, "later"), (first.Priority, second.Body.ToString()));
    }

    [Fact]
    public async Task What_the_library_enqueues_http_claims_and_acknowledges_once()
    {
        await using var api = await HttpApi.StartAsync();
        using var queue = new DistributedQueue(api.Client.Root, "queues/mail");
        await queue.EnqueueAsync("hello", null, Cancelled);

        var message = await ClaimAsync(api, """{"visibility":"60s"}""");
        Assert.Equal("60s", (string)(await api.DoAsync("POST", ClaimOf(message) + "/extend"))["visibility"]!);
        var none = await api.DoAsync("POST", Queue + "/claims", "{}");
        var counts = await api.DoAsync("GET", Queue);
        await api.RestartAsync();
        await api.DoAsync("DELETE", ClaimOf(message));
        await api.DoAsync("DELETE", ClaimOf(message));

        Assert.Equal(("hello", "1"), ((string)message["text"]!, (string)message["attempt"]!));
        Assert.Null(none["message"]);
        Assert.Equal(("0", "1"), ((string)counts["ready"]!, (string)counts["claimed"]!));
        using var after = new DistributedQueue(api.Client.Root, "queues/mail");
        Assert.Equal(new QueueCounts(0, 0, 0, 0), await after.GetCountsAsync(Cancelled));
    }

    [Fact]
    public async Task Messages_are_listed_with_their_attempts_and_last_errors()
    {
        await using var api = await HttpApi.StartAsync();
        using var queue = new DistributedQueue(api.Client.Root, "queues/mail", new QueueOptions { RedeliveryDelay = TimeSpan.Zero });
        await queue.EnqueueAsync("delayed", null, Cancelled);
        await queue.EnqueueAsync(new string('a', 1000), null, Cancelled);
        await api.DoAsync("POST", ClaimOf(await ClaimAsync(api, "{}")) + "/release", """{"delay":"3600s","reason":"No route."}""");
        await using var consumer = queue.OpenConsumer();
        await (await consumer.ReceiveAsync(Cancelled)).DisposeAsync();
        await using var again = await consumer.ReceiveAsync(Cancelled);

        var listed = await api.DoAsync("GET", Queue + "/messages");

        var (ready, delayed) = (Assert.Single(listed["ready"]!.AsArray())!, Assert.Single(listed["delayed"]!.AsArray())!);
        Assert.Equal(("2", true, 1000), ((string)ready["attempts"]!, (bool)ready["is_claimed"]!, (int)ready["size"]!));
        Assert.Equal("The work ended without an acknowledgement.", (string)ready["error"]!);
        Assert.Equal(256, Convert.FromBase64String((string)ready["start"]!).Length);
        Assert.InRange((DateTime)ready["delivered"]!, DateTime.UtcNow.AddHours(-1), DateTime.UtcNow);
        Assert.Equal(("1", "No route."), ((string)delayed["attempts"]!, (string)delayed["error"]!));
        await again.AcknowledgeAsync(Cancelled);
        Assert.Null((await api.Client.KeyValues.GetAsync($"queues/mail/notes/{2:d20}/error", cancellationToken: Cancelled)).KeyValue);
    }

    [Fact]
    public async Task All_dead_letters_are_requeued_in_parts()
    {
        await using var api = await HttpApi.StartAsync();
        foreach (var numbers in Enumerable.Range(1, 1010).Chunk(101))
        {
            await api.Client.KeyValues.When()
                .Then([.. numbers.Select(static number => Client.Operation.Put($"queues/mail/dead/{number:d20}", "letter"))])
                .CommitAsync(Cancelled);
        }

        var first = await api.DoAsync("POST", Queue + "/requeue", "{}");
        var second = await api.DoAsync("POST", Queue + "/requeue", $$"""{"from":{{first["next"]}}}""");

        Assert.Equal((1000, 10, "0"), ((int)first["count"]!, (int)second["count"]!, (string)second["next"]!));
        using var queue = new DistributedQueue(api.Client.Root, "queues/mail");
        Assert.Equal(new QueueCounts(1010, 0, 0, 0), await queue.GetCountsAsync(Cancelled));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_message_is_delivered_again_when_the_lease_of_its_claim_has_run_out()
    {
        await using var api = await HttpApi.StartAsync();
        await api.DoAsync("POST", Queue + "/messages", """{"text":"hello"}""");

        var first = await ClaimAsync(api, """{"visibility":"2s"}""");
        var second = await ClaimAsync(api, """{"wait":"30s"}""");

        Assert.Equal(((string)first["sequence"]!, "2"), ((string)second["sequence"]!, (string)second["attempt"]!));
        Assert.True(long.Parse((string)second["fencing_token"]!) > long.Parse((string)first["fencing_token"]!));
        foreach (var (verb, path) in new[] { ("DELETE", ""), ("POST", "/extend"), ("POST", "/release"), ("POST", "/give-up") })
        {
            Assert.StartsWith(
                "claim_id: the claim is over",
                await api.RefuseAsync(HttpStatusCode.NotFound, 5, verb, ClaimOf(first) + path),
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_claim_waits_for_a_message_and_leaves_no_lease_when_none_comes()
    {
        await using var api = await HttpApi.StartAsync();
        var waiting = ClaimAsync(api, """{"wait":"60s"}""");
        await api.DoAsync("POST", Queue + "/messages", """{"text":"hello"}""");
        await api.DoAsync("DELETE", ClaimOf(await waiting));
        var leases = (await api.Client.Leases.ListAsync(Cancelled)).Count;

        var none = await api.DoAsync("POST", Queue + "/claims", """{"wait":"0.1s"}""");

        Assert.Null(none["message"]);
        Assert.Equal(leases, (await api.Client.Leases.ListAsync(Cancelled)).Count);
    }

    [Fact]
    public async Task A_released_message_comes_back_and_one_that_comes_too_often_is_put_aside_until_it_is_requeued()
    {
        await using var api = await HttpApi.StartAsync();
        await api.DoAsync("POST", Queue + "/messages", """{"text":"hello","priority":3}""");
        await api.DoAsync("POST", ClaimOf(await ClaimAsync(api)) + "/release");
        await api.DoAsync("POST", ClaimOf(await ClaimAsync(api)) + "/release", """{"delay":"0.05s"}""");
        var third = await ClaimAsync(api, """{"wait":"30s"}""");
        await api.DoAsync("POST", ClaimOf(third) + "/release");

        var none = await api.DoAsync("POST", Queue + "/claims", """{"deliveries_max":3}""");
        var letters = (await api.DoAsync("GET", Queue + "/dead-letters"))["letters"]!.AsArray();
        await api.DoAsync("POST", Queue + "/dead-letters/1/requeue", """{"priority":9}""");
        var again = await ClaimAsync(api);
        await api.DoAsync("POST", ClaimOf(again) + "/give-up", """{"reason":"no such address"}""");
        var givenUp = (await api.DoAsync("GET", Queue + "/dead-letters"))["letters"]![0]!;

        Assert.Equal("no such address", (string)givenUp["reason"]!);
        Assert.Equal("The consumers of all 3 deliveries ended without an acknowledgement.", (string)letters[0]!["reason"]!);
        Assert.Equal("3", (string)third["attempt"]!);
        Assert.Null(none["message"]);
        Assert.Equal(("1", "hello"), ((string)Assert.Single(letters)!["sequence"]!, (string)letters[0]!["text"]!));
        Assert.Equal((9, "1"), ((int)again["priority"]!, (string)again["attempt"]!));
        Assert.Equal("1", (string)(await api.DoAsync("GET", Queue))["dead"]!);
        await api.DoAsync("DELETE", Queue + "/dead-letters/1");
        Assert.Equal("0", (string)(await api.DoAsync("GET", Queue))["dead"]!);
        Assert.Equal(
            "sequence: there is no such dead letter",
            await api.RefuseAsync(HttpStatusCode.NotFound, 5, "POST", Queue + "/dead-letters/77/requeue"));
    }

    [Fact]
    public async Task Queues_are_listed_with_their_numbers_of_messages()
    {
        await using var api = await HttpApi.StartAsync();
        foreach (var name in new[] { "mail", "mail-eu", "mail-eu", "reports" })
        {
            await api.DoAsync("POST", $"/v1/queues/{name}/messages", """{"text":"hello"}""");
        }

        await api.DoAsync("POST", ClaimOf(await ClaimAsync(api)) + "/give-up");

        // These keys belong to no queue.
        await api.Client.KeyValues.PutAsync("queues/note", "written by hand", cancellationToken: Cancelled);
        await api.Client.KeyValues.PutAsync("queues//x", "without a name", cancellationToken: Cancelled);

        Assert.Equal(["mail-eu 2 0", "mail 0 1", "reports 1 0"], Describe(await api.DoAsync("GET", "/v1/queues")));
        var first = await api.DoAsync("GET", "/v1/queues?limit=2");
        var rest = await api.DoAsync("GET", $"/v1/queues?from={Uri.EscapeDataString((string)first["next"]!)}");
        Assert.Equal(["mail-eu 2 0", "mail 0 1"], Describe(first));
        Assert.Equal(["reports 1 0"], Describe(rest));
        Assert.Empty((string)rest["next"]!);
    }

    [Fact]
    public async Task Nested_queues_are_listed_and_keep_their_own_messages()
    {
        await using var api = await HttpApi.StartAsync();
        foreach (var name in Enumerable.Repeat("mail", 140).Concat(["mail%2Fdead", "mail%2Fready", "shop%2Fmail"]))
        {
            await api.DoAsync("POST", $"/v1/queues/{name}/messages", """{"text":"hello"}""");
        }

        var claimed = await api.DoAsync("POST", "/v1/queues/shop%2Fmail/claims", "{}");
        await api.DoAsync("POST", $"/v1/queues/shop%2Fmail/claims/{claimed["message"]!["claim_id"]}/give-up");

        Assert.Equal(["mail/dead 1 0", "mail/ready 1 0", "mail 140 0", "shop/mail 0 1"], Describe(await api.DoAsync("GET", "/v1/queues")));
        Assert.Equal(["shop/mail 0 1"], Describe(await api.DoAsync("GET", "/v1/queues?dead=true")));
    }

    [Fact]
    public async Task A_full_queue_takes_no_more_and_many_can_enqueue_at_once()
    {
        await using var api = await HttpApi.StartAsync();
        var enqueued = await Task.WhenAll(Enumerable.Range(0, 20).Select(
            i => api.DoAsync("POST", Queue + "/messages", $$"""{"text":"{{i}}","length_max":20}""")));

        Assert.Equal(
            Enumerable.Range(1, 20).Select(static i => (long)i),
            enqueued.Select(static answer => long.Parse((string)answer["sequence"]!)).Order());
        Assert.Equal(
            "The queue has 20 unacknowledged messages, which is its limit.",
            await api.RefuseAsync(HttpStatusCode.TooManyRequests, 8, "POST", Queue + "/messages", """{"text":"x","length_max":20}"""));
    }

    [Fact]
    public async Task A_consumer_keeps_all_its_claims_by_one_lease_of_its_own()
    {
        await using var api = await HttpApi.StartAsync();
        await api.DoAsync("POST", Queue + "/messages", """{"text":"a"}""");
        await api.DoAsync("POST", Queue + "/messages", """{"text":"b"}""");
        var lease = await api.Client.Leases.GrantAsync(TimeSpan.FromSeconds(30), cancellationToken: Cancelled);
        var body = $$"""{"lease_id":{{lease.Id.Value}}}""";
        await ClaimAsync(api, body);
        await ClaimAsync(api, body);
        Assert.Equal("2", (string)(await api.DoAsync("GET", Queue))["claimed"]!);

        await api.Client.Leases.RevokeAsync(lease.Id, Cancelled);

        Assert.Equal("2", (string)(await api.DoAsync("GET", Queue))["ready"]!);
        Assert.Equal(
            "lease_id: there is no such lease", await api.RefuseAsync(HttpStatusCode.NotFound, 5, "POST", Queue + "/claims", body));
    }

    private static IEnumerable<string> Describe(JsonNode list) =>
        list["queues"]!.AsArray().Select(static queue => $"{queue!["name"]} {queue["ready"]} {queue["dead"]}");

    private static string ClaimOf(JsonNode message) => $"{Queue}/claims/{(string)message["claim_id"]!}";

    private static async Task<JsonNode> ClaimAsync(HttpApi api, string body = "{}") =>
        (await api.DoAsync("POST", Queue + "/claims", body))["message"] ?? throw new InvalidOperationException("No message came.");
}
