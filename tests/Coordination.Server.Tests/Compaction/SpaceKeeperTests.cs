using System.Security.Cryptography;
using System.Text;
using Coordination.Api.Watching;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Capacity;
using Coordination.Replication.Hosting;
using Coordination.Server.Compaction;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Compaction;

/// <summary>Tests that history alone does not make a member refuse writes.</summary>
[Trait("Tier", "System")]
public sealed class SpaceKeeperTests : IAsyncLifetime
{
    private const int Quota = 4 << 20;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("space-keeper-");
    private readonly FakeTimeProvider _time = new();
    private readonly CapturedLogs _logs = new();
    private PartitionHost? _host;
    private int _locks;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private PartitionHost Host => _host ?? throw new InvalidOperationException("The host is not open.");

    public async ValueTask InitializeAsync()
    {
        var options = new PartitionHostOptions
        {
            DataDirectory = _folder.FullName,
            ClusterId = 11,
            MemberId = 12,
            SyncWrites = false,
            StateMemoryBytesMax = 1 << 20,
        };
        _host = await PartitionHost.OpenAsync(options, new WatchEventEncoder(), NullLoggerFactory.Instance, TimeProvider.System);
        await _host.Default.Started.WaitAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _logs.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("memory", 100, 0)]
    [InlineData("quota", 1, 128 << 10)]
    public async Task Released_locks_never_reach_the_limit_and_only_the_oldest_are_compacted(string resource, int locks, int valueBytes)
    {
        var space = Keep(NodeOptions.Default);
        for (var minute = 0; minute < 100; minute++)
        {
            await LockAndReleaseAsync(locks, valueBytes);
            Assert.InRange(Math.Max(MeasureMemory(), (double)Host.Default.SizeBytes / Quota), 0, 0.85);
            await PassAMinuteAsync(space);

            // Each minute has two revisions, and about 25 minutes fit.
            Assert.InRange(Host.Default.View.CompactRevision, -1, Math.Max(-1, Host.Default.View.Revision - 20));
        }

        Assert.InRange(_logs.Warnings.Count, 4, 10);
        Assert.All(_logs.Warnings, warning => Assert.Contains($"because the {resource} of this member", warning, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_last_minutes_are_kept_even_when_they_fill_the_memory_and_the_alarm_ends_after_them()
    {
        var space = Keep(NodeOptions.Default);
        await PassAMinuteAsync(space);
        await LockAndReleaseAsync(3_900, 0);
        await Eventually.Holds(() => Host.Default.GetStatus().Alarms.Count > 0);

        for (var minute = 0; minute < 5; minute++)
        {
            await PassAMinuteAsync(space);
            Assert.Equal(-1, Host.Default.View.CompactRevision);
        }

        await PassAMinuteAsync(space);
        await PassAMinuteAsync(space);

        Assert.Empty(Host.Default.GetStatus().Alarms);
        await LockAndReleaseAsync(1, 0);
    }

    [Fact]
    public async Task A_member_closes_its_full_reserve_and_opens_it_before_the_alarm_ends()
    {
        var space = Keep(NodeOptions.Default with { AutoCompaction = new(null, null) { KeptWhenFull = null } });
        await LockAndReleaseAsync(5_000, 0);
        await Eventually.Holds(() => ReserveMarks.IsClosed(Host.Default));

        await Host.Default.ProposeAsync(new CompactCommand(Host.Default.View.Revision));
        await Eventually.Holds(async () =>
        {
            await PassAMinuteAsync(space);
            return !ReserveMarks.IsClosed(Host.Default);
        });

        Assert.Single(Host.Default.GetStatus().Alarms);
    }

    [Fact]
    public async Task A_replica_compacts_for_the_shared_memory_only_when_it_is_chosen()
    {
        var space = Keep(NodeOptions.Default);
        await LockAndReleaseAsync(3_300, 0);
        for (var minute = 0; minute < 10; minute++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.False(await space.KeepAsync(ReadLedger, Token, isChosen: false));
        }

        Assert.Equal(-1, Host.Default.View.CompactRevision);
        Assert.True(await PassAMinuteAsync(space));
        Assert.NotEqual(-1, Host.Default.View.CompactRevision);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(24)]
    public async Task A_retention_that_was_set_is_kept_even_when_the_memory_is_short(int? hours)
    {
        var retention = hours is null
            ? new AutoCompactionOptions(null, null) { KeptWhenFull = null }
            : new AutoCompactionOptions(TimeSpan.FromHours(hours.Value), null);
        var space = Keep(NodeOptions.Default with { AutoCompaction = retention });
        await LockAndReleaseAsync(3_300, 0);

        for (var minute = 0; minute < 10; minute++)
        {
            Assert.True(await PassAMinuteAsync(space));
        }

        Assert.Equal(-1, Host.Default.View.CompactRevision);
    }

    [Theory]
    [InlineData("committed late")]
    [InlineData("with a retention")]
    [InlineData("before a restart")]
    [InlineData("of a former member")]
    public async Task An_alarm_ends_although_no_round_has_seen_its_shortage(string origin)
    {
        var retention = new AutoCompactionOptions(origin == "with a retention" ? TimeSpan.FromHours(1) : null, null);
        var space = Keep(NodeOptions.Default with { AutoCompaction = retention });
        var alarm = new AlarmCommand(AlarmAction.Activate, origin == "of a former member" ? 99 : Host.MemberId, AlarmKind.NoSpace);
        var raisedAt = origin is "before a restart" or "of a former member" ? 0 : 8;
        for (var minute = 0; minute < 10; minute++)
        {
            if (minute == raisedAt)
            {
                var isOwn = origin is "committed late" or "with a retention";
                await (isOwn ? Host.RaiseStateMemoryAlarmAsync(Host.Default) : Host.Default.ProposeAsync(alarm));
                Assert.Single(Host.Default.GetStatus().Alarms);
            }

            await PassAMinuteAsync(space);
        }

        Assert.Empty(Host.Default.GetStatus().Alarms);
    }

    [Theory]
    [InlineData(false, 15)]
    [InlineData(true, 1)]
    public async Task A_member_that_runs_only_briefly_disarms_its_earlier_alarm(bool isCompacted, int seconds)
    {
        await (isCompacted ? Host.Default.ProposeAsync(new CompactCommand(Host.Default.View.Revision)) : Task.CompletedTask);
        await Host.Default.ProposeAsync(new AlarmCommand(AlarmAction.Activate, Host.MemberId, AlarmKind.NoSpace));
        var space = Keep(NodeOptions.Default);
        await space.KeepAsync(ReadLedger, Token);
        Assert.Single(Host.Default.GetStatus().Alarms);

        _time.Advance(TimeSpan.FromSeconds(seconds));
        await space.KeepAsync(ReadLedger, Token);

        Assert.Empty(Host.Default.GetStatus().Alarms);
    }

    [Fact]
    public async Task The_alarm_of_a_member_that_is_down_ends_when_the_others_have_space()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var down = cluster["n3"].Foundation.Store.MemberId;
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        var leader = cluster.Nodes.Select(static node => node.Foundation.Store.Default).Single(static replica => replica.IsLeader);
        await leader.ProposeAsync(new AlarmCommand(AlarmAction.Activate, down, AlarmKind.NoSpace));
        Assert.False(await TryPutAsync(cluster.Channel("n1"), "key"));

        // The cluster's own keepers would wait a real minute.
        var keepers = cluster.Nodes.Select(node => new PartitionSpace(node.Foundation.Store.Default, NodeOptions.Default, _time, _logs))
            .ToList();
        await Eventually.Holds(async () =>
        {
            await Task.WhenAll(keepers.Select(PassAMinuteAsync));
            return await TryPutAsync(cluster.Channel("n1"), "key");
        });
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_alarm_of_a_member_that_keeps_crashing_ends_when_the_others_have_space()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var crashing = cluster["n3"].Foundation.Store.MemberId;
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        var leader = cluster.Nodes.Select(static node => node.Foundation.Store.Default).Single(static replica => replica.IsLeader);
        await leader.ProposeAsync(new AlarmCommand(AlarmAction.Activate, crashing, AlarmKind.NoSpace));
        var space = new PartitionSpace(leader, NodeOptions.Default, _time, _logs);

        for (var round = 0; round < 7; round++)
        {
            var isUp = round % 2 == 1;
            await (isUp ? cluster.StartAsync("n3") : round > 0 ? cluster.StopAsync("n3") : Task.CompletedTask);
            await Eventually.Holds(() => leader.GetMembers().Progress.Any(one => (one.Member, one.IsRecentlyActive) == (crashing, isUp)));
            await space.KeepAsync(static () => new(), Token);
            _time.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Empty(leader.GetStatus().Alarms);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Restarts_between_two_rounds_count_also_before_a_member_leads()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var crashing = cluster["n3"].Foundation.Store.MemberId;
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync();
        var healthy = cluster.Nodes.Select(static node => node.Foundation.Store.Default).ToList();
        await healthy[0].ProposeAsync(new AlarmCommand(AlarmAction.Activate, crashing, AlarmKind.NoSpace));
        var observer = cluster.Nodes.First(static node => !node.Foundation.Store.Default.IsLeader).Foundation;
        var (follower, network) = (observer.Store.Default, observer.Replicas.Network);
        await Eventually.Holds(() => follower.GetStatus().Alarms.Count > 0);
        var space = new PartitionSpace(follower, NodeOptions.Default, _time, _logs);

        for (var round = 0; round < 4; round++)
        {
            await space.KeepAsync(static () => new(), Token);
            _time.Advance(TimeSpan.FromSeconds(20));
            await (round > 0 ? cluster.StopAsync("n3") : Task.CompletedTask);
            await cluster.StartAsync("n3");
            await Eventually.Holds(() => network.IsConnected(new(crashing)));
        }

        await Eventually.Holds(async () =>
        {
            await (healthy.Find(static one => one.IsLeader)?.TransferLeadershipAsync(follower.Id) ?? Task.CompletedTask);
            return follower.IsLeader;
        });
        await space.KeepAsync(static () => new(), Token);

        Assert.Empty(follower.GetStatus().Alarms);
    }

    [Theory]
    [InlineData("key", true)]
    [InlineData("b/key", true)]
    [InlineData("key", false)]
    [Trait("Tier", "Long")]
    public async Task A_compaction_frees_a_disk_that_is_smaller_than_the_quota(string key, bool isAutomatic)
    {
        await using var disk = await MountedDisk.Small(megabytes: 40);
        var retention = new AutoCompactionOptions(null, null) { KeptWhenFull = isAutomatic ? TimeSpan.FromSeconds(1) : null };
        await using var node = await SingleNode.StartAsync(
            options => options with { DataDirectory = Path.Combine(disk.Folder.FullName, "data"), AutoCompaction = retention });
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        await node.Client.CreateAsync("b/");

        // Twice the disk. The other partition is idle, and must not keep the shared log.
        for (var put = 0; put < 640; put++)
        {
            if (!await TryPutAsync(channel, key))
            {
                var home = node.Node.Foundation.Store.Default;
                await (isAutomatic ? Task.CompletedTask : home.ProposeAsync(new CompactCommand(home.View.Revision)));
                await Eventually.Holds(() => TryPutAsync(channel, key));
            }
        }
    }

    [Fact]
    public async Task A_node_makes_space_in_every_partition_without_an_operator()
    {
        var retention = new AutoCompactionOptions(null, null) { KeptWhenFull = TimeSpan.FromMilliseconds(200) };
        await using var node = await SingleNode.StartAsync(options => options with { QuotaBytes = Quota, AutoCompaction = retention });
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        await node.Client.CreateAsync("b/");

        // Three times the quota. A writer this fast can be refused until its changes are old enough.
        for (var put = 0; put < 96; put++)
        {
            await Eventually.Holds(() => TryPutAsync(channel, "b/key"));
        }
    }

    [Fact]
    public async Task Space_that_a_compaction_has_freed_counts_without_a_defragmentation()
    {
        await using var node = await SingleNode.StartAsync(static options => options with { QuotaBytes = Quota });
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        for (var put = 1; put <= 96; put++)
        {
            Assert.True(await TryPutAsync(channel, "key"));
            if (put % 16 == 0)
            {
                var request = new CompactionRequest { Revision = node.Node.Foundation.Store.Default.View.Revision };
                await new KV.KVClient(channel).CompactAsync(request, cancellationToken: Token);
            }
        }
    }

    private static async Task<bool> TryPutAsync(GrpcChannel channel, string key)
    {
        var value = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(128 << 10));
        try
        {
            var request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = value };
            await new KV.KVClient(channel).PutAsync(request, cancellationToken: Token);
            return true;
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.ResourceExhausted)
        {
            return false;
        }
    }

    private PartitionSpace Keep(NodeOptions options) => new(Host.Default, options with { QuotaBytes = Quota }, _time, _logs);

    private SpaceLedger ReadLedger() => Host.Ledger with { MemoryBytes = Host.StateMemoryBytes };

    private double MeasureMemory() => (double)Host.StateMemoryBytes / Host.StateMemoryBytesMax;

    private Task<bool> PassAMinuteAsync(PartitionSpace space)
    {
        _time.Advance(TimeSpan.FromMinutes(1));
        return space.KeepAsync(ReadLedger, Token);
    }

    private async Task LockAndReleaseAsync(int count, int valueBytes)
    {
        var puts = Enumerable.Range(0, count).Select(
            _ => new PutOperation(Encoding.ASCII.GetBytes($"lock/{_locks++}"), RandomNumberGenerator.GetBytes(valueBytes)));
        var locked = await Host.Default.ProposeAsync(new TxnCommand(new TxnOperation([], [.. puts], [])));
        Assert.Equal(ApplyError.None, locked.Result.Error);
        await Host.Default.ProposeAsync(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfPrefix("lock/"u8))));
    }
}
