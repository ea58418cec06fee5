using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Raft.Messages;
using Coordination.Replication.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Replication.Tests.Snapshots;

/// <summary>Tests a leader that cuts its whole log after each write, while a learner receives a snapshot.</summary>
public sealed class BacklogsTests
{
    private static readonly ReplicaId Leader = new(1);
    private static readonly ReplicaId Learner = new(2);

    private readonly RaftNode _leader = CreateNode(Leader);
    private readonly RaftNode _learner = CreateNode(Learner);
    private readonly SnapshotRetention _retention = new(new PartitionReplicaOptions());
    private readonly Dictionary<LogIndex, Entry> _committed = [];
    private readonly List<MemoryStream> _files = [];
    private readonly Backlogs _backlogs;
    private InstallSnapshot? _transfer;
    private string _fault = "none";
    private int _snapshots;
    private int _appends;

    public BacklogsTests() => _backlogs = new Backlogs(0, CreateFile, RunAsync, new PartitionReplicaOptions(), NullLogger.Instance);

    [Theory]
    [InlineData("none", 1)]
    [InlineData("lost appends", 1)]
    [InlineData("lost snapshot", 2)]
    [InlineData("damaged file", 2)]
    [InlineData("full disk", 2)]
    [InlineData("new term", 2)]
    [InlineData("long silence", 2)]
    public async Task Member_gets_the_committed_entries_and_a_fault_costs_at_most_a_snapshot(string fault, int snapshots)
    {
        _fault = "silence";
        _leader.Campaign();
        Run(ticks: 3, writes: 1);
        _fault = fault;
        Run(ticks: 40, writes: 3);

        if (fault == "damaged file")
        {
            _files[0].GetBuffer()[_files[0].Length / 2] ^= 1;
        }

        Deliver(isInstalled: fault != "lost snapshot");
        if (fault == "new term")
        {
            _leader.Step(new HeartbeatResponse(Learner, Leader, new Term(_leader.Term.Value + 1), 1));
        }

        _fault = fault == "long silence" ? "silence" : fault;
        Run(ticks: 5, writes: 1);
        Run(ticks: 700, writes: 0);
        _fault = "none";
        Run(ticks: 5, writes: 0);
        Deliver(isInstalled: true);
        Run(ticks: 5, writes: 0);

        Assert.Equal((snapshots, _leader.Committed, true), (_snapshots, _learner.GetStatus().Applied, _backlogs.IsEmpty));
        await Eventually.Holds(() => _files.TrueForAll(static file => !file.CanRead));
    }

    private static RaftNode CreateNode(ReplicaId id) =>
        new(new RaftOptions { Id = id, Incarnation = 1, Seed = 1 }, RestoredState.Joining() with
        {
            Snapshot = new SnapshotMetadata(default, default, Membership.Create([Leader], learners: [Learner])),
        });

    private static Task RunAsync(Action work)
    {
        var task = new Task(work);
        task.RunSynchronously(TaskScheduler.Default);
        return task;
    }

    private MemoryStream CreateFile()
    {
        _files.Add(_fault == "full disk" && _snapshots == 1 ? throw new IOException("The disk is full.") : new MemoryStream());
        return _files[^1];
    }

    private void Deliver(bool isInstalled)
    {
        if (_transfer is { } transfer)
        {
            _transfer = null;
            _leader.SnapshotDelivered(Learner, transfer.Snapshot.Index);
            if (isInstalled)
            {
                _learner.Step(transfer);
            }
        }
    }

    private void Run(int ticks, int writes)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            for (var write = 0; write < writes; write++)
            {
                _leader.Propose(Enumerable.Repeat((byte)(tick + write), 40_000).ToArray());
            }

            _leader.Tick();
            _backlogs.OnTick();
            for (var pass = 0; pass < 3; pass++)
            {
                _backlogs.Advance(_leader, Send);
                Drive(_leader);
                Drive(_learner);
            }

            if (_leader.GetStatus() is var status && status.Applied > status.SnapshotIndex)
            {
                _backlogs.BeforeCut(_leader, status.Applied, _retention.FindNeeds(status, status.Applied));
                _leader.Compact(status.Applied);
            }
        }
    }

    private void Drive(RaftNode node)
    {
        while (node.HasReady)
        {
            var ready = node.TakeReady();
            ready.Messages.ToList().ForEach(Send);
            if (ready.SnapshotsWanted.Count > 0 && !_backlogs.TryStart(node, Learner))
            {
                _retention.Retain(Learner, node.GetStatus().Applied);
                node.SendSnapshot(Learner, node.DescribeSnapshot(node.GetStatus().Applied));
            }

            if (ready.Persist is { } request)
            {
                node.Persisted(request.Sequence);
            }

            foreach (var entry in ready.Committed.Span)
            {
                var first = _committed.TryAdd(entry.Index, entry) ? entry : _committed[entry.Index];
                Assert.True((first.Term, first.Kind) == (entry.Term, entry.Kind) && first.Data.Span.SequenceEqual(entry.Data.Span));
                node.Applied(entry.Index);
            }
        }
    }

    private void Send(Message message)
    {
        if (message is InstallSnapshot transfer)
        {
            (_transfer, _snapshots) = (transfer, _snapshots + 1);
        }
        else if (message.To == Leader)
        {
            _leader.Step(message);
            _backlogs.OnReceived(message);
        }
        else if (_fault != "silence" && !(_fault == "lost appends" && message is AppendRequest && ++_appends % 23 == 0))
        {
            _learner.Step(message);
        }
    }
}
