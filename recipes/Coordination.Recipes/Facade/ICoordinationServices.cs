using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>
/// Registers and finds the instances of services. In a host, register with <c>AddServiceRegistration</c>, which also finds the address and
/// drains the instance. <see cref="ServiceRegistry"/> has further operations. Thread-safe.
/// </summary>
public interface ICoordinationServices
{
    /// <summary>Keeps an instance registered until the result is disposed, also after outages.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the wait. An instance that was registered anyway is removed with its lease.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    Task<IInstanceRegistration> RegisterAsync(
        ServiceInstance instance, RegistrationOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the instances of a service, sorted by id.</summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="filter">The filter; null for instances that accept requests.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    Task<IReadOnlyList<ServiceInstance>> GetInstancesAsync(
        string service, InstanceFilter? filter = null, CancellationToken cancellationToken = default);

    /// <summary>Streams the current list of instances, then a new one after every change. Waits while no server responds.</summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="filter">The filter; null for instances that accept requests.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    IAsyncEnumerable<IReadOnlyList<ServiceInstance>> WatchAsync(
        string service, InstanceFilter? filter = null, CancellationToken cancellationToken = default);
}
