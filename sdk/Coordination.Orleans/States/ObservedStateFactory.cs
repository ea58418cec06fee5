using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans;

/// <summary>Creates the states that grains declare, as an <see cref="ObservedState{T}"/> if an earlier one has the same key.</summary>
internal sealed class ObservedStateFactory : IPersistentStateFactory
{
    private readonly PersistentStateFactory _standard = new();

    /// <summary>Replaces Orleans' factory. A factory of the application stays in place, and then every read counts as seen.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (services.LastOrDefault(static service => service.ServiceType == typeof(IPersistentStateFactory) && !service.IsKeyedService)
            is { } factory && factory.ImplementationType == typeof(PersistentStateFactory))
        {
            services[services.IndexOf(factory)] = ServiceDescriptor.Singleton<IPersistentStateFactory, ObservedStateFactory>();
        }
    }

    /// <inheritdoc/>
    public IPersistentState<TState> Create<TState>(IGrainContext context, IPersistentStateConfiguration config)
    {
        var state = _standard.Create<TState>(context, config);
        var storage = string.IsNullOrWhiteSpace(config.StorageName)
            ? context.ActivationServices.GetService<IGrainStorage>()
            : context.ActivationServices.GetKeyedService<IGrainStorage>(config.StorageName);
        if ((storage as CoordinationGrainStorage)?.GetUse?.Invoke(context, config.StateName) is not { IsFirst: false } use)
        {
            return state;
        }

        use.IsObserved = true;
        return new ObservedState<TState>(state, use);
    }
}
