using System.Diagnostics;
using Coordination.Faults.Tests.Load;
using Coordination.Faults.Tests.Members;
using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>Faults of one member's disk and log. Each test has its own cluster.</summary>
public sealed class StorageFaultTests
{
    private const int EntriesMissed = 400;
    private const int AttemptsMax = 4;
    private const int LeaderAttemptsMax = 1000;
    private const int Seed = 1;

    private static readonly TimeSpan DiskNoticedMax = TimeSpan.FromSeconds(90);

    private static readonly ClusterSettings SmallLog = new() { SnapshotCount = 50, SnapshotCatchUpEntries = 10 };

    [Fact]
    public Task A_follower_that_lags_too_far_goes_on_from_a_snapshot() => PlayUntilSnapshot("lag", static (_, lagging) => lagging.Kill());

    [Fact]
    [Trait("Tier", "Long")]
    public Task A_member_that_was_cut_off_for_long_goes_on_from_a_snapshot_under_load() => PlayUntilSnapshot(
        "cut-lag", static (scene, lagging) =>
        {
            foreach (var other in scene.Cluster.Members.Where(other => other != lagging))
            {
                scene.Links.Separate(lagging.Number, other.Number);
            }

            return Task.CompletedTask;
        });

    /// <summary>
    /// The member lost data that it had acknowledged and that other members rely on. It must not vote as a new member with an empty log.
    /// The leader still knows what the member had acknowledged.
    /// </summary>
    [Fact]
    public async Task A_follower_that_lost_its_directory_does_not_come_back_as_if_nothing_had_been()
    {
        await using var cluster = await FaultyCluster.Start(SmallLog);
        var leader = await cluster.FindLeader();
        Etcd.PutRequest put = new() { Key = StoreMessages.Bytes("k0"), Value = StoreMessages.Bytes("acknowledged") };
        await cluster.Insist(leader, "accept a write", calls => calls.Put(put));
        var victim = cluster.Members.First(member => member != leader);

        // A member counts as started only after publishing its client URLs, which happens shortly after it begins to serve.
        foreach (var other in cluster.Members.Where(member => member != victim))
        {
            await cluster.Insist(
                other, "list all members as started", static calls => calls.ListMembers(),
                until: static all => all.All(static member => member.ClientURLs.Count > 0));
        }

        await victim.Kill();
        Directory.Delete(Path.Combine(victim.Folder.FullName, "data"), recursive: true);

        victim.Start();

        using var limit = new CancellationTokenSource(FaultyCluster.RecoveryMax);
        Assert.Equal(1, await victim.Exit(limit.Token));
        Assert.Contains("has run before, and its data directory is empty now", victim.Output, StringComparison.Ordinal);
        await cluster.AwaitServing(cluster.Members.Where(member => member != victim));
    }

    [Fact]
    public async Task A_member_whose_directory_is_deleted_acknowledges_no_write_and_exits()
    {
        await using var cluster = await FaultyCluster.Start(new ClusterSettings { Members = 1 });
        var member = cluster.Members[0];

        Directory.Delete(Path.Combine(member.Folder.FullName, "data", "wal"), recursive: true);

        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => member.Calls.Put(new() { Key = StoreMessages.Bytes("k") }));
        using var limit = new CancellationTokenSource(FaultyCluster.RecoveryMax);
        Assert.Equal(1, await member.Exit(limit.Token));
        Assert.Contains("was deleted while it was in use", member.Output, StringComparison.Ordinal);
    }

    /// <summary>The member continues while its log has space. It cannot start before there is free space.</summary>
    [Fact]
    public async Task A_member_whose_disk_is_full_does_not_stop_the_others()
    {
        await using var disk = await MountedDisk.Small(megabytes: 60);
        const int number = 1;
        await using var cluster = await FaultyCluster.Start(
            SmallLog with { Folders = new Dictionary<int, DirectoryInfo> { [number] = disk.Folder } });
        var victim = cluster.Members[number];
        var ballast = Path.Combine(disk.Folder.FullName, "ballast");

        await Play(cluster, new Fault("full-disk", async scene =>
        {
            Fill(ballast);
            await scene.AwaitWrites(EntriesMissed);

            // Writes succeed without the victim, so it may notice its full disk much later.
            var began = Stopwatch.GetTimestamp();
            while (!victim.Output.Contains("the disk is full", StringComparison.Ordinal))
            {
                Assert.True(Stopwatch.GetElapsedTime(began) < DiskNoticedMax, $"The full disk is not logged:\n{victim.Output}");
                await scene.AwaitWrites();
            }

            await victim.Kill();
            Fill(ballast, leftBytes: 0);
            victim.Start();
            using var limit = new CancellationTokenSource(DiskNoticedMax);
            Assert.Equal(1, await victim.Exit(limit.Token));
            Assert.Contains("no space", victim.Output, StringComparison.OrdinalIgnoreCase);
            await scene.AwaitWrites();
            File.Delete(ballast);
        }));
    }

    /// <summary>The even members are one site, and the odd ones the other. Member 0 leads.</summary>
    [Theory]
    [InlineData(2, 0)]
    [InlineData(4, 0)]
    [InlineData(4, 2)]
    [Trait("Tier", "Long")]
    public async Task The_other_site_takes_over_from_one_that_is_cut_off_with_a_full_disk(int members, int full)
    {
        await using var disk = await MountedDisk.Small(megabytes: 60);
        await using var cluster = await FaultyCluster.Start(SmallLog with
        {
            Members = members,
            HasWitness = true,
            Folders = new Dictionary<int, DirectoryInfo> { [full] = disk.Folder },
        });
        var sites = cluster.Members.ToLookup(static member => member.Number % 2);

        // The creation continues if it outlasts the call.
        await Record.ExceptionAsync(() => cluster.Members[0].Calls.CreatePartition("a/", (uint)members));
        await cluster.Insist(
            cluster.Members[0], "create a partition", static calls => calls.Partitions(),
            static all => all is [_, { Stage: Protocol.V1.Stage.Serving }]);
        await cluster.MoveLeadership(cluster.Members[0]);
        foreach (var (near, far) in sites[0].SelectMany(_ => sites[1], static (near, far) => (near, far)))
        {
            cluster.Links.Separate(near.Number, far.Number);
        }

        await WriteThrough(sites[0]);
        Fill(Path.Combine(disk.Folder.FullName, "ballast"));
        await WriteThrough(sites[1]);

        File.Delete(Path.Combine(disk.Folder.FullName, "ballast"));
        cluster.Restore();
        await WriteThrough(cluster.Members);

        Task WriteThrough(IEnumerable<TestMember> site) => Task.WhenAll(
            from member in site
            from key in (string[])["a/1", "b"]
            select cluster.Insist(member, $"write {key}", calls => calls.Put(new() { Key = StoreMessages.Bytes(key) })));
    }

    /// <summary>All members are killed in the end, so that only what is on their disks remains.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Members_with_full_disks_go_on_and_lose_nothing_that_was_acknowledged()
    {
        List<MountedDisk> disks = [];
        try
        {
            for (var member = 0; member < 3; member++)
            {
                disks.Add(await MountedDisk.Small(megabytes: 60));
            }

            await using var cluster = await FaultyCluster.Start(
                SmallLog with { Folders = disks.Index().ToDictionary(static disk => disk.Index, static disk => disk.Item.Folder) });
            string BallastOf(TestMember member) => Path.Combine(member.Folder.FullName, "ballast");

            await Play(cluster, new Fault("full-disks", async scene =>
            {
                var first = await scene.Leader();
                Fill(BallastOf(first));
                await scene.AwaitWrites(EntriesMissed);
                var second = await scene.Leader();
                for (var attempt = 1; second == first; attempt++)
                {
                    Assert.True(attempt < LeaderAttemptsMax, $"{first.Name} has a full disk, and still leads.");
                    await scene.AwaitWrites();
                    second = await scene.Leader();
                }

                Fill(BallastOf(second));
                await scene.HoldOverElection();
                Assert.All(cluster.Members, static member => Assert.True(member.IsRunning, member.Output));

                File.Delete(BallastOf(first));
                await scene.AwaitWrites(EntriesMissed);
                Fill(BallastOf(cluster.Members.Single(member => member != first && member != second)));
                File.Delete(BallastOf(second));
                await scene.AwaitWrites();
                await Task.WhenAll(cluster.Members.Select(static member => member.Kill()));
                foreach (var member in cluster.Members)
                {
                    File.Delete(BallastOf(member));
                }
            }));
        }
        finally
        {
            foreach (var disk in disks)
            {
                await disk.DisposeAsync();
            }
        }
    }

    /// <summary>
    /// Fills a disk. By default, it leaves less than the reserve below which a member stores nothing new, but enough for a write of the
    /// state that has begun. The member would exit if that failed.
    /// </summary>
    private static void Fill(string path, long leftBytes = 2 << 20)
    {
        var disk = new DriveInfo(Path.GetDirectoryName(path)!);
        using var file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 1);
        try
        {
            for (var zeros = new byte[4096]; disk.AvailableFreeSpace > leftBytes;)
            {
                file.Write(zeros);
            }
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    /// <summary>
    /// Disconnects a follower while clients write, and repeats that until a follower needs a snapshot. The leader removes entries from its
    /// log only after a flush of its state. On a slow machine, the flush can take longer than the writes, and the follower gets all
    /// entries.
    /// </summary>
    private static async Task PlayUntilSnapshot(string name, Func<FaultScene, TestMember, Task> cutOff)
    {
        await using var cluster = await FaultyCluster.Start(SmallLog);
        ClusterStory story = new(cluster);
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            TestMember? lagging = null;
            Fault fault = new(name, async scene =>
            {
                lagging = (await scene.Followers())[0];
                await cutOff(scene, lagging);
                await scene.AwaitWrites(EntriesMissed * attempt);

                // A relay would deliver the entries that it has held back, and they can reach beyond the snapshot.
                foreach (var other in cluster.Members.Where(other => other != lagging))
                {
                    cluster.ResetConnections(lagging.Number, other.Number);
                }
            });
            await Play(story, fault, number: attempt);

            if (lagging!.Output.Contains("goes on from a snapshot of the leader", StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"No follower needed a snapshot:\n{cluster.DescribeOutput()}");
    }

    private static Task Play(FaultyCluster cluster, Fault fault) => Play(new ClusterStory(cluster), fault, number: 1);

    private static async Task Play(ClusterStory story, Fault fault, int number)
    {
        using Round round = new(story, new Random(Seed), PartitionChange.None);
        TestContext.Current.TestOutputHelper!.WriteLine($"{await round.Play(fault, number)}");
    }
}
