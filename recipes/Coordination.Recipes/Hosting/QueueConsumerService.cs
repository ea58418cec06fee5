using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// A hosted service that processes the messages of a queue, several at a time. When the host stops, it receives no more messages, cancels
/// the work, and ends when all work has ended. Messages whose work was cancelled are released immediately.
/// </summary>
/// <param name="name">The name of the queue in the store.</param>
/// <param name="queue">The queue.</param>
/// <param name="concurrency">The number of messages that are processed at the same time.</param>
/// <param name="work">Processes a message.</param>
/// <param name="logger">The logger of failures.</param>
internal sealed partial class QueueConsumerService(
    string name, DistributedQueue queue, int concurrency, Func<Delivery, CancellationToken, Task> work, ILogger<DistributedQueue> logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(30);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var consumer = queue.OpenConsumer();
        await using var disposal = consumer.ConfigureAwait(false);
        List<Task> running = [];
        while (!stoppingToken.IsCancellationRequested)
        {
            // A message that this process cannot process yet is left to other consumers.
            if (running.Count == concurrency)
            {
                await Task.WhenAny(running).ConfigureAwait(false);
            }
            else if (await ReceiveAsync(consumer, stoppingToken).ConfigureAwait(false) is { } delivery)
            {
                // Work that blocks before its first await must not hold up this loop.
                running.Add(Task.Run(() => ProcessAsync(delivery, stoppingToken), CancellationToken.None));
            }

            running.RemoveAll(static task => task.IsCompleted);
        }

        await Task.WhenAll(running).ConfigureAwait(false);
    }

    /// <summary>Waits for a message. Returns null when the host stops. Retries after refusals.</summary>
    private async Task<Delivery?> ReceiveAsync(QueueConsumer consumer, CancellationToken stoppingToken)
    {
        Backoff? backoff = null;
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                return await consumer.ReceiveAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return null;
            }
            catch (Exception failure)
            {
                // The consumer retries outages. This is a refusal, for example of a user without permission, which people can correct.
                backoff ??= new Backoff(RetryDelayMin, RetryDelayMax, TimeProvider.System);
                Log.CannotReceive(logger, name, backoff.Pause.TotalSeconds, failure);
                await backoff.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;
    }

    /// <summary>Processes a message and settles it. Never throws.</summary>
    private async Task ProcessAsync(Delivery delivery, CancellationToken stoppingToken)
    {
        using var activity = RecipeTelemetry.Activities.StartActivity($"process {name}", ActivityKind.Consumer, delivery.TraceContext);
        activity?.SetTag("messaging.destination.name", name).SetTag("messaging.message.id", delivery.Sequence);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, delivery.LostToken);
        var began = Stopwatch.GetTimestamp();
        var result = await OwnedWork.RunAsync(name, token => work(delivery, token), logger, TimeProvider.System, end.Token)
            .ConfigureAwait(false);

        // Work that has settled its message is complete, also after a cancellation.
        result = result.Failure is null && delivery.IsSettled && !delivery.LostToken.IsCancellationRequested ? default : result;
        RecipeTelemetry.MessageProcessed(name, Stopwatch.GetElapsedTime(began), result.Outcome);
        if (result.IsInterrupted)
        {
            await delivery.ReturnAsync().ConfigureAwait(false);
            var reason = stoppingToken.IsCancellationRequested ? "the host stops" : "its lease was lost";
            Log.Interrupted(logger, delivery.Sequence, name, reason);
        }
        else if (result.Failure is { } failure)
        {
            // The message is delivered again, or becomes a dead letter.
            activity?.SetTag("error.type", failure.GetType().FullName).SetStatus(ActivityStatusCode.Error, failure.Message);
            Log.Failed(logger, delivery.Attempt, delivery.Sequence, name, failure);
            await delivery.FailAsync(failure).ConfigureAwait(false);
        }
        else
        {
            await AcknowledgeAsync(delivery).ConfigureAwait(false);
        }
    }

    private async Task AcknowledgeAsync(Delivery delivery)
    {
        try
        {
            if (!delivery.IsSettled)
            {
                await delivery.AcknowledgeAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is LockLostException or CoordinationException)
        {
            Log.NotAcknowledged(logger, delivery.Sequence, name, failure.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(7205, LogLevel.Error, "Cannot receive messages of the queue {Queue}; trying again in {Seconds} s.")]
        public static partial void CannotReceive(ILogger logger, string queue, double seconds, Exception failure);

        [LoggerMessage(7203, LogLevel.Warning, "Delivery {Attempt} of message {Sequence} of the queue {Queue} failed.")]
        public static partial void Failed(ILogger logger, long attempt, long sequence, string queue, Exception failure);

        [LoggerMessage(
            7204, LogLevel.Warning, "Message {Sequence} of the queue {Queue} was processed, but will be delivered again. {Reason}")]
        public static partial void NotAcknowledged(ILogger logger, long sequence, string queue, string reason);

        [LoggerMessage(
            7252, LogLevel.Information,
            "The work on message {Sequence} of the queue {Queue} was cancelled, because {Reason}. The message will be delivered again.")]
        public static partial void Interrupted(ILogger logger, long sequence, string queue, string reason);
    }
}
