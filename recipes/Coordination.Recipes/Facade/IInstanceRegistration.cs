using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>A registered instance. Dispose it to deregister the instance immediately. Thread-safe.</summary>
public interface IInstanceRegistration : IAsyncDisposable
{
    /// <summary>Gets the instance with the latest changes of this process.</summary>
    ServiceInstance Instance { get; }

    /// <inheritdoc cref="ServiceRegistration.ReportAsync(InstanceHealth, string, CancellationToken)"/>
    Task ReportAsync(InstanceHealth health, string? note = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ServiceRegistration.UpdateAsync"/>
    Task UpdateAsync(Func<ServiceInstance, ServiceInstance> change, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ServiceRegistration.DrainAsync"/>
    Task DrainAsync(TimeSpan grace, CancellationToken cancellationToken = default);
}
