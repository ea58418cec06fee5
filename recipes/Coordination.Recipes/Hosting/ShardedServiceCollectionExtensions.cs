using System.Diagnostics.CodeAnalysis;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds work to a host that is divided among all its processes.</summary>
public static class ShardedServiceCollectionExtensions
{
    /// <summary>
    /// Adds work with a fixed number of shards. Each shard has one owner at a time, and the processes own equal shares. When a process
    /// starts or stops, only the shards that must move do so. Uses the host's <see cref="CoordinationClient"/>.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the service and of its options. An application needs the grant <c>campaign</c> for it.</param>
    /// <param name="shards">The number of shards, from 1 to 1,024.</param>
    /// <param name="work">The work of one shard, with the services of a new scope. It must stop when its token is cancelled.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a sharded service with that name.</exception>
    /// <example><code>
    /// builder.Services.AddShardedService("outbox", 64, (services, shard, token) =>
    ///     services.GetRequiredService&lt;Outbox&gt;().SendAsync(shard, token));
    /// </code></example>
    public static OptionsBuilder<ShardedServiceSettings> AddShardedService(
        this IServiceCollection services, string name, int shards, Func<IServiceProvider, Shard, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        var options = HostedRecipes.Add<ShardedService, ShardedServiceSettings>(services, name, (provider, settings) => new(
            HostedRecipes.StoreOf(provider),
            name,
            settings,
            (shard, token) => WorkAsync(provider, shard, token),
            provider.GetRequiredService<ILogger<ShardedService>>()));
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<ShardedServiceSettings>, ShardedServiceSettingsValidator>());
        return options.Configure(settings => settings.Shards = shards);

        async Task WorkAsync(IServiceProvider provider, Shard shard, CancellationToken token)
        {
            var scope = provider.CreateAsyncScope();
            await using var disposal = scope.ConfigureAwait(false);
            await work(scope.ServiceProvider, shard, token).ConfigureAwait(false);
        }
    }

    /// <summary>Adds a sharded service whose work is a class. The class is registered as a scoped service.</summary>
    /// <typeparam name="TWork">The work.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the service and of its options.</param>
    /// <param name="shards">The number of shards, from 1 to 1,024.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a sharded service with that name.</exception>
    public static OptionsBuilder<ShardedServiceSettings> AddShardedService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services, string name, int shards)
        where TWork : class, IShardWork
    {
        services.TryAddScoped<TWork>();
        return services.AddShardedService(
            name, shards, (provider, shard, token) => provider.GetRequiredService<TWork>().RunAsync(shard, token));
    }
}
