using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Durability.Kills;
using Coordination.Conformance.Tests.Targets;
using Google.Protobuf;

namespace Coordination.Conformance.Tests.Durability.Disks;

/// <summary>While its disk is full, a server must go on with reads, explain why it refuses writes, and lose no acknowledged data.</summary>
[Needs(nameof(Capabilities.GuardsItsFiles))]
public sealed class FullDiskTests
{
    private static readonly TimeSpan FillMax = TimeSpan.FromMinutes(2);
    private static readonly Dictionary<long, IReadOnlyList<Event>> NotWatched = [];

    /// <param name="target">The server.</param>
    /// <param name="snapshotCount">
    /// With a low value, the state is written often, and the state store fills the disk. With a high one, the log fills it with new
    /// segments.
    /// </param>
    [Theory, OnEveryLoneServer(20), OnEveryLoneServer(1_000_000)]
    public async Task A_full_disk_can_be_read_and_loses_nothing_that_was_acknowledged(IConformanceTarget target, int snapshotCount)
    {
        await using var disk = await MountedDisk.Small(megabytes: 40);
        var settings = new ServerSettings { SnapshotCount = snapshotCount, SnapshotCatchUpEntries = 20 };
        var judge = new Judge();
        var later = new Ledger();
        await using (var server = await RunningServer.Start(target, disk.Folder, settings))
        {
            judge.Compare(await StoreReading.Of(server.Calls), [], NotWatched);
            var attempts = await Fill(server);
            judge.Compare(await StoreReading.Of(server.Calls), attempts, NotWatched);
            Assert.True(judge.Revision > 10, "Hardly anything was written before the disk was full.");

            // A snapshot needs the state on the disk.
            await using (var file = File.Create(Path.Combine(disk.Folder.FullName, "others"), bufferSize: 1))
            {
                Assert.Throws<IOException>(() => file.Write(new byte[41 << 20]));
            }

            var refusal = await Assert.ThrowsAsync<RpcException>(() => server.Calls.Snapshot());
            Assert.Equal(LoadWriter.DiskFull, refusal.Status.Detail);
            Assert.Equal(judge.Revision, (await StoreReading.Of(server.Calls)).Revision);

            // Writes are accepted again without a restart.
            await disk.Resize(megabytes: 500);
            await Eventually.Holds(() => IsAccepted(server, later));
        }

        await using var again = await RunningServer.Start(target, disk.Folder, settings);
        judge.Compare(await StoreReading.Of(again.Calls), later.Attempts, NotWatched);
    }

    [Theory, OnEveryLoneServer]
    public async Task A_full_disk_refuses_a_new_node(IConformanceTarget target)
    {
        await using var disk = await MountedDisk.Small(megabytes: 16);
        var others = Path.Combine(disk.Folder.FullName, "others");
        await using (var file = File.Create(others, bufferSize: 1))
        {
            Assert.Throws<IOException>(() => file.Write(new byte[17 << 20]));
        }

        await using (var server = await RunningServer.Launch(target, disk.Folder, ServerSettings.Default))
        {
            AssertSaysSo(Refusals.Sentence(await Refusals.RefusesToStart(server)), disk);
        }

        File.Delete(others);
        await using var again = await RunningServer.Start(target, disk.Folder, ServerSettings.Default);
        Assert.Equal(1, (await StoreReading.Of(again.Calls)).Revision);
    }

    [Theory, OnEveryLoneServer]
    public async Task A_server_without_the_space_to_defragment_says_so_and_goes_on(IConformanceTarget target)
    {
        await using var disk = await MountedDisk.Small(megabytes: 62);
        await using var server = await RunningServer.Start(target, disk.Folder, new ServerSettings { SnapshotCount = 10 });
        for (var key = 0; key < 32; key++)
        {
            var value = new byte[1_000_000];
            new Random(key).NextBytes(value);
            await server.Calls.Put(new PutRequest { Key = Bytes.Of($"k{key}"), Value = ByteString.CopyFrom(value) });
        }

        // The disk has no space for a second copy, but for steps. Then it has none for a single table.
        await server.Calls.Defragment();
        var others = Path.Combine(disk.Folder.FullName, "others");
        await File.WriteAllBytesAsync(
            others, new byte[new DriveInfo(disk.Folder.FullName).AvailableFreeSpace - (1 << 20)], TestContext.Current.CancellationToken);
        var refusal = await Assert.ThrowsAsync<RpcException>(server.Calls.Defragment);
        Assert.Contains("no space", refusal.Status.Detail, StringComparison.OrdinalIgnoreCase);
        File.Delete(others);
        var ledger = new Ledger();
        await Eventually.Holds(() => IsAccepted(server, ledger));

        // More than enough writes to store the state several times.
        for (var key = 0; key < 50; key++)
        {
            await server.Calls.Put(new PutRequest { Key = Bytes.Of($"k{key}"), Value = Bytes.Of("small") });
        }

        Assert.Equal(50, (await server.Calls.Range(new RangeRequest { Key = Bytes.Of("k"), RangeEnd = Bytes.Of("l") })).Count);
    }

    /// <summary>Writes until the server refuses it. Returns all requests with their results.</summary>
    private static async Task<IReadOnlyList<Attempt>> Fill(RunningServer server)
    {
        var ledger = new Ledger { MayEnd = true };
        var plan = RoundPlan.OfLargeValues;
        var writers = Enumerable.Range(0, plan.Writers).Select(number =>
            new LoadWriter(server.Calls, ledger, plan, number, new Random(number), leases: []).Run());
        await Task.WhenAll(writers).WaitAsync(FillMax);
        return ledger.Attempts;
    }

    private static async Task<bool> IsAccepted(RunningServer server, Ledger ledger)
    {
        var request = new PutRequest { Key = Bytes.Of("later"), Value = Bytes.Of("accepted") };
        var attempt = ledger.Begin("later", request);
        try
        {
            ledger.Acknowledge(attempt, await server.Calls.Put(request));
            return true;
        }
        catch (RpcException refusal) when (refusal.Status.Detail == LoadWriter.DiskFull)
        {
            attempt.IsRefused = true;
            return false;
        }
    }

    /// <summary>Asserts that the message names the folder and the cause.</summary>
    private static void AssertSaysSo(string sentence, MountedDisk disk)
    {
        Assert.Contains("no space", sentence, StringComparison.OrdinalIgnoreCase);
        Assert.Contains(disk.Folder.FullName, sentence, StringComparison.Ordinal);
    }
}
