namespace Coordination.Proxy;

/// <summary>Runs an <see cref="AddressGuard"/> for each registry. It follows the copies, because a plan can be older. Any thread.</summary>
internal sealed class AddressGuards(RegistrySet registries, RegistryView view, TimeProvider time) : BackgroundService
{
    private readonly (string Registry, AddressGuard Guard)[] _guards =
        [.. registries.All.Select(registry => (registry.Name, new AddressGuard(registry.Root.Leases.ReadRemainingAsync, time)))];

    public bool HasSuspects => Array.Exists(_guards, static one => one.Guard.HasSuspects);

    /// <summary>Records a failed connection.</summary>
    public void Report(string service, Uri url, Exception failure)
    {
        if (AddressGuard.FindCause(failure) is { } cause)
        {
            foreach (var (registry, guard) in _guards)
            {
                guard.Suspect(NameIn(registry, service), HostPort.Of(url), cause);
            }
        }
    }

    /// <inheritdoc cref="AddressGuard.CheckAsync"/>
    public async Task<SuspectAddressException?> CheckAsync(string service, Uri url, CancellationToken cancellationToken)
    {
        foreach (var (registry, guard) in _guards)
        {
            if (guard.HasSuspects && await guard.CheckAsync(NameIn(registry, service), HostPort.Of(url), cancellationToken) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        _guards.SelectMany(one => new[] { one.Guard.RunAsync(stoppingToken), FollowAsync(one.Registry, one.Guard, stoppingToken) }));

    /// <summary>A local service also uses the instances of other sites.</summary>
    private string NameIn(string registry, string service) =>
        registries.Names.IsSite(registry) && registries.Names.Split(service).Registry.Length == 0
            ? RegistryState.Qualify(service, registry)
            : service;

    private async Task FollowAsync(string registry, AddressGuard guard, CancellationToken stoppingToken)
    {
        var before = new RegistryState(registry);
        await foreach (var (state, changed, _, isReload) in view.CopyOf(registry).UpdatesAsync(stoppingToken))
        {
            foreach (var service in isReload ? before.Services.Keys.Union(state.Services.Keys) : changed)
            {
                guard.Update(service, state.Services.GetValueOrDefault(service, RegistryState.NoInstances).Values, before.IsLive);
            }

            before = state;
        }
    }
}
