using Coordination.Processes;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;
using Coordination.Storage.Files;
using Coordination.Storage.State;

namespace Coordination.Storage.Tests.State;

/// <summary>Tests a store that has no disk space for the commits in memory.</summary>
[Trait("Tier", "System")]
public sealed class FullDiskTests
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(30);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(2_000)]
    [InlineData(100_000)]
    public async Task Commits_fail_when_the_disk_is_full(int valueBytes)
    {
        await using var disk = await MountedDisk.Small(megabytes: 8);
        using var store = RocksDbStateStore.Open(Path.Combine(disk.Folder.FullName, "store"), StateFixture.Options);

        var filling = Task.Run(() => Fill(store, valueBytes), Cancelled);

        var failure = await Assert.ThrowsAsync<DiskFullException>(() => filling.WaitAsync(AnswerMax, Cancelled));

        Assert.Contains(disk.Folder.FullName, failure.Message, StringComparison.Ordinal);
        Assert.Same(failure, await store.Failed.WaitAsync(AnswerMax, Cancelled));
    }

    [Fact]
    public async Task A_copy_that_does_not_fit_leaves_space_for_the_source()
    {
        await using var disk = await MountedDisk.Small(megabytes: 64);
        using var stores = SharedStateStores.Open(Path.Combine(disk.Folder.FullName, "stores"), new StateStoreOptions());
        using var store = stores.Open(1);
        for (var part = 0; part < 7; part++)
        {
            StateFixture.Put(store, 2 + (50 * part), 50, valueBytes: 100_000);
        }

        store.Flush();

        var failure = Assert.Throws<DiskFullException>(() => store.Checkpoint(Path.Combine(disk.Folder.FullName, "first")));

        Assert.Contains("no space for a copy", failure.Message, StringComparison.Ordinal);
        StateFixture.Put(store, 1_000, 20, valueBytes: 100_000);
        store.Flush();
        await disk.Resize(megabytes: 256);
        store.Checkpoint(Path.Combine(disk.Folder.FullName, "second"));
    }

    /// <summary>A store that cannot write at all either cannot be opened, or can still be read.</summary>
    [Fact]
    public async Task Store_on_a_full_disk_is_rejected_or_complete()
    {
        await using var disk = await MountedDisk.Small(megabytes: 8);
        var path = Path.Combine(disk.Folder.FullName, "store");
        using (var store = RocksDbStateStore.Open(path, StateFixture.Options))
        {
            StateFixture.Put(store, 2, 10);
            store.Flush();
        }

        await using (var rest = File.Create(Path.Combine(disk.Folder.FullName, "rest")))
        {
            await Assert.ThrowsAnyAsync<IOException>(async () => await rest.WriteAsync(new byte[8 << 20], Cancelled));
        }

        for (var i = 0; i < 50; i++)
        {
            try
            {
                using var store = RocksDbStateStore.Open(path, StateFixture.Options);
                Assert.Equal(10, store.Scan(default, long.MaxValue).Count());
            }
            catch (DiskFullException full)
            {
                Assert.Contains(disk.Folder.FullName, full.Message, StringComparison.Ordinal);
            }
        }

        await disk.Resize(megabytes: 16);
        using var again = RocksDbStateStore.Open(path, StateFixture.Options);
        Assert.Equal(10, again.Scan(default, long.MaxValue).Count());
    }

    /// <summary>Defragmentation needs as much free space as the store has. Without it, only the attempt fails.</summary>
    [Fact]
    public async Task Failed_defragmentation_leaves_the_store_usable()
    {
        await using var disk = await MountedDisk.Small(megabytes: 14);
        using var store = RocksDbStateStore.Open(Path.Combine(disk.Folder.FullName, "store"), StateFixture.Options);
        WriteOneLargeTable(store);

        var refusal = await Assert.ThrowsAnyAsync<IOException>(() => Task.Run(store.Defragment, Cancelled).WaitAsync(AnswerMax, Cancelled));
        Assert.Contains(disk.Folder.FullName, refusal.Message, StringComparison.Ordinal);

        for (long first = 100; first < 110; first++)
        {
            StateFixture.Put(store, first, 1, valueBytes: 1000);
            Assert.Equal((ulong)first, await Task.Run(store.Flush, Cancelled).WaitAsync(AnswerMax, Cancelled));
        }

        Assert.False(store.Failed.IsCompleted);
        Assert.Equal(90, store.Scan(default, long.MaxValue).Count());
    }

    [Fact]
    public async Task Flushes_succeed_while_defragmentations_run_out_of_space()
    {
        await using var disk = await MountedDisk.Small(megabytes: 14);
        using var store = RocksDbStateStore.Open(Path.Combine(disk.Folder.FullName, "store"), StateFixture.Options);
        WriteOneLargeTable(store);

        for (long first = 100; first < 115; first += 3)
        {
            var rewriting = Task.Run(store.Defragment, Cancelled);
            for (var revision = first; revision < first + 3; revision++)
            {
                StateFixture.Put(store, revision, 1, valueBytes: 20_000);
                store.Flush();
            }

            await Assert.ThrowsAsync<DiskFullException>(() => rewriting.WaitAsync(AnswerMax, Cancelled));
        }

        Assert.False(store.Failed.IsCompleted);
    }

    [Fact]
    public async Task Defragmentation_frees_deleted_data_without_space_for_a_copy()
    {
        await using var disk = await MountedDisk.Small(megabytes: 16);
        using var store = RocksDbStateStore.Open(Path.Combine(disk.Folder.FullName, "store"), StateFixture.Options);
        StateFixture.Put(store, 2, 120, valueBytes: 100_000);
        store.Flush();
        var changes = new StateChanges();
        for (var revision = 2; revision < 112; revision++)
        {
            changes.Remove(new Revision(revision, 0));
        }

        store.Commit(changes, store.LoadMetadata());
        store.Defragment();

        Assert.InRange(store.SizeBytes, 1_000_000, 2_000_000);
        Assert.Equal(10, store.Scan(default, long.MaxValue).Count());
    }

    /// <summary>A larger commit would be written in parts, whose smaller tables can be rewritten one at a time.</summary>
    private static void WriteOneLargeTable(RocksDbStateStore store)
    {
        StateFixture.Put(store, 2, 80, valueBytes: 100_000);
        store.Flush();
    }

    private static void Fill(RocksDbStateStore store, int valueBytes)
    {
        for (long first = 2; ; first += 10)
        {
            StateFixture.Put(store, first, 10, valueBytes);
        }
    }
}
