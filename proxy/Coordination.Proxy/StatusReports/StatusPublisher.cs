using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Publishes the state of the proxy in the first registry while the key <see cref="ServedRegistry.ViewedKey"/> exists. The web console
/// writes that key while it shows the state. The short form has its own key, so that the console's first page does not make the store
/// grow. One loop for each form.
/// </summary>
internal sealed partial class StatusPublisher(
    RegistrySet registries, RegistryView view, ProxyIdentity self, StatusWriter writer, InstanceFigures requests,
    IOptions<CoordinationProxyOptions> options, TimeProvider time, ILogger<StatusPublisher> logger) : BackgroundService
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>The time between two attempts of a proxy without permission. Each attempt is an entry in the server's audit log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var registry = registries.All[0];
        return Task.WhenAll(
            RunAsync(registry, new Form(registry.ViewedKey, registry.StatusPrefix, writer.Write, requests), stoppingToken),
            RunAsync(registry, new Form(registry.SummaryViewedKey, registry.SummaryPrefix, writer.Summarize, null), stoppingToken));
    }

    private async Task RunAsync(ServedRegistry registry, Form form, CancellationToken stoppingToken)
    {
        while (options.Value.PublishesStatus)
        {
            var pause = RetryPause;
            using var either = CancellationTokenSource.CreateLinkedTokenSource(view.DataLossToken(registry.Name), stoppingToken);
            try
            {
                await KeyWait.UntilAsync(registry.Root, form.ViewedKey, static key => key is not null, either.Token);
                await PublishAsync(registry, form, either.Token);
                continue;
            }
            catch (CoordinationException failure)
            {
                Log.CannotPublish(logger, registry.Label, failure.Message);
                pause = failure is RequestRefusedException ? RefusedPause : RetryPause;
            }
            catch (OperationCanceledException) when (!stoppingToken.IsCancellationRequested)
            {
                // The store has lost data: wait for the key again.
            }

            await Task.Delay(Backoff.Spread(pause), time, stoppingToken);
        }
    }

    /// <summary>Publishes the state until the console no longer shows it, or the lease is lost.</summary>
    private async Task PublishAsync(ServedRegistry registry, Form form, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var unviewed = KeyWait.UntilAsync(registry.Root, form.ViewedKey, static key => key is null, end.Token);
        form.Window?.Start();
        try
        {
            await using var session = await registry.Root.Leases.OpenSessionAsync(TimeToLive, cancellationToken);
            var options = new PutOptions { Lease = session.Id };
            byte[] written = [];
            while (!unviewed.IsCompleted && !session.IsLost)
            {
                var status = form.Write();
                if (!status.AsSpan().SequenceEqual(written))
                {
                    await registry.Root.KeyValues.PutAsync($"{form.Prefix}{self.Id}", status, options, cancellationToken);
                    written = status;
                }

                await Task.WhenAny(unviewed, Task.Delay(Interval, time, end.Token));
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        finally
        {
            form.Window?.Stop();
            await end.CancelAsync();
            await ((Task)unviewed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The state or its short form.</summary>
    /// <param name="ViewedKey">The key that requests it.</param>
    /// <param name="Prefix">The prefix of its key.</param>
    /// <param name="Write">Returns its value.</param>
    /// <param name="Window">Measures the requests for it; null if it needs none.</param>
    private sealed record Form(string ViewedKey, string Prefix, Func<byte[]> Write, InstanceFigures? Window);

    private static partial class Log
    {
        [LoggerMessage(EventId = 7073, Level = LogLevel.Debug, Message = "cannot publish the state of this proxy in {Registry}: {Reason}")]
        public static partial void CannotPublish(ILogger logger, string registry, string reason);
    }
}
