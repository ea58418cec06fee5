using Microsoft.Extensions.Hosting;

namespace Coordination.Recipes;

/// <summary>The hosted services of one leadership.</summary>
internal sealed class LeaderHostedServices(IEnumerable<Func<IServiceProvider, IHostedService>> factories)
{
    private readonly Stack<IHostedService> _started = new();

    /// <summary>Runs the services until the token is cancelled or one of them fails. Stops them in reverse order.</summary>
    public async Task RunAsync(IServiceProvider provider, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var create in factories)
            {
                var service = create(provider);
                _started.Push(service);
                await service.StartAsync(cancellationToken).ConfigureAwait(false);
            }

            await WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await StopAsync().ConfigureAwait(false);
        }
    }

    /// <summary>A background service that has ended without a failure is done, like in a host. The others continue.</summary>
    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        var stopping = Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        List<Task> running = [stopping, .. _started.OfType<BackgroundService>().Select(service => service.ExecuteTask).OfType<Task>()];
        while (true)
        {
            var ended = await Task.WhenAny(running).ConfigureAwait(false);
            await ended.ConfigureAwait(false);
            running.Remove(ended);
        }
    }

    private async Task StopAsync()
    {
        List<Task> steps = [];
        while (_started.TryPop(out var service))
        {
            // Continue after an exception, because all services must stop before the next leader starts.
            steps.Add(StopAndDisposeAsync(service));
            await steps[^1].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (Task.WhenAll(steps).Exception is { } failures)
        {
            throw failures;
        }
    }

    private static async Task StopAndDisposeAsync(IHostedService service)
    {
        try
        {
            await service.StopAsync(CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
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
