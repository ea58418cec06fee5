using System.Collections.Concurrent;
using System.Diagnostics;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Simulation.Files;
using Coordination.Storage.Committing;
using Coordination.Storage.Tests.Wal;
using Coordination.Storage.Wal;

namespace Coordination.Storage.Tests.Committing;

public sealed class GroupCommitterTests : IDisposable
{
    private readonly GatedFileSystem _files = new();
    private readonly Recorder _recorder = new();
    private readonly BlockingCollection<Exception> _failures = [];
    private readonly WalOptions _walOptions = new() { SegmentBytes = 64 * 1024, ClusterId = 1, ReplicaNodeId = 2 };

    [Fact]
    public void Requests_of_many_partitions_that_arrive_during_a_sync_share_the_next_one()
    {
        using var committer = Start(partitions: 50);
        var syncs = committer.GetStatus().Syncs;
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), _recorder);
        _files.AwaitSync();
        for (uint p = 1; p < 50; p++)
        {
            committer.Submit(new PartitionId(p), Request(1), _recorder);
        }

        Assert.Empty(_recorder.Persisted);
        _files.ReleaseSync();
        _files.AwaitSync();
        Assert.Equal([(new PartitionId(0), 1)], _recorder.Persisted);
        _files.ReleaseSync();
        _recorder.AwaitCount(50);
        Assert.Equal(syncs + 2, committer.GetStatus().Syncs);
        Assert.Equal(Enumerable.Range(0, 50).Select(p => (uint)p), _recorder.Persisted.Select(done => done.Partition.Value));
    }

    [Fact]
    public void Completions_keep_the_order_of_submission()
    {
        using var committer = Start(partitions: 1);
        for (var i = 1; i <= 1000; i++)
        {
            committer.Submit(new PartitionId(0), Request((ulong)i), _recorder);
        }

        _recorder.AwaitCount(1000);
        Assert.Equal(Enumerable.Range(1, 1000).Select(i => (long)i), _recorder.Persisted.Select(done => done.Sequence));
    }

    [Fact]
    public void Request_without_MustSync_is_not_synced()
    {
        using var committer = Start(partitions: 1);
        var syncs = committer.GetStatus().Syncs;
        var batches = committer.GetStatus().BatchesWritten;
        committer.Submit(new PartitionId(0), new PersistRequest(1, WalFixture.State(1, 0, 0), null, default, MustSync: false), _recorder);
        _recorder.AwaitCount(1);
        Assert.Equal((syncs, batches + 1), (committer.GetStatus().Syncs, committer.GetStatus().BatchesWritten));
    }

    [Fact]
    public void Failed_sync_is_reported_once_and_rejects_all_requests()
    {
        using var committer = Start(partitions: 2);
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), _recorder);
        _files.AwaitSync();
        committer.Submit(new PartitionId(1), Request(1), _recorder);
        _files.Disk.Faults.FailNth(FileOperation.SyncData, 1);
        _files.ReleaseSync();
        Assert.True(_failures.TryTake(out var failure, TimeSpan.FromSeconds(30)));
        Assert.Contains("injected", failure.Message, StringComparison.Ordinal);
        Assert.Empty(_recorder.Persisted);
        var refused = Assert.Throws<InvalidOperationException>(() => committer.Submit(new PartitionId(0), Request(2), _recorder));
        Assert.Same(failure, refused.InnerException);
        Assert.Throws<InvalidOperationException>(() => committer.TrySubmit(new PartitionId(0), Request(2), _recorder));
        committer.Dispose();
        Assert.Empty(_recorder.Persisted);
        Assert.Empty(_failures);
    }

    [Fact]
    public void Full_queue_rejects_requests_that_do_not_wait()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { QueueItemsMax = 2 });
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), _recorder);
        _files.AwaitSync();
        Assert.True(committer.TrySubmit(new PartitionId(0), Request(2), _recorder));
        Assert.True(committer.TrySubmit(new PartitionId(0), Request(3), _recorder));
        Assert.False(committer.TrySubmit(new PartitionId(0), Request(4), _recorder));
        _files.ReleaseSync();
        _files.AwaitSync();
        Assert.True(committer.TrySubmit(new PartitionId(0), Request(4), _recorder));
        _files.IsGated = false;
        _files.ReleaseSync();
        _recorder.AwaitCount(4);
    }

    [Fact]
    public void Hung_disk_is_visible_and_need_not_block_submitters()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { QueueItemsMax = 1, BlocksSubmitters = false });
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), _recorder);
        _files.AwaitSync();

        committer.Submit(new PartitionId(0), Request(2), _recorder);
        committer.Submit(new PartitionId(0), Request(3), _recorder);

        var hung = (committer.IsFull, committer.Waited > TimeSpan.Zero);
        _files.IsGated = false;
        _files.ReleaseSync();
        _recorder.AwaitCount(3);
        Assert.Equal((true, true), hung);
        Assert.Equal((false, TimeSpan.Zero), (committer.IsFull, committer.Waited));
    }

    [Fact]
    public void A_callback_can_submit_requests_although_the_queue_is_full()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { QueueItemsMax = 1 });
        var first = new Callback(() =>
        {
            for (ulong i = 2; i <= 4; i++)
            {
                committer.Submit(new PartitionId(0), Request(i), _recorder);
            }
        });

        committer.Submit(new PartitionId(0), Request(1), first);

        _recorder.AwaitCount(3);
    }

    [Fact]
    public void Callbacks_run_as_idle_if_no_request_waits()
    {
        var calls = new ConcurrentQueue<string>();
        using var done = new ManualResetEventSlim();
        using var committer = Start(partitions: 1, new GroupCommitterOptions
        {
            IdleCallbacksBegin = () => calls.Enqueue("begin"),
            IdleCallbacksEnd = () =>
            {
                calls.Enqueue("end");
                done.Set();
            },
        });
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), new Callback(() => calls.Enqueue("1")));
        _files.AwaitSync();
        committer.Submit(new PartitionId(0), Request(2), new Callback(() => calls.Enqueue("2")));

        _files.ReleaseSync();
        _files.AwaitSync();
        _files.ReleaseSync();

        Assert.True(done.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
        Assert.Equal(["1", "begin", "2", "end"], calls);
    }

    [Fact]
    public void Queue_is_limited_in_bytes_but_accepts_a_single_large_request()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { QueueBytesMax = 1000 });
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), _recorder);
        _files.AwaitSync();
        Assert.True(committer.TrySubmit(new PartitionId(0), Request(2, dataBytes: 5000), _recorder));
        Assert.False(committer.TrySubmit(new PartitionId(0), Request(3), _recorder));
        _files.IsGated = false;
        _files.ReleaseSync();
        _recorder.AwaitCount(2);
    }

    [Fact]
    public void Disposal_finishes_what_was_submitted()
    {
        var committer = Start(partitions: 1);
        for (var i = 1; i <= 100; i++)
        {
            committer.Submit(new PartitionId(0), Request((ulong)i), _recorder);
        }

        committer.Dispose();
        Assert.Equal(100, _recorder.Persisted.Count());
        Assert.Throws<InvalidOperationException>(() => committer.Submit(new PartitionId(0), Request(101), _recorder));
        _files.Disk.Crash((_, _) => false, () => false);
        WriteAheadLog.Open(_files, "/data/wal", _walOptions, out var recovery).Dispose();
        Assert.Equal(100, recovery.Partitions[new PartitionId(0)].Entries.Count);
    }

    [Fact]
    public void A_large_group_is_written_in_several_batches_with_one_sync()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { BatchBytesTarget = 2000 });
        _files.IsGated = true;
        committer.Submit(new PartitionId(0), Request(1), _recorder);
        _files.AwaitSync();
        for (ulong i = 2; i <= 9; i++)
        {
            committer.Submit(new PartitionId(0), Request(i, dataBytes: 1000), _recorder);
        }

        var batches = committer.GetStatus().BatchesWritten;
        _files.ReleaseSync();
        _files.AwaitSync();
        _files.IsGated = false;
        _files.ReleaseSync();
        _recorder.AwaitCount(9);
        Assert.Equal(batches + 5, committer.GetStatus().BatchesWritten);
    }

    [Fact]
    public void Compaction_and_purge_run_in_order_with_the_requests()
    {
        // Use a batch for each request, however many are taken together, so that the first segment has entries that it is needed for.
        using var committer = Start(partitions: 1, new GroupCommitterOptions { BatchBytesTarget = 1 });
        for (ulong i = 1; i <= 100; i++)
        {
            committer.Submit(new PartitionId(0), Request(i, dataBytes: 2000), _recorder);
        }

        using var results = new BlockingCollection<PurgeResult>();
        committer.Purge(results.Add);
        var pinned = results.Take(TestContext.Current.CancellationToken);
        Assert.Equal((0, new PartitionId(0)), (pinned.SegmentsDeleted, Assert.Single(pinned.PinningOldestSegment)));
        committer.Compact(new PartitionId(0), WalFixture.Snapshot(100, 1));
        committer.Purge(results.Add);
        Assert.True(results.Take(TestContext.Current.CancellationToken).SegmentsDeleted > 0);
    }

    /// <summary>The committer's thread writes the first request, and those that come soon after a write.</summary>
    [Fact]
    public void A_submitter_can_write_a_single_request_itself()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { WillWriteHere = static _ => true });
        Thread? writer = null;
        ulong index = 0;
        for (var limit = Stopwatch.StartNew(); writer != Thread.CurrentThread && limit.Elapsed < TimeSpan.FromSeconds(30);)
        {
            using var written = new ManualResetEventSlim();
            committer.Submit(new PartitionId(0), Request(++index), new Callback(() =>
            {
                writer = Thread.CurrentThread;
                written.Set();
            }));
            committer.WriteHere();
            Assert.True(written.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
        }

        Assert.Same(Thread.CurrentThread, writer);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4096)]
    public void A_second_request_takes_the_first_one_from_its_submitter(int queueItemsMax)
    {
        var isFirst = true;
        using var committer = Start(
            partitions: 1, new GroupCommitterOptions { QueueItemsMax = queueItemsMax, WillWriteHere = _ => isFirst });
        for (ulong i = 1; i <= 200; i++)
        {
            isFirst = i % 2 == 1;
            committer.Submit(new PartitionId(0), Request(i), _recorder);
            if (!isFirst)
            {
                _recorder.AwaitCount((int)i);
            }
        }
    }

    [Fact]
    public void Disposal_writes_what_was_left_to_a_submitter()
    {
        for (ulong i = 1; i <= 20; i++)
        {
            using var committer = new GroupCommitter(
                OpenLog(i == 1 ? 1u : 0), new GroupCommitterOptions { WillWriteHere = static _ => true }, _failures.Add);
            using var written = new ManualResetEventSlim();
            committer.CreatePartition(new PartitionId((uint)i), WalFixture.Start(), default, written.Set);
            Assert.True(written.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
            committer.Submit(new PartitionId(0), Request(i), _recorder);

            committer.Dispose();

            _recorder.AwaitCount((int)i);
        }
    }

    [Fact]
    public void Failure_in_the_submitters_thread_is_reported_once_and_rejects_all_requests()
    {
        using var committer = Start(partitions: 1, new GroupCommitterOptions { WillWriteHere = static _ => true });
        for (ulong i = 1; i <= 100; i++)
        {
            committer.Submit(new PartitionId(0), Request(i), _recorder);
            committer.WriteHere();
            _recorder.AwaitCount((int)i);
        }

        _files.Disk.Faults.FailNth(FileOperation.SyncData, 1);
        committer.Submit(new PartitionId(0), Request(101), _recorder);
        committer.WriteHere();

        Assert.True(_failures.TryTake(out _, TimeSpan.FromSeconds(30)));
        Assert.Throws<InvalidOperationException>(() => committer.Submit(new PartitionId(0), Request(102), _recorder));
        committer.Dispose();
        Assert.Equal(100, _recorder.Persisted.Count());
        Assert.Empty(_failures);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Concurrent_submissions_all_complete(bool writeHere)
    {
        using var committer = Start(
            partitions: 8, new GroupCommitterOptions { QueueItemsMax = 16, WillWriteHere = writeHere ? static _ => true : null });
        var threads = new Thread[8];
        for (var t = 0; t < threads.Length; t++)
        {
            var partition = new PartitionId((uint)t);
            threads[t] = new Thread(() =>
            {
                for (ulong i = 1; i <= 300; i++)
                {
                    committer.Submit(partition, Request(i), _recorder);
                    committer.WriteHere();
                }
            });
            threads[t].Start();
        }

        foreach (var thread in threads)
        {
            thread.Join();
        }

        _recorder.AwaitCount(2400);
        foreach (var group in _recorder.Persisted.GroupBy(done => done.Partition))
        {
            Assert.Equal(Enumerable.Range(1, 300).Select(i => (long)i), group.Select(done => done.Sequence));
        }
    }

    [Fact]
    public void Requests_wait_while_the_disk_has_no_space_for_a_segment()
    {
        using var committer = Start(partitions: 1);
        committer.WaitsForSpace = true;
        _files.Disk.Faults.CapacityBytes = _files.Disk.UsedBytes;

        var last = SubmitUntilNoSpace(committer);
        _files.Disk.Faults.CapacityBytes = long.MaxValue;

        _recorder.AwaitCount((int)last);
        Assert.False(committer.IsWaitingForSpace);
        Assert.Empty(_failures);
        committer.Dispose();
        Assert.Equal((int)last, Recover().Count);
    }

    [Fact]
    public void Disposal_ends_the_wait_for_space_and_keeps_what_was_reported_as_durable()
    {
        using var committer = Start(partitions: 1);
        committer.WaitsForSpace = true;
        _files.Disk.Faults.CapacityBytes = _files.Disk.UsedBytes;
        var last = SubmitUntilNoSpace(committer);

        committer.Dispose();

        Assert.Empty(_failures);
        Assert.InRange(_recorder.Persisted.Count(), 1, (int)last - 1);
        _files.Disk.Faults.CapacityBytes = long.MaxValue;
        Assert.Equal(_recorder.Persisted.Count(), Recover().Count);
    }

    public void Dispose()
    {
        _files.Dispose();
        _recorder.Dispose();
        _failures.Dispose();
    }

    private static PersistRequest Request(ulong index, int dataBytes = 10) =>
        new((long)index, null, null, WalFixture.Entries(index, 1, 1, dataBytes), MustSync: true);

    /// <summary>Submits requests until the committer waits for space, and returns the number of the last one.</summary>
    private ulong SubmitUntilNoSpace(GroupCommitter committer)
    {
        for (ulong i = 1; ; i++)
        {
            committer.Submit(new PartitionId(0), Request(i, dataBytes: 1000), _recorder);
            if (!SpinWait.SpinUntil(() => committer.IsWaitingForSpace || _recorder.Persisted.Count() == (int)i, TimeSpan.FromSeconds(30)))
            {
                Assert.Fail($"Request {i} is neither durable nor waiting.");
            }

            if (committer.IsWaitingForSpace)
            {
                return i;
            }
        }
    }

    private IReadOnlyList<Entry> Recover()
    {
        _files.Disk.Crash((_, _) => false, () => false);
        WriteAheadLog.Open(_files, "/data/wal", _walOptions, out var recovery).Dispose();
        return recovery.Partitions[new PartitionId(0)].Entries;
    }

    private GroupCommitter Start(uint partitions, GroupCommitterOptions? options = null) =>
        new(OpenLog(partitions), options ?? new GroupCommitterOptions(), _failures.Add);

    private WriteAheadLog OpenLog(uint partitions)
    {
        var log = WriteAheadLog.Open(_files, "/data/wal", _walOptions, out _);
        for (uint p = 0; p < partitions; p++)
        {
            log.CreatePartition(new PartitionId(p), WalFixture.Start());
        }

        log.WriteBatch();
        log.Sync();
        return log;
    }

    private sealed class Callback(Action persisted) : ICommitCallback
    {
        void ICommitCallback.Persisted(PartitionId partition, long sequence) => persisted();
    }

    private sealed class Recorder : ICommitCallback, IDisposable
    {
        private readonly ConcurrentQueue<(PartitionId Partition, long Sequence)> _persisted = new();
        private readonly SemaphoreSlim _added = new(0);
        private int _awaited;

        public IEnumerable<(PartitionId Partition, long Sequence)> Persisted => _persisted;

        void ICommitCallback.Persisted(PartitionId partition, long sequence)
        {
            _persisted.Enqueue((partition, sequence));
            _added.Release();
        }

        public void AwaitCount(int count)
        {
            for (; _awaited < count; _awaited++)
            {
                Assert.True(_added.Wait(TimeSpan.FromSeconds(30)), $"Only {_awaited} of {count} completed.");
            }
        }

        public void Dispose() => _added.Dispose();
    }
}
