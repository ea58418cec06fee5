using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Members;
using Coordination.Raft.Progress;
using Coordination.Raft.Roles;
using Coordination.Replication.Snapshots;

namespace Coordination.Replication.Tests.Snapshots;

public sealed class SnapshotRetentionTests
{
    private static readonly ReplicaId Fed = new(2);
    private static readonly ReplicaId Other = new(3);

    private readonly SnapshotRetention _retention = new(new PartitionReplicaOptions { TickInterval = TimeSpan.FromSeconds(1) });

    [Fact]
    public void Log_is_compacted_to_the_target_without_pending_snapshots() => Assert.Equal(100UL, Cut(100, Peer(Fed, match: 5)));

    [Fact]
    public void Log_keeps_the_entries_after_a_pending_snapshot()
    {
        _retention.Retain(Fed, new LogIndex(40));
        Assert.Equal(40UL, Cut(100, Peer(Fed, match: 5), Peer(Other, match: 120)));
        Assert.Equal(40UL, Cut(200, Peer(Fed, match: 5), Peer(Other, match: 220)));
    }

    [Fact]
    public void Log_is_compacted_as_the_member_catches_up()
    {
        _retention.Retain(Fed, new LogIndex(40));
        Assert.Equal(70UL, Cut(100, Peer(Fed, match: 70)));
        Assert.Equal(150UL, Cut(150, Peer(Fed, match: 150)));
        Assert.Equal(200UL, Cut(200, Peer(Fed, match: 160)));
    }

    [Fact]
    public void Silent_member_keeps_entries_while_it_may_load_a_snapshot()
    {
        var silent = Peer(Fed, match: 5) with { IsRecentlyActive = false };
        _retention.Retain(Fed, new LogIndex(40));
        _retention.Tick = 59;
        Assert.Equal(40UL, Cut(100, silent));
        Assert.Equal(40UL, Cut(100, Peer(Fed, match: 5)));
        _retention.Tick = 118;
        Assert.Equal(40UL, Cut(100, silent));
        _retention.Tick = 119;
        Assert.Equal(100UL, Cut(100, silent));
    }

    [Fact]
    public void Replica_without_leadership_keeps_no_entries()
    {
        _retention.Retain(Fed, new LogIndex(40));
        Assert.Equal(100UL, Cut(100));
        Assert.Equal(100UL, Cut(100, Peer(Fed, match: 5)));
    }

    [Fact]
    public void Later_snapshot_replaces_an_earlier_one()
    {
        _retention.Retain(Fed, new LogIndex(40));
        _retention.Retain(Fed, new LogIndex(90));
        Assert.Equal(90UL, Cut(100, Peer(Fed, match: 5)));
    }

    [Fact]
    public void Cut_before_the_snapshot_does_not_end_the_retention()
    {
        _retention.Retain(Fed, new LogIndex(40));
        Assert.Equal(3UL, Cut(3, Peer(Fed, match: 5)));
        Assert.Equal(3UL, _retention.Limit(Leader([Peer(Fed, match: 50)]), durable: new LogIndex(90), kept: new LogIndex(3)).Value);
        Assert.Equal(50UL, Cut(100, Peer(Fed, match: 50)));
    }

    [Theory]
    [InlineData(0, 30)]
    [InlineData(100, 40)]
    [InlineData(500, 40)]
    [InlineData(100_000_000, 90)]
    public void Log_of_a_busy_store_is_kept_until_the_member_has_its_snapshot(long megabytes, ulong cut)
    {
        _retention.Retain(Fed, new LogIndex(40));
        var status = Leader([Peer(Fed, match: 5)]) with { LogBytes = megabytes << 20 };

        Assert.Equal(cut, _retention.Limit(status, durable: new LogIndex(90), kept: new LogIndex(30)).Value);
    }

    private ulong Cut(ulong target, params PeerStatus[] peers) => _retention.Limit(Leader(peers), new LogIndex(target)).Value;

    private static PeerStatus Peer(ReplicaId id, ulong match) => new(
        id, ProgressState.Snapshot, new LogIndex(match), new LogIndex(match + 1), InflightAppends: 0, InflightBytes: 0,
        IsRecentlyActive: true, IsLearner: false);

    private static RaftStatus Leader(IReadOnlyList<PeerStatus> peers) => new()
    {
        Id = new ReplicaId(1),
        Role = ReplicaRole.Leader,
        Term = new Term(1),
        Vote = new ReplicaId(1),
        Leader = new ReplicaId(1),
        SnapshotIndex = default,
        Applied = default,
        Committed = default,
        Durable = default,
        LastIndex = default,
        LastTerm = new Term(1),
        LogBytes = 0,
        UncommittedBytes = 0,
        PendingReads = 0,
        Membership = Membership.Empty,
        TransferTarget = default,
        IsQuiesced = false,
        ElectionsStarted = 0,
        ElectionsWon = 0,
        ProposalsRefused = 0,
        Peers = peers,
    };
}
