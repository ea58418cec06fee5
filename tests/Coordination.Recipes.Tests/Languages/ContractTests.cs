using System.Globalization;
using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Runs the same scenarios with the clients for .NET, Node and Python. The other parts of the class add faults and TLS.</summary>
[Trait("Tier", "System")]
public sealed partial class ContractTests(LanguageCluster cluster) : IClassFixture<LanguageCluster>
{
    private static readonly (string Operation, string Folder)[] Kinds = [("lock", "locks"), ("campaign", "elections")];

    private static readonly string[] OddNames =
        ["a b+c", "?x=1&y#z", "100%", "%41", "a/b", "a/../b", "/a//", "ä🙂", "A", "\"'\\\n", "...", "acquire"];

    public static TheoryData<Language> Languages => [.. Enum.GetValues<Language>()];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private CoordinationClient Client => cluster.Client;

    [Theory]
    [InlineData("lock", "locks", "lock")]
    [InlineData("campaign", "elections", "elect")]
    public async Task All_languages_and_etcdctl_take_turns_in_the_order_of_their_arrival(string operation, string folder, string command)
    {
        // The default lease of etcdctl's lock lasts only ten seconds, which a stall of the machine can exceed.
        string[] arguments = [command, $"{folder}/turns", command == "elect" ? "etcdctl" : "--ttl=600"];
        await using var first = await EtcdCtl.Start(cluster.Servers, arguments);
        await first.ReadLine();
        List<(Worker Worker, string Id, Task<string> Token)> waiters = [];
        foreach (var worker in cluster.Workers.Concat(Enumerable.Reverse(cluster.Workers)))
        {
            var (id, token) = worker.Begin(operation, "turns", $"{worker}");
            waiters.Add((worker, id, token));
            await LineOf.AwaitLength(Client.Root, $"{folder}/turns/", 1 + waiters.Count);
        }

        await using var last = await EtcdCtl.Start(cluster.Servers, arguments);
        await LineOf.AwaitLength(Client.Root, $"{folder}/turns/", 2 + waiters.Count);
        Assert.DoesNotContain(waiters, static waiter => waiter.Token.IsCompleted);
        await first.Interrupt();

        var previous = 0L;
        for (var turn = 0; turn < waiters.Count; turn++)
        {
            var token = long.Parse(await waiters[turn].Token, CultureInfo.InvariantCulture);
            Assert.Equal(token, (await ReadQueueAsync($"{folder}/turns/"))[0].CreateRevision);
            Assert.True(token > previous);
            Assert.DoesNotContain(waiters.Skip(turn + 1), static waiter => waiter.Token.IsCompleted);
            Assert.False(last.HasPrinted);
            previous = token;
            await waiters[turn].Worker.DoAsync("release", waiters[turn].Id);
        }

        await last.ReadLine();
    }

    [Theory, MemberData(nameof(Languages))]
    public async Task A_try_gets_a_free_lock_and_writes_no_key_for_a_held_one(Language language)
    {
        var (worker, holder) = (cluster[language], cluster[Language.Node]);
        var (id, token) = await holder.HoldAsync($"try-{language}");

        Assert.Equal("held", await worker.RunAsync("try", $"try-{language}", "0"));

        await holder.DoAsync("release", id);
        var history = Client.Watches.WatchRangeAsync(
            KeyRange.Prefix($"locks/try-{language}/"), new WatchOptions { StartRevision = token + 1 }, Cancelled);

        // A holder rewrites its own key with a description after a second.
        var next = await history
            .SelectMany(static batch => batch.Events)
            .FirstAsync(change => change.Kind is WatchEventKind.Delete || change.KeyValue.CreateRevision != token, Cancelled);
        Assert.Equal(WatchEventKind.Delete, next.Kind);
        await worker.DoAsync("release", (await worker.HoldAsync($"try-{language}", "try", "0")).Id);
    }

    [Theory, MemberData(nameof(Languages))]
    public async Task A_wait_that_times_out_or_is_cancelled_leaves_nothing(Language language)
    {
        var (worker, name) = (cluster[language], $"left-{language}");
        var (holder, _) = await worker.HoldAsync(name);

        Assert.Equal("held", await worker.RunAsync("try", name, "200"));
        Assert.Single(await ReadQueueAsync($"locks/{name}/"));

        var (id, result) = worker.Begin("lock", name);
        await LineOf.AwaitLength(Client.Root, $"locks/{name}/", 2);
        await worker.DoAsync("cancel", id);
        Assert.Equal("cancelled", await result);
        Assert.Single(await ReadQueueAsync($"locks/{name}/"));
        await worker.DoAsync("release", holder);
    }

    /// <summary>The session is too long for a renewal to notice the removal.</summary>
    [Fact]
    public Task A_holder_learns_that_its_key_was_deleted_or_its_lease_revoked() => ForEachAsync(
        new WorkerSettings(cluster.Servers.Urls, Ttl: 3600),
        async worker =>
        {
            foreach (var (operation, folder) in Kinds)
            {
                foreach (var revokes in (bool[])[false, true])
                {
                    var (id, _) = await worker.HoldAsync($"removed-{worker}", operation, "value");
                    var key = Assert.Single(await ReadQueueAsync($"{folder}/removed-{worker}/"));
                    var lost = worker.DoAsync("lost", id);

                    await (revokes
                        ? Client.Leases.RevokeAsync(key.Lease, Cancelled)
                        : Client.KeyValues.DeleteAsync(key.Key, cancellationToken: Cancelled));

                    // Sooner than the end of a long poll.
                    await lost.WaitAsync(TimeSpan.FromSeconds(20), Cancelled);
                    await worker.DoAsync("release", id);
                }
            }
        });

    [Theory, MemberData(nameof(Languages))]
    public async Task A_waiter_whose_lease_is_revoked_queues_again(Language language)
    {
        var (worker, name) = (cluster[language], $"requeued-{language}");
        var (holder, _) = await worker.HoldAsync(name);
        var waiting = worker.HoldAsync(name);
        await LineOf.AwaitLength(Client.Root, $"locks/{name}/", 2);
        var revoked = (await ReadQueueAsync($"locks/{name}/"))[1];

        await Client.Leases.RevokeAsync(revoked.Lease, Cancelled);
        await worker.DoAsync("release", holder);

        var (id, token) = await waiting;
        Assert.True(token > revoked.CreateRevision);
        Assert.Equal(token, Assert.Single(await ReadQueueAsync($"locks/{name}/")).CreateRevision);
        await worker.DoAsync("release", id);
    }

    [Theory, MemberData(nameof(Languages))]
    public async Task All_languages_see_the_leader(Language language)
    {
        const string Value = "http://höst:80/\"🙂\"\n";
        var (worker, name) = (cluster[language], $"seen-{language}");
        Assert.Equal("", await worker.RunAsync("leader", name));
        Task<string>[] observed = [.. cluster.Workers.Select(observer => observer.RunAsync("observe", name, Value))];
        var (earlier, _) = await worker.HoldAsync(name, "campaign", "earlier");
        await worker.DoAsync("release", earlier);

        var (id, token) = await worker.HoldAsync(name, "campaign", Value);

        Assert.All(await Task.WhenAll(observed), seen => Assert.Equal($"{token}", seen));
        Assert.Equal(Value, await worker.RunAsync("leader", name));
        await worker.DoAsync("release", id);
    }

    [Theory, MemberData(nameof(Languages))]
    public async Task A_name_with_odd_characters_is_the_same_lock_in_all_languages(Language language)
    {
        foreach (var name in OddNames)
        {
            var (id, token) = await cluster[language].HoldAsync(name);

            Assert.Contains(await ReadQueueAsync($"locks/{name}/"), key => key.CreateRevision == token);
            Assert.Equal(["held", "held", "held"], await Task.WhenAll(cluster.Workers.Select(other => other.RunAsync("try", name, "0"))));
            await cluster[language].DoAsync("release", id);
        }
    }

    [Fact]
    public Task An_instance_returns_after_the_loss_of_its_lease_and_closing_the_client_removes_everything() => ForEachAsync(
        new WorkerSettings(cluster.Servers.Urls, Ttl: 10),
        async worker =>
        {
            var service = $"service {worker}";
            Assert.Equal("", await worker.RunAsync("register", service, "10.0.0.7"));
            await Client.Leases.RevokeAsync(Assert.Single(await ReadQueueAsync($"services/{service}/")).Lease, Cancelled);

            await Eventually.Equal("10.0.0.7:80", () => worker.RunAsync("instances", service));

            // The .NET client leaves the release to the owner of a lock or registration.
            if (worker.Language == Language.DotNet)
            {
                return;
            }

            await worker.HoldAsync($"closed-{worker}");
            worker.Begin("lock", $"closed-{worker}");
            await LineOf.AwaitLength(Client.Root, $"locks/closed-{worker}/", 2);
            await worker.CloseAsync();
            Assert.Empty(await ReadQueueAsync($"locks/closed-{worker}/"));
            Assert.Empty(await ReadQueueAsync($"services/{service}/"));
        });

    [Theory]
    [InlineData("js")]
    [InlineData("python")]
    public async Task The_sample_of_the_manual_runs(string language)
    {
        var sample = RepositoryFile.Read("docs/guides/node-and-python.md").Split($"```{language}\n")[1].Split("```")[0]
            .Replace("http://127.0.0.1:2379", cluster.Servers.Url, StringComparison.Ordinal);

        var run = await (language == "js"
            ? ClientPackages.RunAsync("node", "--input-type=module", "--eval", sample)
            : ClientPackages.RunAsync(ClientPackages.Python, "-c", sample));

        Assert.Matches(@"^Locked with token \d+\nLeading with token \d+\n$", run.Output);
        Assert.Empty(await ReadQueueAsync("services/orders/"));
    }

    [Fact]
    public async Task A_cancelled_task_of_asyncio_leaves_the_queue_and_an_exit_skips_no_callback()
    {
        var script = $"""
            import asyncio, base64, json, sys, threading, urllib.request
            from coordination import Client

            async def main(client):
                with await client.lock_async("asyncio") as held:
                    held.on_lost(sys.exit)
                    notified = threading.Event()
                    held.on_lost(notified.set)
                    try:
                        await asyncio.wait_for(client.lock_async("asyncio"), 0.2)
                    except asyncio.TimeoutError:
                        print("cancelled")
                    body = json.dumps(dict(key=base64.b64encode(held.key.encode()).decode()))
                    urllib.request.urlopen("{cluster.Servers.Url}/v3/kv/deleterange", body.encode()).close()
                    print("notified" if notified.wait(60) else "not notified")
                (await asyncio.wait_for(client.lock_async("asyncio"), 60)).release()

            with Client(["{cluster.Servers.Url}"]) as client:
                asyncio.run(main(client))
            """;

        var run = await ClientPackages.RunAsync(ClientPackages.Python, "-c", script);

        Assert.Equal("cancelled\nnotified\n", run.Output);
    }

    [Fact]
    public async Task A_release_stops_the_work_but_is_no_loss()
    {
        var python = $"""
            import os
            from coordination import Client

            with Client(["{cluster.Servers.Url}"]) as client:
                locks = [client.lock("released/python"), client.lock("released/python-closed")]
                for lock in locks:
                    lock.on_lost(lambda: os._exit(70))
                locks[0].release()
            locks[0].on_lost(lambda: os._exit(71))
            assert all(lock.wait_lost(0) for lock in locks)
            """;
        var node = $$"""
            import { Client } from "coordination-client";

            const client = new Client({ endpoints: "{{cluster.Servers.Url}}" });
            const locks = [await client.lock("released/node"), await client.lock("released/node-closed")];
            locks.forEach((lock) => lock.onLost(() => process.exit(70)));
            await locks[0].release();
            await client.close();
            locks[0].onLost(() => process.exit(71));
            process.exitCode = locks.every((lock) => lock.signal.aborted) ? 0 : 1;
            """;

        await ClientPackages.RunAsync(ClientPackages.Python, "-c", python);
        await ClientPackages.RunAsync("node", "--input-type=module", "--eval", node);

        Assert.Empty(await ReadQueueAsync("locks/released/"));
    }

    private static Task ForEachAsync(WorkerSettings settings, Func<Worker, Task> scenario) =>
        LanguageCluster.WithNewWorkersAsync(settings, workers => Task.WhenAll(workers.Select(scenario)));

    private async Task<List<KeyValue>> ReadQueueAsync(string prefix) =>
    [
        .. (await Client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Cancelled)).KeyValues
            .OrderBy(static key => key.CreateRevision),
    ];
}
