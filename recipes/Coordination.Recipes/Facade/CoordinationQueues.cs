using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Coordination.Recipes;

/// <summary>The queues of a namespace.</summary>
/// <param name="store">The namespace.</param>
/// <param name="findConfigured">Returns the queue with the settings of a host; null if the host has none of that name.</param>
internal sealed class CoordinationQueues(CoordinationNamespace store, Func<string, DistributedQueue?>? findConfigured = null)
    : ICoordinationQueues
{
    private const int KeptMax = 1024;

    /// <summary>Senders that share an object take turns, instead of competing for the next number in the store.</summary>
    private readonly ConcurrentDictionary<string, DistributedQueue> _queues = new(StringComparer.Ordinal);

    public Task<long> EnqueueAsync(
        string name, Value body, EnqueueOptions? options = null, CancellationToken cancellationToken = default) =>
        QueueOf(name).EnqueueAsync(body, options, cancellationToken);

    public async IAsyncEnumerable<IQueueDelivery> ReceiveAsync(
        string name, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var consumer = QueueOf(name).OpenConsumer();
        await using var disposal = consumer.ConfigureAwait(false);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var delivery = await consumer.ReceiveAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                yield return delivery;
            }
            finally
            {
                if (cancellationToken.IsCancellationRequested)
                {
                    await delivery.ReturnAsync().ConfigureAwait(false);
                }

                await delivery.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private DistributedQueue QueueOf(string name)
    {
        var fullName = ShortNames.Expand(ShortNames.Queues, name);
        if (_queues.TryGetValue(name, out var known))
        {
            return known;
        }

        if (_queues.Count >= KeptMax)
        {
            // Callers may still use the objects, which have no handle to close.
            _queues.Clear();
        }

        return _queues.GetOrAdd(name, _ => findConfigured?.Invoke(name) ?? new DistributedQueue(store, fullName));
    }
}
