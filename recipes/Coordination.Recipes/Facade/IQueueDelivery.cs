using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>A message that this process has received. Thread-safe.</summary>
public interface IQueueDelivery
{
    /// <inheritdoc cref="Delivery.Body"/>
    Value Body { get; }

    /// <inheritdoc cref="Delivery.Attempt"/>
    long Attempt { get; }

    /// <inheritdoc cref="Delivery.FencingToken"/>
    FencingToken FencingToken { get; }

    /// <inheritdoc cref="Delivery.LostToken"/>
    CancellationToken LostToken { get; }

    /// <inheritdoc cref="Delivery.HeldCondition"/>
    Condition HeldCondition { get; }

    /// <inheritdoc cref="Delivery.AcknowledgeAsync"/>
    Task AcknowledgeAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Delivery.ReleaseAsync"/>
    Task ReleaseAsync(TimeSpan delay = default, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Delivery.RejectAsync"/>
    Task RejectAsync(string reason, CancellationToken cancellationToken = default);
}
