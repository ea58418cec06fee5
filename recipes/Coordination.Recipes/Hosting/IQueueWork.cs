namespace Coordination.Recipes;

/// <summary>
/// Processes the messages of a queue. Add it to a host with <c>services.AddQueueConsumer&lt;T, TWork&gt;(name)</c>. For each message, a new
/// dependency-injection scope creates a new instance.
/// </summary>
/// <typeparam name="T">The type of the messages.</typeparam>
public interface IQueueWork<in T>
{
    /// <summary>
    /// Processes a message. When the task completes, the message is deleted. When it fails, the message is delivered again after a delay.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="delivery">
    /// The delivery, for the number of attempts, and for writes that only one delivery can make. The work can also settle the message
    /// itself, for example with <see cref="Delivery.RejectAsync"/> if no retry can help.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancelled when the host stops and when another consumer can get the message. The message is then delivered again, also if the
    /// work returns normally, and the delivery does not count. Work that completes anyway calls <see cref="Delivery.AcknowledgeAsync"/>.
    /// </param>
    Task RunAsync(T message, Delivery delivery, CancellationToken cancellationToken);
}
