using Coordination.Client;
using Coordination.Snapshots;

namespace Coordination.Ctl.Tests.Backups.Restoring;

/// <summary>Locks in a partition other than 0. Their keys have leases, and their create revisions are the order of the waiters.</summary>
public sealed class RestoredLockTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Waiters_keep_their_create_revisions_in_the_snapshot_and_in_the_changes()
    {
        await using var site = await BackupSite.Start();
        await site.CreatePartition("locks/");
        await Enqueue(site, "locks/a/holder");
        await Enqueue(site, "locks/a/first waiter");
        for (var number = 0; number < 10; number++)
        {
            await site.Put("other", "partition 0 has greater revisions");
        }

        await using var worker = site.Begin("save", "--every=1h", "--changes-every=100ms");
        await worker.Prints("was restored and compared");
        await Enqueue(site, "locks/a/another waiter");
        await site.Put("locks/end", "after all waiters");
        await site.Saved("locks/");

        await using var restored = await site.Restore();

        await using var client = new CoordinationClient(restored.Url);
        Assert.Equal(await ReadAsync(site.Client), await ReadAsync(client));

        static async Task<IEnumerable<string>> ReadAsync(CoordinationClient client) =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("locks/"), cancellationToken: Cancelled)).KeyValues
                .Select(static key => $"{key.Key} created {key.CreateRevision} lease {key.Lease}");
    }

    [Fact]
    public async Task Locks_that_are_taken_during_a_snapshot_have_their_leases_in_it()
    {
        await using var site = await BackupSite.Start();

        // The server collects the locks after these keys, long after it has copied partition 0.
        await site.CreatePartition("large/");
        await site.CreatePartition("locks/");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(number => site.Put($"large/{number}", new string('x', 1 << 20))));
        await Enqueue(site, "locks/before");
        var saving = site.Run("save");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async client =>
        {
            for (var number = 0; !saving.IsCompleted; number++)
            {
                await Enqueue(site, $"locks/{client}/{number}");
            }
        }));
        await saving;

        using var file = SnapshotFile.Open(Directory.GetFiles(site.Place, "*.db").Single(), site.PathOf("unused"), skipsDigest: false);
        var leases = file.Content.Read("lease").Select(static entry => Protocol.Etcd.Records.Lease.Parser.ParseFrom(entry.Value.Span).ID);
        var needed = file.Content.Read("key").Select(static entry => Protocol.Etcd.KeyValue.Parser.ParseFrom(entry.Value.Span))
            .Where(static key => key.Key.Span.StartsWith("locks/"u8)).Select(static key => key.Lease).ToArray();
        Assert.NotEmpty(needed);
        Assert.Empty(needed.Except(leases));
    }

    private static async Task Enqueue(BackupSite site, string key)
    {
        var lease = await site.Client.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Cancelled);
        await site.Put(key, "", new PutOptions { Lease = lease.Id });
    }
}
