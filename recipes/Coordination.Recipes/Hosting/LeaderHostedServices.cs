using Microsoft.Extensions.Hosting;

namespace Coordination.Recipes;

/// <summary>The hosted services of one leadership.</summary>
/// <param name="factories">The functions that create the services.</param>
/// <param name="time">The clock of <see cref="OwnedWork.StopTimeout"/>.</param>
internal sealed class LeaderHostedServices(IEnumerable<Func<IServiceProvider, IHostedService>> factories, TimeProvider time)
{
    private readonly Stack<(IHostedService Service, Task Start)> _started = new();

    /// <summary>Runs the services until the token is cancelled or one of them fails. Returns when all have ended.</summary>
    /// <param name="provider">The services of the leadership's scope.</param>
    /// <param name="lost">Cancelled when another process can lead, so that there is no time for an orderly stop.</param>
    /// <param name="cancellationToken">Stops the services.</param>
    public async Task RunAsync(IServiceProvider provider, CancellationToken lost, CancellationToken cancellationToken)
    {
        // Not linked, because a callback that blocks would hold up the cancellation of the wait below.
        using var running = new CancellationTokenSource();
        try
        {
            foreach (var create in factories)
            {
                // Code that blocks its thread, here or in a stop, must not keep the other services running.
                var (service, token) = (create(provider), running.Token);
                _started.Push((service, Task.Run(() => service.StartAsync(token), CancellationToken.None)));
                await _started.Peek().Start.WaitAsync(cancellationToken).ConfigureAwait(false);
            }

            await WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A background service stops with the token of its start.
            await StopAsync(running.CancelAsync(), lost).ConfigureAwait(false);
        }
    }

    /// <summary>A background service that has ended without a failure is done, like in a host. The others continue.</summary>
    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        var stopping = Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        List<Task> running = [stopping, .. _started.Select(static one => (one.Service as BackgroundService)?.ExecuteTask).OfType<Task>()];
        while (true)
        {
            var ended = await Task.WhenAny(running).ConfigureAwait(false);
            await ended.ConfigureAwait(false);
            running.Remove(ended);
        }
    }

    /// <summary>Stops the services in reverse order while there is time, and then all remaining ones together.</summary>
    private async Task StopAsync(Task cancellation, CancellationToken lost)
    {
        using var limit = new Deadline(OwnedWork.StopTimeout, time, lost);
        await cancellation.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<Task> steps = [];
        while (_started.TryPop(out var started))
        {
            // Continue after an exception, because all services must stop before the next leader starts.
            var (service, start) = started;
            steps.Add(Task.Run(() => StopAndDisposeAsync(service, start), CancellationToken.None));
            await steps[^1].WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await cancellation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var all = Task.WhenAll(steps);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (all.Exception is { } failures)
        {
            throw failures;
        }
    }

    private static async Task StopAndDisposeAsync(IHostedService service, Task start)
    {
        await start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            // With a cancelled token, a service may return while its work still runs, or skip its cleanup.
            await service.StopAsync(CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            // The stop of a background service can throw while the work still runs.
            await ((service as BackgroundService)?.ExecuteTask ?? Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            switch (service)
            {
                case IAsyncDisposable disposable:
                    await disposable.DisposeAsync().ConfigureAwait(false);
                    break;
                case IDisposable disposable:
                    disposable.Dispose();
                    break;
            }
        }
    }
}
