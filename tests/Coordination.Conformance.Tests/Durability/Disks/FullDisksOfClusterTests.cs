using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Durability.Kills;
using Coordination.Conformance.Tests.Targets;
using Google.Protobuf;

namespace Coordination.Conformance.Tests.Durability.Disks;

/// <summary>
/// Members of a cluster whose disks are full must go on with reads. Writes must succeed if a majority can store them, and otherwise be
/// refused until there is space. etcd's members end instead, and have to be started again. Neither may lose acknowledged data.
/// </summary>
public sealed class FullDisksOfClusterTests : IAsyncDisposable
{
    private const int DiskMegabytes = 64;

    /// <summary>etcd reserves twice 64 MB for its log.</summary>
    private const int DiskMegabytesOfEtcd = 230;

    private const int ValueBytes = 100_000;

    /// <summary>The number of writes after which each member has a new segment of the log, and has removed the first entries.</summary>
    private const int WritesPastSegment = 150;

    private readonly List<MountedDisk> _disks = [];
    private readonly Dictionary<string, ByteString> _acknowledged = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var disk in _disks)
        {
            await disk.DisposeAsync();
        }
    }

    [Theory, OnEveryCluster]
    [Trait("Tier", "Long")]
    public async Task A_cluster_goes_on_while_the_disk_of_its_leader_is_full(IConformanceTarget target)
    {
        await using var cluster = await Start(target);
        var (full, other) = (cluster.Nodes[0], cluster.Nodes[1]);
        Fill(_disks[0]);

        for (var write = 0; write < WritesPastSegment; write++)
        {
            await Eventually.Holds(() => IsAccepted(other, $"k{write}"));
        }

        await AssertHasAll(other);
        if (target.Capabilities.GuardsItsFiles)
        {
            Assert.True(full.IsRunning, full.Output);

            // During an election, members also report that they have no leader.
            await Eventually.Holds(async () => (await full.Calls.Status()).Errors is [LoadWriter.DiskFull]);
            await Eventually.Holds(async () => (await other.Calls.Status()).Errors is []);
            await AssertHasAll(full);
            await Eventually.Holds(() => IsAccepted(full, "through the full member"));
            Free(_disks[0]);
        }
        else
        {
            await Eventually.Holds(() => !full.IsRunning);
            Free(_disks[0]);
            await full.Kill();
            Assert.True(await cluster.RestartKilled(), full.Output);
        }

        await Eventually.Holds(async () => await CountLocally(full) == _acknowledged.Count);

        // The line of the log can arrive after the keys.
        await Eventually.Holds(
            () => target.Capabilities.GuardsItsFiles
                == full.Output.Contains("goes on from a snapshot of the leader", StringComparison.Ordinal));
        await AssertHasAll(full);
    }

    [Theory, OnEveryCluster]
    public async Task A_cluster_refuses_writes_while_the_disks_of_a_majority_are_full(IConformanceTarget target)
    {
        await using var cluster = await Start(target);
        await Eventually.Holds(() => IsAccepted(cluster.Nodes[2], "before"));
        Fill(_disks[0]);
        Fill(_disks[1]);

        if (target.Capabilities.GuardsItsFiles)
        {
            // The member with space becomes the leader. It can serve reads only after a majority has stored its first entry.
            await Eventually.Holds(
                async () => await cluster.Nodes[2].Calls.Status() is var status && status.Leader == status.Header.MemberId);
            foreach (var node in cluster.Nodes)
            {
                await Eventually.Holds(async () => await FindRefusal(node, "refused") == LoadWriter.DiskFull);
                await AssertHasAll(node);
            }

            Free(_disks[0]);
            Free(_disks[1]);
        }
        else
        {
            for (var write = 0; cluster.Nodes.Count(static node => node.IsRunning) > 1; write++)
            {
                await IsAccepted(cluster.Nodes[2], $"k{write}");
            }

            Free(_disks[0]);
            Free(_disks[1]);
            await cluster.KillAndRestart();
        }

        foreach (var node in cluster.Nodes)
        {
            await Eventually.Holds(() => IsAccepted(node, $"after, through {node.Name}"));
            await AssertHasAll(node);
        }
    }

    /// <summary>Starts a cluster. The coordinator's log is short, so that a member needs a snapshot when it has space again.</summary>
    private async Task<Server> Start(IConformanceTarget target)
    {
        var isCoordinator = target.Capabilities.GuardsItsFiles;
        for (var member = 0; member < target.ClusterSize; member++)
        {
            _disks.Add(await MountedDisk.Small(isCoordinator ? DiskMegabytes : DiskMegabytesOfEtcd));
        }

        return await Server.Start(
            target,
            isCoordinator ? new ServerSettings { SnapshotCount = 100, SnapshotCatchUpEntries = 20 } : null,
            [.. _disks.Select(static disk => disk.Folder)]);
    }

    private static string BallastOf(MountedDisk disk) => Path.Combine(disk.Folder.FullName, "others");

    private static void Fill(MountedDisk disk)
    {
        using var file = File.Create(BallastOf(disk), bufferSize: 1);
        Assert.Throws<IOException>(() => file.Write(new byte[(DiskMegabytesOfEtcd + 1) << 20]));
    }

    private static void Free(MountedDisk disk) => File.Delete(BallastOf(disk));

    /// <summary>Returns the number of keys that a member has, without asking others; null while it is catching up.</summary>
    private static async Task<long?> CountLocally(ServerNode node)
    {
        try
        {
            var all = new RangeRequest { Key = Bytes.Of("\0"), RangeEnd = Bytes.Of("\0"), CountOnly = true, Serializable = true };
            return (await node.Calls.Range(all)).Count;
        }
        catch (RpcException behind) when (behind.StatusCode == StatusCode.Unavailable)
        {
            // The read waits for the revision that clients of this member have seen, and a snapshot can take longer than a request.
            return null;
        }
    }

    private async Task<bool> IsAccepted(ServerNode node, string key) => await FindRefusal(node, key) is null;

    /// <summary>Writes a key. Returns the text of the error; null if the write was acknowledged.</summary>
    private async Task<string?> FindRefusal(ServerNode node, string key)
    {
        var value = new byte[ValueBytes];
        new Random(key.Length).NextBytes(value);
        var request = new PutRequest { Key = Bytes.Of(key), Value = ByteString.CopyFrom(value) };
        try
        {
            await node.Calls.Put(request);
            _acknowledged[key] = request.Value;
            return null;
        }
        catch (RpcException error)
        {
            return error.Status.Detail;
        }
    }

    /// <summary>Asserts that a linearizable read through a member returns every acknowledged key with its value.</summary>
    private async Task AssertHasAll(ServerNode node)
    {
        foreach (var (key, value) in _acknowledged)
        {
            var response = await node.Calls.Range(new RangeRequest { Key = Bytes.Of(key) });
            Assert.True(response.Kvs is [var only] && only.Value == value, $"{node.Name} lacks {key}.");
        }
    }
}
