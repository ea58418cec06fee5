using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>
/// Queues with at-least-once delivery. The queue <c>orders</c> is the same in hosts, the HTTP API and <c>coordctl</c>, and is
/// <c>queues/orders</c> for <see cref="DistributedQueue"/>, which also has the dead letters. In a host, process messages with
/// <c>AddQueueConsumer</c>. Thread-safe.
/// </summary>
public interface ICoordinationQueues
{
    /// <summary>Adds a message to the end of a queue.</summary>
    /// <param name="name">The name of the queue, without <c>queues/</c>.</param>
    /// <param name="body">The content of the message. Typed consumers expect JSON.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the message. Numbers grow from message to message.</returns>
    /// <exception cref="OutcomeUnknownException">The message may have been enqueued; enqueuing it again can create a duplicate.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    Task<long> EnqueueAsync(string name, Value body, EnqueueOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Streams the messages of a queue, one at a time. Acknowledge each before the loop continues or ends. Otherwise it is delivered again,
    /// and counts as failed unless the token was cancelled.
    /// </summary>
    /// <param name="name">The name of the queue, without <c>queues/</c>.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    IAsyncEnumerable<IQueueDelivery> ReceiveAsync(string name, CancellationToken cancellationToken = default);
}
