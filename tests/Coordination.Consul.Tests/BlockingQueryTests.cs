namespace Coordination.Consul.Tests;

public sealed class BlockingQueryTests(SharedCluster shared)
{
    private readonly Agent _reader = shared.Cluster.Agents[0];
    private readonly Agent _writer = shared.Cluster.Agents[1];

    [Theory]
    [InlineData("health/service/awaited?", "agent/service/register", """{"Name":"awaited"}""", "PUT", "agent/service/deregister/awaited")]
    [InlineData("kv/awaited/key?", "kv/awaited/key", "1", "DELETE", "kv/awaited/key")]
    [InlineData("kv/awaited/tree/?recurse&", "kv/awaited/tree/a", "1", "DELETE", "kv/awaited/tree?recurse")]
    public async Task The_index_grows_only_with_changes_of_what_was_asked_for(
        string query, string create, string body, string method, string delete)
    {
        var missing = await _reader.GetAsync(query);
        var waiting = _reader.GetAsync($"{query}index={missing.Index}&wait=10m");
        await _writer.PutAsync("agent/service/register", $$"""{"Name":"awaited-other","Port":{{query.Length}}}""");
        await _writer.PutAsync("kv/awaited/key-other");
        await _writer.SendAsync("DELETE", "kv/awaited/key-other");

        var timedOut = await _reader.GetAsync($"{query}index={missing.Index}&wait=50ms");
        Assert.Equal((missing.Index, missing.Text), (timedOut.Index, timedOut.Text));
        Assert.False(waiting.IsCompleted);

        await _writer.PutAsync(create, body);
        var created = await waiting;
        Assert.True(created.Index > missing.Index);
        Assert.Single(created.Json.AsArray());

        waiting = _reader.GetAsync($"{query}index={created.Index}&wait=15m");
        await _writer.SendAsync(method, delete);
        var deleted = await waiting;
        Assert.True(deleted.Index > created.Index);
        Assert.Equal((missing.Status, missing.Text), (deleted.Status, deleted.Text));
    }

    [Fact]
    public async Task A_query_with_a_hash_waits_for_a_change_of_the_definition()
    {
        await _reader.PutAsync("agent/service/register", """{"Name":"hashed","Port":1,"Check":{"TTL":"1h"}}""");
        var first = await _reader.GetAsync("agent/service/hashed");
        var hash = first.Headers["X-Consul-ContentHash"];
        Assert.Equal(hash, (string?)first.Json["ContentHash"]);
        var waiting = _reader.GetAsync($"agent/service/hashed?hash={hash}&wait=10m");

        await _reader.PutAsync("agent/check/pass/service:hashed");
        Assert.Equal(hash, (await _reader.GetAsync($"agent/service/hashed?hash={hash}&wait=50ms")).Headers["X-Consul-ContentHash"]);
        Assert.False(waiting.IsCompleted);

        await _reader.PutAsync("agent/service/register", """{"Name":"hashed","Port":2}""");
        Assert.Equal(2, (int?)(await waiting).Json["Port"]);
        Assert.Equal(2, (int?)(await _reader.GetAsync($"agent/service/hashed?hash={hash}&wait=10m")).Json["Port"]);
        await _reader.PutAsync("agent/service/deregister/hashed");
    }

    [Fact]
    public async Task A_change_ends_the_wait_of_a_client_with_an_index_from_Consul()
    {
        var waiting = _reader.GetAsync("kv/moved?index=99999999999&wait=10m");

        var value = 0;
        await Eventually.Holds(async () => (await _writer.PutAsync("kv/moved", $"{value++}")).Status == 200 && waiting.IsCompleted);

        Assert.InRange((await waiting).Index, 1, 99_999_999);
    }

    [Fact]
    public async Task An_agent_that_starts_after_a_deletion_does_not_hide_it()
    {
        await _writer.PutAsync("kv/late/a");
        await _writer.PutAsync("kv/late/b");
        var before = await _reader.GetAsync("kv/late/?keys");
        await _writer.SendAsync("DELETE", "kv/late/a");
        await using var late = await RemoteAgent.StartAsync(shared.Cluster);

        Assert.Equal("""["late/b"]""", (await late.Agent.GetAsync($"kv/late/?keys&index={before.Index}&wait=10m")).Text);
    }

    [Fact]
    public void A_change_wakes_only_the_subscribers_of_its_key()
    {
        var changes = new ChangeTracker();
        using var first = changes.Subscribe(KeyRange.Prefix("a/").Contains);
        using var second = changes.Subscribe(KeyRange.Prefix("b/").Contains);

        changes.Publish(["a/1", "c/1"], revision: 5);
        Assert.Equal((true, false), (first.Changed.IsCompleted, second.Changed.IsCompleted));

        changes.Reset(revision: 2);
        Assert.True(second.Changed.IsCompleted);
    }

    [Theory]
    [InlineData(20_000, 10)]
    [InlineData(3, 1_000_000)]
    public void Forgotten_deletions_count_for_all_ranges(int keys, int keyLength)
    {
        var changes = new ChangeTracker();
        changes.AddDeletions(["a/1"], revision: 5);
        Assert.Equal((5, 0), (changes.GetLastDeletion(KeyRange.Prefix("a/")), changes.GetLastDeletion(KeyRange.Prefix("b/"))));

        changes.AddDeletions(Enumerable.Range(0, keys).Select(number => (Key)$"c/{number}".PadRight(keyLength)), revision: 6);
        Assert.Equal(6, changes.GetLastDeletion(KeyRange.Prefix("a/")));
    }
}
