using Coordination.Api.Applications;
using Coordination.Client;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Coordination.Server;
using Google.Protobuf;
using static Coordination.Api.Tests.Applications.BudgetCluster;

namespace Coordination.Api.Tests.Applications;

public sealed class ByteBudgetTests
{
    /// <summary>With a key of six bytes, a put of it costs exactly 16 KiB.</summary>
    private static readonly string Large = new('v', (16 << 10) - 256 - 6);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_application_can_still_overwrite_lock_and_delete_and_others_can_write()
    {
        await using var cluster = await StartAsync();
        await using var other = await cluster.AddAsync("blog", "bytes=65536");
        await using var shop = await cluster.AddAsync("shop", "bytes=65536");
        await FillAsync(shop, "shop/", 4);

        await ExceedsAsync("bytes=64KiB", shop.KeyValues.PutAsync("shop/x", "", null, Token));
        await ExceedsAsync("bytes=64KiB", shop.KeyValues.When().Then(Operation.Put("shop/x", "")).CommitAsync(Token));
        await FillAsync(shop, "shop/", 4);
        await FillAsync(other, "blog/", 4);
        await (await shop.Locks.AcquireAsync("shop", cancellationToken: Token)).DisposeAsync();

        await shop.KeyValues.DeleteAsync("shop/0", cancellationToken: Token);
        await shop.KeyValues.PutAsync("shop/x", Large, null, Token);
        await cluster.RestartAsync();
        await using var restarted = cluster.Connect("shop");
        await ExceedsAsync("bytes=64KiB", restarted.KeyValues.PutAsync("shop/y", "", null, Token));
        Assert.Equal(64 << 10, (await cluster.UsageAsync("shop", "bytes")).Used);
    }

    [Fact]
    public async Task Simultaneous_small_writes_with_a_lease_end_at_the_reserve()
    {
        await using var cluster = await StartAsync();
        await using var shop = await cluster.AddAsync("shop", "bytes=8192");
        var leased = new PutOptions { Lease = (await shop.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token)).Id };

        await ExceedsAsync("bytes=8KiB", Task.WhenAll(
            Enumerable.Range(100, 100).Select(i => shop.KeyValues.PutAsync($"shop/{i}", new string('v', 248), leased, Token))));

        Assert.InRange((await cluster.UsageAsync("shop", "bytes")).Used, 512, 8192 + 2048);
    }

    [Fact]
    public async Task Merged_locks_cost_the_same_in_both_forms()
    {
        await using var cluster = await StartAsync();
        await using var other = await cluster.AddAsync("blog");
        await using var shop = await cluster.AddAsync("shop");
        await shop.KeyValues.PutAsync("shop/0", "old", null, Token);
        var view = cluster.Members["n1"].Foundation.Store.Default.View;
        StateMachine.Commands.KeyWrite[] all =
        [
            new("shop/0"u8.ToArray(), 0, "longer"u8.ToArray()), new("shop/0"u8.ToArray(), 2), new("shop/1"u8.ToArray(), 2),
            new("shared/1"u8.ToArray(), 0, Lease: 1), new("shop/a.delay"u8.ToArray(), 0),
        ];

        Assert.All(
            from first in all from second in all select new StateMachine.Commands.KeyWrites([first, second]),
            writes => Assert.Equal(Measure([.. writes]), Measure(writes)));

        WriteSize Measure(IReadOnlyList<StateMachine.Commands.Operation> writes) =>
            WriteSize.Of(new StateMachine.Commands.TxnOperation([], writes, []), view, view.Access.Applications["shop"]);
    }

    [Fact]
    public async Task Filling_shared_keys_takes_none_of_the_space_for_the_own_keys_of_another_application()
    {
        await using var cluster = await StartAsync();
        await using var small = await cluster.AddAsync("blog", "bytes=32768");
        await using var greedy = await cluster.AddAsync("shop");
        await FillAsync(greedy, "shared/", 4);

        await FillAsync(small, "blog/", 2);
        await ExceedsAsync("bytes=32KiB", small.KeyValues.PutAsync("shared/x", "", null, Token));
        await ExceedsAsync("bytes=32KiB", small.KeyValues.PutAsync("blog/x", "", null, Token));
    }

    [Fact]
    public async Task A_full_application_can_move_a_large_key_and_take_a_lock_with_a_delay()
    {
        await using var cluster = await StartAsync();
        await using var shop = await cluster.AddAsync("shop", "bytes=131072", "history=131072");
        await FillAsync(shop, "shop/", 8);

        await shop.KeyValues.When().Then(Operation.Delete("shop/0"), Operation.Put("shop/x", Large)).CommitAsync(Token);
        var delayed = new DistributedMutex(shop.Root, "shop/lock", new LockOptions { LockDelay = TimeSpan.FromSeconds(1) });
        await (await delayed.AcquireAsync(Token)).DisposeAsync();

        await ExceedsAsync(
            "bytes=128KiB", shop.KeyValues.When().Then(Operation.Delete("shop/none"), Operation.Put("shop/y", Large)).CommitAsync(Token));
    }

    [Fact]
    public async Task The_backlog_of_another_application_does_not_stop_claims_of_shared_keys()
    {
        await using var cluster = await StartAsync();
        await using var consumer = await cluster.AddAsync("blog", "bytes=4096");
        await using var producer = await cluster.AddAsync("shop", "bytes=66000");
        await FillAsync(producer, "shared/", 4);
        var leased = new PutOptions { Lease = (await consumer.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token)).Id };

        await consumer.KeyValues.PutAsync("shared/claim", "", leased, Token);

        await ExceedsAsync("bytes=4KiB", ClaimWithoutEndAsync());

        async Task ClaimWithoutEndAsync()
        {
            for (var i = 0; i < 10; i++)
            {
                await consumer.KeyValues.PutAsync($"shared/claim{i}", new string('v', 4000), leased, Token);
            }
        }
    }

    [Fact]
    public async Task A_refused_write_keeps_no_lease_that_was_granted_for_it()
    {
        await using var cluster = await StartAsync();
        await using var shop = await cluster.AddAsync("shop", "bytes=4096");
        var lease = (await shop.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token)).Id;
        var put = shop.KeyValues.PutAsync("shop/0", Large, new PutOptions { Lease = lease }, Token);

        await ExceedsAsync("bytes=4KiB", shop.Leases.RevokeIfRefusedAsync(put, [lease, LeaseId.None], Token));

        Assert.Equal(0, (await cluster.UsageAsync("shop", "leases")).Used);
    }

    [Fact]
    public async Task Overwrites_at_all_members_count_until_a_compaction()
    {
        await using var cluster = await StartAsync(members: 3);
        await using var shop = await cluster.AddAsync("shop", "history=65536");
        await using var elsewhere = cluster.Connect("shop", "n2");
        for (var i = 0; i < 4; i++)
        {
            await (i < 2 ? shop : elsewhere).KeyValues.PutAsync("shop/0", Large, null, Token);
        }

        await ExceedsAsync("history=64KiB", elsewhere.KeyValues.PutAsync("shop/0", "", null, Token));
        await (await shop.Locks.AcquireAsync("shop", cancellationToken: Token)).DisposeAsync();
        var deleted = await shop.KeyValues.DeleteAsync("shop/0", cancellationToken: Token);

        await new Protocol.Etcd.KV.KVClient(cluster.Root).CompactAsync(new() { Revision = deleted.Revision }, cancellationToken: Token);
        await FillAsync(elsewhere, "shop/", 4);
    }

    [Fact]
    public async Task Writes_stop_counting_when_the_members_could_compact_them()
    {
        var retention = new AutoCompactionOptions(null, null) { KeptWhenFull = TimeSpan.FromMilliseconds(200) };
        await using var cluster = await StartAsync(configure: options => options with { AutoCompaction = retention });
        await using var shop = await cluster.AddAsync("shop", "history=16384");
        await FillAsync(shop, "shop/", 1);

        await Eventually.Holds(async () => (await cluster.UsageAsync("shop", "history")).Used == 0);

        await FillAsync(shop, "shop/", 1);
        Assert.True(cluster.Members["n1"].Foundation.Store.Default.View.CompactRevision <= 0);
    }

    [Fact]
    public async Task Keys_count_in_the_partition_that_they_have_moved_to_also_at_members_without_a_replica()
    {
        await using var cluster = await StartAsync(members: 3);
        await using var shop = await cluster.AddAsync("shop", "bytes=32768");
        await FillAsync(shop, "shop/", 2);
        var partitions = new Partitions.PartitionsClient(cluster.Root);

        var created = await partitions.CreatePartitionAsync(
            new() { Prefix = ByteString.CopyFromUtf8("shop/"), ReplicaCount = 1 }, cancellationToken: Token);
        foreach (var member in cluster.Members.Names)
        {
            await using var client = cluster.Connect("shop", member);
            await ExceedsAsync("bytes=32KiB", client.KeyValues.PutAsync("shop/x", "", null, Token));
        }

        Assert.Equal(32 << 10, (await cluster.UsageAsync("shop", "bytes")).Used);
        await partitions.JoinPartitionAsync(new() { PartitionId = created.Partition.Id }, cancellationToken: Token);
        await ExceedsAsync("bytes=32KiB", shop.KeyValues.PutAsync("shop/x", "", null, Token));
    }

    [Theory]
    [InlineData("bytes")]
    [InlineData("history")]
    public async Task Partitions_do_not_multiply_a_budget(string budget)
    {
        await using var cluster = await StartAsync();
        await using var shop = await cluster.AddAsync("shop", $"{budget}=32768");
        await FillAsync(shop, "shop/", 1);
        await new Partitions.PartitionsClient(cluster.Root).CreatePartitionAsync(
            new() { Prefix = ByteString.CopyFromUtf8("shop/1") }, cancellationToken: Token);

        await shop.KeyValues.PutAsync("shop/1", Large, null, Token);

        // The write also counts after the member has first sampled the new partition's revision.
        var sample = new GetRevisionsRequest { Key = ByteString.CopyFromUtf8("shop/1"), Time = "2999-01-01T00:00:00Z" };
        await Eventually.Succeeds(
            async () => await new Folders.FoldersClient(cluster.Root).GetRevisionsAsync(sample, cancellationToken: Token),
            new() { IsTransient = static failure => failure is Grpc.Core.RpcException });
        await ExceedsAsync($"{budget}=32KiB", shop.KeyValues.PutAsync("shop/10", "", null, Token));
        await ExceedsAsync($"{budget}=32KiB", shop.KeyValues.PutAsync("shop/x", "", null, Token));
        Assert.Equal(32 << 10, (await cluster.UsageAsync("shop", budget)).Used);
    }

    private static async Task FillAsync(CoordinationClient client, string prefix, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await client.KeyValues.PutAsync($"{prefix}{i}", Large, null, Token);
        }
    }
}
