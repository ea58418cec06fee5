using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Recipes.Tests.Elections;

public sealed class LeaderHostedServicesTests
{
    [Theory]
    [InlineData("stop b", true)]
    [InlineData("stop b", false)]
    [InlineData("dispose b", true)]
    [InlineData("dispose b", false)]
    public async Task All_services_stop_although_one_throws(string failingStep, bool isCancellation)
    {
        List<string> steps = [];
        await using var provider = new ServiceCollection().BuildServiceProvider();
        using var stop = new CancellationTokenSource();
        var services = new LeaderHostedServices([_ => new Service("a", Take), CreateLast], new FakeTimeProvider());

        var failure = await Record.ExceptionAsync(() => services.RunAsync(provider, CancellationToken.None, stop.Token));

        Assert.Equal(["stop b", "dispose b", "stop a", "dispose a"], steps);
        Assert.True(isCancellation ? failure is OperationCanceledException : failure?.InnerException is IOException, $"{failure}");

        Service CreateLast(IServiceProvider _)
        {
            stop.Cancel();
            return new Service("b", Take);
        }

        void Take(string step)
        {
            steps.Add(step);
            if (step == failingStep)
            {
                throw isCancellation ? new OperationCanceledException() : new IOException();
            }
        }
    }

    [Fact]
    public async Task A_service_that_hangs_delays_the_stop_of_others_for_a_limited_time_and_is_still_awaited()
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var time = new FakeTimeProvider();
        using var stubborn = new Stubborn();
        using var stop = new CancellationTokenSource();
        await using var provider = new ServiceCollection().BuildServiceProvider();
        var running = new LeaderHostedServices([_ => new Service("a", _ => stopped.TrySetResult()), _ => stubborn], time)
            .RunAsync(provider, CancellationToken.None, stop.Token);
        await stubborn.Started.Task.WaitAsync(TestContext.Current.CancellationToken);

        await stop.CancelAsync();

        await Eventually.Holds(() =>
        {
            time.Advance(OwnedWork.StopTimeout);
            return stopped.Task.IsCompleted;
        });
        Assert.False(running.IsCompleted);
        stubborn.End.SetResult();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Theory]
    [InlineData("start")]
    [InlineData("callback")]
    [InlineData("stop")]
    public async Task A_service_that_blocks_its_thread_does_not_keep_others_running_after_a_loss(string place)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var blocking = new Blocking(place);
        using var lost = new CancellationTokenSource();
        await using var provider = new ServiceCollection().BuildServiceProvider();
        var running = new LeaderHostedServices([_ => new Service("a", _ => stopped.TrySetResult()), _ => blocking], new FakeTimeProvider())
            .RunAsync(provider, lost.Token, lost.Token);
        await blocking.Started.Task.WaitAsync(TestContext.Current.CancellationToken);

        await lost.CancelAsync();

        await Eventually.Holds(() => stopped.Task.IsCompleted);
        Assert.False(running.IsCompleted);
        blocking.End.SetResult();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task The_stop_of_a_service_is_not_cut_short_after_a_loss()
    {
        var service = new Draining();
        await using var provider = new ServiceCollection().BuildServiceProvider();
        var running = new LeaderHostedServices([_ => service], new FakeTimeProvider())
            .RunAsync(provider, lost: new(canceled: true), new(canceled: true));

        Assert.False((await service.Stopping.Task.WaitAsync(TestContext.Current.CancellationToken)).CanBeCanceled);
        Assert.False(running.IsCompleted);
        service.End.SetResult();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Work_that_ignores_its_cancellation_is_reported_and_counts_as_interrupted()
    {
        var end = new TaskCompletionSource();
        var time = new FakeTimeProvider();
        using var log = new CategoryLog<LeaderService>();
        using var stop = new CancellationTokenSource();
        var running = OwnedWork.RunAsync("elections/mail", _ => end.Task, log, time, stop.Token);

        await stop.CancelAsync();
        time.Advance(OwnedWork.StopTimeout);

        var message = await log.Messages.Reader.ReadAsync(TestContext.Current.CancellationToken);
        Assert.StartsWith("The work of elections/mail is still running 10 s after", message, StringComparison.Ordinal);
        Assert.False(running.IsCompleted);
        end.SetResult();
        Assert.Equal(new WorkResult(IsInterrupted: true, Failure: null), await running);
    }

    private sealed class Blocking(string place) : IHostedService
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource End { get; } = new();

        public Task StartAsync(CancellationToken cancellationToken)
        {
            cancellationToken.Register(() => Reach("callback"));
            Started.SetResult();
            Reach("start");
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken)
        {
            Reach("stop");
            return Task.CompletedTask;
        }

        private void Reach(string reached) => SpinWait.SpinUntil(() => reached != place || End.Task.IsCompleted);
    }

    private sealed class Draining : IHostedService
    {
        public TaskCompletionSource<CancellationToken> Stopping { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource End { get; } = new();

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            Stopping.SetResult(cancellationToken);
            return End.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class Stubborn : BackgroundService
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource End { get; } = new();

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Started.SetResult();
            return End.Task;
        }
    }

    private sealed class Service(string name, Action<string> take) : IHostedService, IDisposable
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            take($"stop {name}");
            return Task.CompletedTask;
        }

        public void Dispose() => take($"dispose {name}");
    }
}
