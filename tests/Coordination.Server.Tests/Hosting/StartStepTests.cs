using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Members;
using Coordination.Server.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Server.Tests.Hosting;

public sealed class StartStepTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<Exception> _storeFailed = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_step_ends_by_itself_while_the_store_lives()
    {
        var isDone = false;

        await StartStep.RunAsync(
            async _ =>
            {
                await Task.Yield();
                isDone = true;
            },
            _storeFailed.Task, Token);

        Assert.True(isDone);
    }

    [Fact]
    public async Task What_a_step_fails_with_is_thrown() =>
        await Assert.ThrowsAsync<TimeoutException>(() =>
            StartStep.RunAsync(_ => Task.FromException(new TimeoutException()), _storeFailed.Task, Token));

    /// <summary>A member with a full disk retried for ever to publish its address, and neither served nor stopped.</summary>
    [Fact]
    public async Task A_store_that_fails_ends_a_step_that_needs_it()
    {
        var step = Task.CompletedTask;
        var running = StartStep.RunAsync(stop => step = Forever(stop), _storeFailed.Task, Token);

        _storeFailed.SetResult(new IOException("/data: no space is left on the disk."));

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => running);
        Assert.Equal("The store failed while the node started: /data: no space is left on the disk.", refusal.Message);
        Assert.True(step.IsCanceled);
    }

    /// <summary>A stopped replica responds on the caller's thread, so a step that repeats a call never awaits anything.</summary>
    [Fact]
    public async Task A_store_that_fails_ends_a_step_that_keeps_its_thread()
    {
        var isCancelled = false;

        await Assert.ThrowsAsync<NodeStartException>(() => StartStep.RunAsync(
            stop =>
            {
                _storeFailed.SetResult(new IOException("The disk failed."));
                isCancelled = stop.WaitHandle.WaitOne(Patience);
                return Task.CompletedTask;
            },
            _storeFailed.Task, Token));

        Assert.True(isCancelled);
    }

    /// <summary>WaitAsync ignores its token if the call has already ended, so each step must check the token itself.</summary>
    [Fact]
    public async Task Steps_that_repeat_a_call_end_at_a_stopped_replica()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        var (store, members) = (cluster["n1"].Foundation.Store, cluster["n1"].Foundation.Members);
        store.Halt();
        await Assert.ThrowsAnyAsync<InvalidOperationException>(() => store.Default.QueryAsync(static state => state.AppliedTerm));
        _storeFailed.SetResult(new IOException("The disk failed."));
        Func<CancellationToken, Task>[] steps =
        [
            new ClusterTakeover(store, members, NullLogger<ClusterTakeover>.Instance).RunAsync,
            new RevisionRaise(store, TimeProvider.System, NullLogger<RevisionRaise>.Instance).RaiseAllAsync,
            stop => members.PublishAsync("renamed", "", "", "3.6.0", [], stop),
        ];

        foreach (var step in steps)
        {
            var running = Task.Run(() => StartStep.RunAsync(step, _storeFailed.Task, Token), Token);
            await Assert.ThrowsAsync<NodeStartException>(() => running.WaitAsync(Patience, Token));
        }
    }

    [Fact]
    public async Task Starting_can_be_given_up()
    {
        using var giveUp = new CancellationTokenSource();
        var running = StartStep.RunAsync(stop => Forever(stop), _storeFailed.Task, giveUp.Token);

        await giveUp.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private static Task Forever(CancellationToken stop) => new TaskCompletionSource().Task.WaitAsync(stop);
}
