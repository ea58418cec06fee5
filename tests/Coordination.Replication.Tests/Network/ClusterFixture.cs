using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Network;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Replication.Tests.Hosting;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Replication.Tests.Network;

/// <summary>The hosts of a cluster in one process. Messages go from queue to queue, and members can be isolated.</summary>
internal sealed class ClusterFixture : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("coordination-cluster-");
    private readonly Dictionary<ulong, PartitionHost> _hosts = [];
    private readonly HashSet<(ulong From, ulong To)> _cut = [];
    private readonly Lock _gate = new();
    private int _snapshots;

    public static IReadOnlyList<ulong> Members { get; } = [1, 2, 3];

    public PartitionReplica this[ulong member] => Host(member).Default;

    /// <summary>Gets the number of snapshots that arrived completely.</summary>
    public int Snapshots => Volatile.Read(ref _snapshots);

    public PartitionReplicaOptions Options { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Gets or sets a task that delays the leader's responses to forwarded commands; null for no delay.</summary>
    public Task? ForwardsHeld { get; set; }

    /// <summary>Gets or sets a function that replaces the transfer of snapshots; null to copy them.</summary>
    public Func<CancellationToken, Task<bool>>? Transfer { get; set; }

    /// <summary>Gets or sets a value that indicates whether leaders refuse batches of renewals, as earlier releases do.</summary>
    public bool RefusesBatches { get; set; }

    /// <summary>Gets or sets an action for each sync of a member's log. The disk hangs while it blocks.</summary>
    public Action<ulong>? Syncing { get; set; }

    /// <summary>Gets options with an election timeout of hours, so that the first leader stays when a thread stalls.</summary>
    public static PartitionReplicaOptions StableLeader { get; } = new() { ElectionTimeoutTicks = 720_000 };

    public static Task<ClusterFixture> StartAsync() => StartAsync(new PartitionReplicaOptions());

    public static async Task<ClusterFixture> StartAsync(PartitionReplicaOptions options)
    {
        var cluster = new ClusterFixture { Options = options };
        foreach (var member in Members)
        {
            await cluster.OpenAsync(member);
        }

        await cluster.ElectAsync([.. Members.Select(member => cluster[member])]);
        return cluster;
    }

    /// <summary>Waits until the new replicas of a partition have their first leader.</summary>
    public Task ElectAsync(IReadOnlyList<PartitionReplica> replicas)
    {
        if (Options.ElectionTimeoutTicks == StableLeader.ElectionTimeoutTicks)
        {
            replicas[Random.Shared.Next(replicas.Count)].Campaign();
        }

        return Task.WhenAll(replicas.Select(static replica => replica.Started)).WaitAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Returns the host of a running member.</summary>
    public PartitionHost Host(ulong member)
    {
        lock (_gate)
        {
            return _hosts[member];
        }
    }

    /// <summary>Returns the data directory of a member.</summary>
    public string FolderOf(ulong member) => Path.Combine(_folder.FullName, $"{member}");

    /// <summary>Opens a member. Members beyond <see cref="Members"/> have no replica of partition 0.</summary>
    public async Task OpenAsync(ulong member, Func<PartitionHostOptions, PartitionHostOptions>? configure = null)
    {
        var options = new PartitionHostOptions
        {
            DataDirectory = FolderOf(member),
            ClusterId = 9,
            MemberId = member,
            Members = Members,
            Network = new Wires(this, member),
            SyncWrites = false,
            LogSynced = _ => Syncing?.Invoke(member),
            Replica = Options with { TickInterval = TimeSpan.FromMilliseconds(20) },
        };
        var host = await PartitionHost.OpenAsync(configure?.Invoke(options) ?? options, new NoBytes(), NullLoggerFactory.Instance, Time);
        lock (_gate)
        {
            _hosts[member] = host;
        }
    }

    public async Task CloseAsync(ulong member)
    {
        PartitionHost? host;
        lock (_gate)
        {
            _hosts.Remove(member, out host);
        }

        await host!.DisposeAsync();
    }

    /// <summary>Isolates a member from all others, or reconnects it.</summary>
    public void Isolate(ulong member, bool isCut)
    {
        lock (_gate)
        {
            foreach (var other in _hosts.Keys.Union(Members).Where(other => other != member))
            {
                if (isCut)
                {
                    _cut.Add((member, other));
                    _cut.Add((other, member));
                }
                else
                {
                    _cut.Remove((member, other));
                    _cut.Remove((other, member));
                }
            }
        }
    }

    /// <summary>Waits until the given members agree on a leader, and returns it.</summary>
    public async Task<ulong> LeaderAsync(params ulong[] among)
    {
        var members = among.Length > 0 ? among : [.. Members];
        var leaders = await Eventually.Returns(
            () => Task.FromResult(members.Select(member => this[member].GetStatus().Leader).Distinct().ToList()),
            known => known is [var leader] && members.Contains(leader) && this[leader].IsLeader);
        return leaders[0];
    }

    public Task<ProposalOutcome> PutAsync(ulong through, string key, string value) => HostFixture.PutAsync(this[through], key, value);

    /// <summary>Writes until a member's log is compacted beyond the last entry of an isolated one, which then needs a snapshot.</summary>
    public async Task OutrunAsync(ulong through, ulong applied)
    {
        for (var i = 0; i < 300 || await this[through].FindLogBaseAsync() <= applied; i++)
        {
            Assert.Equal(ProposalEnd.Applied, (await PutAsync(through, $"key-{i % 50}", $"{i}")).End);
        }
    }

    public async Task<string?> ReadAsync(ulong through, string key)
    {
        var read = await this[through].ReadAsync();
        Assert.True(read.IsConfirmed, $"{read.End}");
        Assert.Equal(ApplyError.None, read.View.Read(HostFixture.Get(key), out var result));
        return result.Items.Count == 0 ? null : System.Text.Encoding.UTF8.GetString(result.Items[0].Value.Span);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts.Values)
        {
            await host.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    private PartitionHost? Reach(ulong from, ulong to)
    {
        lock (_gate)
        {
            return _cut.Contains((from, to)) ? null : _hosts.GetValueOrDefault(to);
        }
    }

    private sealed class Wires(ClusterFixture cluster, ulong from) : IReplicaNetwork
    {
        public void Send(PartitionId partition, Message message) => cluster.Reach(from, message.To.Value)?.Receive(partition, message);

        public void ReportDisk(ReplicaId member, DiskState state) => cluster.Reach(from, member.Value)?.Disks.Receive(from, state);

        public void ReportHealth(ReplicaId member, HealthReport report) => cluster.Reach(from, member.Value)?.Health.Receive(from, report);

        public bool IsConnected(ReplicaId member) => cluster.Reach(from, member.Value) is not null;

        public Task<bool> SendSnapshotAsync(
            PartitionId partition, InstallSnapshot message, string directory, CancellationToken cancellation) =>
            cluster.Transfer?.Invoke(cancellation) ?? CopyAsync(partition, message, directory);

        private Task<bool> CopyAsync(PartitionId partition, InstallSnapshot message, string directory) => Task.Run(() =>
        {
            if (cluster.Reach(from, message.To.Value) is not { } host || host.NewSnapshotDirectory(partition) is not { } target)
            {
                return false;
            }

            Directory.CreateDirectory(target);
            foreach (var file in Directory.GetFiles(directory))
            {
                File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
            }

            Interlocked.Increment(ref cluster._snapshots);
            host.Installing(partition, message, target);
            return true;
        });

        public async Task<ForwardPosition> ForwardAsync(
            ReplicaId leader, PartitionId partition, IReadOnlyList<ReadOnlyMemory<byte>> commands)
        {
            if (cluster.Reach(from, leader.Value) is not { } host)
            {
                return default;
            }

            var answer = await host.AcceptAsync(partition, commands);
            await (cluster.ForwardsHeld ?? Task.CompletedTask);
            return cluster.Reach(leader.Value, from) is null ? new ForwardPosition(ForwardEnd.Unknown, 0, 0) : answer;
        }

        public async Task<LeaseAnswer> AskAsync(ReplicaId leader, PartitionId partition, LeaseQuestion question)
        {
            var unknown = new LeaseAnswer(ReadEnd.TimedOut, 0, 0);
            if (cluster.Reach(from, leader.Value) is not { } host)
            {
                return unknown;
            }

            var answer = await host.AnswerAsync(partition, question);
            return cluster.Reach(leader.Value, from) is null ? unknown : answer;
        }

        public async Task<long[]> RenewAsync(ReplicaId leader, PartitionId partition, long[] leases, bool canWait)
        {
            if (cluster.Reach(from, leader.Value) is not { } host || cluster.RefusesBatches)
            {
                return [];
            }

            var results = await host.RenewAsync(partition, leases, canWait);
            return cluster.Reach(leader.Value, from) is null ? [] : results;
        }
    }

    private sealed class NoBytes : IWatchEventEncoder
    {
        public byte[] Encode(KeyEvent happened, KeyValue? previous) => [];
    }
}
