namespace Coordination.Recipes;

/// <summary>
/// Settings of a queue that was added with <c>services.AddDistributedQueue</c> or <c>services.AddQueueConsumer</c>; configuration can fill
/// them.
/// </summary>
public sealed class DistributedQueueSettings
{
    /// <summary>Gets or sets the name of the queue in the store.</summary>
    /// <value>The default is null: <c>queues/</c> and the name in the host, as in the HTTP API.</value>
    public string? Queue { get; set; }

    /// <summary>Gets or sets the number of messages that this process works on at the same time; above 0.</summary>
    /// <value>The default is 1.</value>
    public int Concurrency { get; set; } = 1;

    /// <inheritdoc cref="QueueOptions.LengthMax"/>
    public int? LengthMax { get; set; }

    /// <inheritdoc cref="QueueOptions.DeliveriesMax"/>
    public int DeliveriesMax { get; set; } = QueueOptions.Default.DeliveriesMax;

    /// <inheritdoc cref="QueueOptions.RedeliveryDelay"/>
    public TimeSpan RedeliveryDelay { get; set; } = QueueOptions.Default.RedeliveryDelay;

    /// <inheritdoc cref="QueueOptions.ConsumerTimeToLive"/>
    public TimeSpan ConsumerTimeToLive { get; set; } = QueueOptions.Default.ConsumerTimeToLive;

    internal string NameOf(string name) => Queue ?? ShortNames.Queues + name;

    internal QueueOptions ToOptions(TimeProvider? time) => new()
    {
        LengthMax = LengthMax,
        DeliveriesMax = DeliveriesMax,
        RedeliveryDelay = RedeliveryDelay,
        ConsumerTimeToLive = ConsumerTimeToLive,
        TimeProvider = time ?? TimeProvider.System,
    };
}
