using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Directories;
using Coordination.Replication.Repairs;
using Coordination.Simulation.Faults;
using Coordination.StateMachine.Commands;
using Google.Protobuf;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Restoring;

/// <summary>
/// Tests the repair of clusters with an entry that cannot be applied: a transaction with bytes after its end, as an earlier release could
/// write it.
/// </summary>
public sealed class DamagedEntriesTests
{
    private static readonly byte[] WrongEnd = [1, 2, 3];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 1)]
    [InlineData(3, 0)]
    [Trait("Tier", "System")]
    public async Task Cluster_that_stops_at_an_entry_continues_when_all_members_skip_it(int members, uint partition)
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members);
        string[] names = [.. cluster.Names];
        if (partition > 0)
        {
            await new PartitionClient(cluster.Channel("n1")).CreateAsync("app/");
        }

        await PutAsync(cluster, "n1", "app/before");
        var entry = await DamageAsync(cluster, partition);

        await StartInVainAsync(cluster, entry);
        foreach (var name in names)
        {
            var described = DamagedEntries.Describe(cluster.GetDataDirectory(name));
            Assert.Contains($"--data-dir={cluster.GetDataDirectory(name)} --skip={entry}", described, StringComparison.Ordinal);
            Assert.Contains("lost | nothing", described, StringComparison.Ordinal);
        }

        Assert.Contains("will be skipped", DamagedEntries.Skip(cluster.GetDataDirectory("n1"), entry), StringComparison.Ordinal);
        Assert.Contains("already skipped", DamagedEntries.Skip(cluster.GetDataDirectory("n1"), entry), StringComparison.Ordinal);
        var kept = Directory.GetFiles(Path.Combine(cluster.GetDataDirectory("n1"), "skipped-entries"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(Assert.Single(kept)).UnixFileMode);
        using var log = new WaitingLog();
        cluster.Loggers = log;
        var first = cluster.StartAsync("n1");
        if (members > 1)
        {
            // The first member does not continue alone.
            await log.Waits.WaitAsync(Token);
            Assert.False(first.IsCompleted);
            foreach (var name in names[1..])
            {
                DamagedEntries.Skip(cluster.GetDataDirectory(name), entry);
            }
        }

        await Task.WhenAll([first, .. names[1..].Select(cluster.StartAsync)]);
        await PutAsync(cluster, names[^1], "later");
        await CheckEqualAsync(cluster, "app/before", "app/after", "later");

        // Neither a restart nor a new member fails because of the entry.
        foreach (var name in names)
        {
            await cluster.StopAsync(name);
        }

        await Task.WhenAll(names.Select(cluster.StartAsync));
        if (partition == 0)
        {
            await cluster.JoinAsync("n9", "n1");
        }

        await CheckEqualAsync(cluster, "app/before", "app/after", "later");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Last_member_skips_the_entry_without_the_lost_ones()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await PutAsync(cluster, "n1", "before");
        var entry = await DamageAsync(cluster, partition: 0);
        DamagedEntries.Skip(cluster.GetDataDirectory("n1"), entry);

        await cluster.StartAloneAsync("n1");
        await PutAsync(cluster, "n1", "later");
        await CheckEqualAsync(cluster, "before", "app/after", "later");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Member_whose_log_alone_is_damaged_cannot_skip_the_entry_and_is_replaced()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var data = cluster.GetDataDirectory("n3");
        (var clusterId, var memberId) = (cluster["n3"].Foundation.Store.ClusterId, cluster["n3"].MemberId);
        await cluster.StopAsync("n3");
        var state = Path.Combine(data, "state");
        Copy(state, state + ".old");
        await cluster.StartAsync("n3");
        await PutAsync(cluster, "n3", "kept");
        var index = cluster["n3"].Foundation.Store.Default.GetStatus().AppliedIndex;
        await cluster.StopAsync("n3");

        // The state was not flushed after the put, and the put is damaged in the log.
        Directory.Delete(state, recursive: true);
        Directory.Move(state + ".old", state);
        DamagedCommands.Replace(data, clusterId, memberId, index, static command => (byte[])[.. command.Span, .. WrongEnd]);
        var error = await FailToStartAsync(cluster, "n3");
        Assert.Contains("Bytes follow after the end of the Put command", error, StringComparison.Ordinal);
        Assert.Contains("remove it from the cluster, and add it again", error, StringComparison.Ordinal);

        var entry = Assert.Single(FindEntries(error));
        Assert.Contains("will be skipped", DamagedEntries.Skip(data, entry), StringComparison.Ordinal);
        error = await FailToStartAsync(cluster, "n3");
        Assert.Matches($"skips the damaged entry {entry}, but member 'n[12]' has applied it", error);

        await cluster.StopAsync("n2");
        Assert.Contains("is intact", Refuse(cluster.GetDataDirectory("n2"), entry), StringComparison.Ordinal);
        await cluster.StartAsync("n2");
        await new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1")).MemberRemoveAsync(
            new MemberRemoveRequest { ID = memberId }, cancellationToken: Token);
        cluster.LoseData("n3");
        await cluster.JoinAsync("n3", "n1");
        await CheckEqualAsync(cluster, "kept");
    }

    [Fact]
    public async Task Intact_member_has_no_damaged_entries_and_unknown_text_is_refused()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        var data = cluster.GetDataDirectory("n1");
        Assert.Contains("running node", Refuse(data, "0-1-1"), StringComparison.Ordinal);
        await cluster.StopAsync("n1");

        Assert.Contains("can be read", DamagedEntries.Describe(data), StringComparison.Ordinal);
        Assert.Contains("is not an entry", Refuse(data, "0-1"), StringComparison.Ordinal);
        Assert.Contains("no replica of partition 7", DamagedEntries.Skip(data, "7-1-1"), StringComparison.Ordinal);
    }

    /// <summary>Commits a damaged transaction and an intact put after it, and waits until all members have stopped.</summary>
    private static async Task<string> DamageAsync(EmbeddedCluster cluster, uint partition)
    {
        await Task.WhenAll(cluster.Names.Select(name => cluster.ReplicaAsync(name, partition)));
        var leader = cluster.Nodes.Single(node => node.Foundation.Store.Find(partition)!.IsLeader);
        var txn = new TxnCommand(new TxnOperation([], [new PutOperation("lost"u8.ToArray(), "nothing"u8.ToArray())], []));
        var put = new PutCommand(new PutOperation("app/after"u8.ToArray(), "1"u8.ToArray()));
        var index = await DamagedCommands.AppendAsync(
            leader.Foundation.Store, partition, DamagedCommands.Encode(txn, WrongEnd), DamagedCommands.Encode(put));
        foreach (var name in cluster.Names.ToArray())
        {
            var failure = Assert.IsType<UnreadableEntryException>(await cluster[name].Failed.WaitAsync(Token));
            Assert.Equal(index, failure.Entry.Index);
            var command = $"'coordctl damaged-entries --data-dir={cluster.GetDataDirectory(name)}'";
            Assert.Contains(command, failure.Message, StringComparison.Ordinal);
        }

        var entry = ((UnreadableEntryException)await leader.Failed).Entry.ToString();
        foreach (var name in cluster.Names.ToArray())
        {
            await cluster.StopAsync(name);
        }

        return entry;
    }

    /// <summary>
    /// Starts all members. Those that find out that the entry is committed stop again. The others wait for a majority, and are cancelled.
    /// </summary>
    private static async Task StartInVainAsync(EmbeddedCluster cluster, string entry)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        cluster.StartCancellation = stop.Token;
        Task[] starts = [.. cluster.Names.Select(cluster.StartAsync)];
        var error = (await Assert.ThrowsAsync<NodeStartException>(() => Task.WhenAny(starts).Unwrap())).Message;
        Assert.Contains($"Entry {entry} cannot be applied", error, StringComparison.Ordinal);
        Assert.Contains("Bytes follow after the end of the Txn command", error, StringComparison.Ordinal);
        await stop.CancelAsync();
        await Task.WhenAll(starts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.All(starts, static start => Assert.False(start.IsCompletedSuccessfully));
        cluster.StartCancellation = Token;
    }

    private static async Task<string> FailToStartAsync(EmbeddedCluster cluster, string name) =>
        (await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync(name))).Message;

    private static string Refuse(string directory, string entry) =>
        Assert.Throws<DataDirectoryException>(() => DamagedEntries.Skip(directory, entry)).Message;

    private static IEnumerable<string> FindEntries(string text) =>
        text.Split(' ').Where(static word => EntryPosition.TryParse(word, out _));

    private static async Task PutAsync(EmbeddedCluster cluster, string asked, string key) =>
        await new KV.KVClient(cluster.Channel(asked)).PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8(key) }, deadline: DateTime.UtcNow.AddSeconds(20), cancellationToken: Token);

    /// <summary>Checks the keys, and that all members have the same history.</summary>
    private static async Task CheckEqualAsync(EmbeddedCluster cluster, params string[] keys)
    {
        var all = new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };
        var hashes = new HashSet<(uint, long)>();
        foreach (var node in cluster.Nodes)
        {
            using var channel = GrpcChannel.ForAddress(node.ClientUrl);
            var found = await new KV.KVClient(channel).RangeAsync(all, cancellationToken: Token);
            Assert.Equal(keys.Order(), found.Kvs.Select(static pair => pair.Key.ToStringUtf8()).Order());
            var hash = await new Maintenance.MaintenanceClient(channel).HashKVAsync(
                new HashKVRequest(), cancellationToken: Token);
            hashes.Add((hash.Hash, hash.Header.Revision));
        }

        Assert.Single(hashes);
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var folder in Directory.EnumerateDirectories(from))
        {
            Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
        }

        foreach (var file in Directory.EnumerateFiles(from))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }

    /// <summary>Notices when a member waits for others to skip the same entries.</summary>
    private sealed class WaitingLog : ILoggerFactory, ILogger
    {
        private const int WaitingEvent = 5015;
        private readonly TaskCompletionSource _waits = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Waits => _waits.Task;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Id == WaitingEvent)
            {
                _waits.TrySetResult();
            }
        }

        public void Dispose()
        {
        }
    }
}
