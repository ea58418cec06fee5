namespace Coordination.Recipes;

/// <summary>The default registry of a namespace.</summary>
internal sealed class CoordinationServices(ServiceRegistry registry) : ICoordinationServices
{
    public async Task<IInstanceRegistration> RegisterAsync(
        ServiceInstance instance, RegistrationOptions? options = null, CancellationToken cancellationToken = default) =>
        await registry.RegisterAsync(instance, options, cancellationToken).ConfigureAwait(false);

    public Task<IReadOnlyList<ServiceInstance>> GetInstancesAsync(
        string service, InstanceFilter? filter = null, CancellationToken cancellationToken = default) =>
        registry.GetInstancesAsync(service, filter, cancellationToken);

    public IAsyncEnumerable<IReadOnlyList<ServiceInstance>> WatchAsync(
        string service, InstanceFilter? filter = null, CancellationToken cancellationToken = default) =>
        registry.WatchAsync(service, filter, cancellationToken);
}
