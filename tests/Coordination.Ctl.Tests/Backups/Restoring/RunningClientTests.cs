using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Backups.Restoring;

/// <summary>
/// A client keeps running during a restore. The restored store knows its leases, but with earlier keys: those of a lock that it has
/// released, of a message that it has acknowledged, or of a description that it has changed.
/// </summary>
public sealed class RunningClientTests
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(90);

    /// <summary>The leases outlast the restore, also on a busy machine.</summary>
    private static readonly LockOptions Options = new() { TimeToLive = TimeSpan.FromSeconds(30) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Next_holder_does_not_take_the_token_of_a_restored_key()
    {
        await using var site = await BackupSite.Start();
        var mutex = await SaveHeldLock(site, "locks/a");
        var later = await mutex.AcquireAsync(Cancelled);
        await later.DisposeAsync();

        await RestoreInPlace(site);

        await using var next = await mutex.AcquireAsync(Cancelled).WaitAsync(WaitMax, Cancelled);
        Assert.InRange(next.FencingToken.Value, later.FencingToken.Value + 1, long.MaxValue);
    }

    [Fact]
    public async Task Holder_whose_key_is_not_restored_loses_its_lock_and_frees_the_restored_one()
    {
        await using var site = await BackupSite.Start();
        var released = await SaveHeldLock(site, "locks/released");
        await using var held = await new DistributedMutex(site.Client.Root, "locks/held", Options).AcquireAsync(Cancelled);

        await RestoreInPlace(site);

        await Eventually.Holds(() => held.IsLost, options: new() { Limit = WaitMax, Cancellation = Cancelled });
        await held.DisposeAsync();
        await using var next = await released.AcquireAsync(Cancelled).WaitAsync(WaitMax, Cancelled);
    }

    [Fact]
    public async Task Restore_ends_only_the_leaderships_that_it_lacks_and_before_their_next_renewal()
    {
        await using var site = await BackupSite.Start();
        var options = new ElectionOptions { TimeToLive = TimeSpan.FromHours(1) };
        await using var saved = await new Election(site.Client.Root, "elections/saved", options).CampaignAsync("a", Cancelled);
        await site.Run("save");
        await using var later = await new Election(site.Client.Root, "elections/later", options).CampaignAsync("a", Cancelled);

        await RestoreInPlace(site);

        await Eventually.Holds(() => later.IsLost);
        await saved.ProclaimAsync("b", Cancelled);
        Assert.False(saved.IsLost);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Message_whose_claim_is_restored_is_delivered_again()
    {
        await using var site = await BackupSite.Start();
        using var queue = new DistributedQueue(site.Client.Root, "queues/a", new QueueOptions { ConsumerTimeToLive = Options.TimeToLive });
        await using var consumer = queue.OpenConsumer();
        await queue.EnqueueAsync("work", cancellationToken: Cancelled);
        var first = await consumer.ReceiveAsync(Cancelled);
        await site.Run("save");
        await first.AcknowledgeAsync(Cancelled);

        await RestoreInPlace(site);

        await using var again = await consumer.ReceiveAsync(Cancelled).WaitAsync(WaitMax, Cancelled);
        Assert.Equal("work", again.Body.ToString());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Member_writes_its_present_description_again()
    {
        await using var site = await BackupSite.Start();
        var group = new MemberGroup(site.Client.Root, "group");
        await using var member = await group.JoinAsync("a", "saved", Options.TimeToLive, Cancelled);
        await site.Run("save");
        await member.UpdateAsync("changed", Cancelled);

        await RestoreInPlace(site);

        await Eventually.Holds(
            async () => (await BackupSite.ReadKeys(site.Client)).Contains("group/a=changed"),
            options: new() { Limit = WaitMax, Cancellation = Cancelled });
    }

    [Fact]
    public async Task Member_replaces_the_restored_key_of_its_predecessor()
    {
        await using var site = await BackupSite.Start();
        var group = new MemberGroup(site.Client.Root, "group");
        var lease = await site.Client.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Cancelled);
        await site.Client.KeyValues.PutAsync("group/a", "predecessor", new PutOptions { Lease = lease.Id }, Cancelled);
        await site.Run("save");
        await using var member = await group.JoinAsync("a", "restarted", Options.TimeToLive, Cancelled);

        await RestoreInPlace(site);

        await Eventually.Holds(
            async () => (await BackupSite.ReadKeys(site.Client)).Contains("group/a=restarted"),
            options: new() { Limit = WaitMax, Cancellation = Cancelled });
    }

    /// <summary>Makes a backup while a lock is held, and releases the lock.</summary>
    private static async Task<DistributedMutex> SaveHeldLock(BackupSite site, string name)
    {
        var mutex = new DistributedMutex(site.Client.Root, name, Options);
        await using var holder = await mutex.AcquireAsync(Cancelled);
        await site.Run("save");
        return mutex;
    }

    /// <summary>The new cluster has the address and the id of the old one.</summary>
    private static async Task RestoreInPlace(BackupSite site)
    {
        var data = site.Cluster.DataDirectoryOf(0);
        var peer = site.Cluster.Ports[0].PeerUrl.GetLeftPart(UriPartial.Authority);
        var restored = site.PathOf("restored");
        await site.Run(
            "restore", $"--data-dir={restored}", "--name=m0", $"--initial-cluster=m0={peer}", $"--initial-advertise-peer-urls={peer}");
        await site.Cluster.Kill(0, Cancelled);
        Directory.Delete(data, recursive: true);
        Directory.Move(restored, data);
        await site.Cluster.Restart(0, Cancelled);
    }
}
