using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Coordination.Recipes;

/// <summary>Adds the four interfaces of a client. <see cref="ClientServices"/> finds this class by its name.</summary>
internal sealed class RecipeServices : ClientServices
{
    public override void Add(IServiceCollection services, string? key)
    {
        TryAdd(static (store, _) => store.Locks);
        TryAdd(static (store, _) => store.Elections);
        TryAdd(static (store, _) => store.Services);

        // The host's queues belong to the default client.
        TryAdd((store, provider) =>
            key is null ? new CoordinationQueues(store, provider.GetKeyedService<DistributedQueue>) : store.Queues);

        void TryAdd<T>(Func<CoordinationNamespace, IServiceProvider, T> create)
            where T : class => services.TryAdd(key is null
                ? ServiceDescriptor.Singleton(provider => create(HostedRecipes.StoreOf(provider), provider))
                : ServiceDescriptor.KeyedSingleton(
                    key, (provider, _) => create(provider.GetRequiredKeyedService<CoordinationClient>(key).Root, provider)));
    }
}
