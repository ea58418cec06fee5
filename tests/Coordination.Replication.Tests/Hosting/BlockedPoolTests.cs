using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Network;

namespace Coordination.Replication.Tests.Hosting;

/// <summary>These tests block the thread pool of the process, so no others run at the same time.</summary>
[CollectionDefinition(nameof(BlockedPoolTests), DisableParallelization = true)]
[Collection(nameof(BlockedPoolTests))]
public sealed class BlockedPoolTests : IDisposable
{
    /// <summary>.NET alone needs minutes to start as many threads.</summary>
    private const int Blockers = 200;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("coordination-pool-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Members_commit_while_other_code_blocks_the_pool()
    {
        await using var first = await ListenAsync(1);
        await using var second = await ListenAsync(2);
        await using var third = await ListenAsync(3);
        NetworkedMember[] members = [first, second, third];

        // The links resolve this name.
        var urls = members.ToDictionary(static member => member.Id, static member => new Uri($"http://localhost:{member.Url.Port}"));
        await Task.WhenAll(members.Select(member => member.OpenAsync(urls, new PartitionReplicaOptions { ElectionTimeoutTicks = 40 })));
        await Task.WhenAll(members.Select(static member => member.Replica.Started)).WaitAsync(TestContext.Current.CancellationToken);

        var outcomes = await Task.Factory.StartNew(
            () => RunBlocked(() => Task.WhenAll(members.Select(static member => member.PutAsync("key", "value")))),
            TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

        Assert.All(outcomes, static outcome => Assert.Equal(ProposalEnd.Applied, outcome.End));
    }

    [Fact]
    public async Task Blocking_work_of_replicas_runs_outside_the_pool() =>
        Assert.False(await ThreadPoolScheduler.Instance.RunAsync(static () => Thread.CurrentThread.IsThreadPoolThread));

    /// <summary>Runs work whose items are queued behind those that block.</summary>
    private static Task<T> RunBlocked<T>(Func<Task<T>> work)
    {
        // The pool adds a thread for one that waits for a task, but not for one that waits for a lock.
        var gate = new Lock();
        lock (gate)
        {
            for (var i = 0; i < Blockers; i++)
            {
                ThreadPool.UnsafeQueueUserWorkItem(static gate => gate.EnterScope().Dispose(), gate, preferLocal: false);
            }

            var running = work();
            var isDone = ((IAsyncResult)running).AsyncWaitHandle.WaitOne(Patience);
            Assert.True(isDone, $"{ThreadPool.PendingWorkItemCount} items wait for a thread.");
            return running;
        }
    }

    private Task<NetworkedMember> ListenAsync(ulong id) => NetworkedMember.ListenAsync(id, Path.Combine(_folder.FullName, $"{id}"));
}
