using Coordination.Orleans;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Runtime;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Orleans.Hosting;

/// <summary>
/// Keeps the membership, states, reminders and grain directory of an Orleans cluster in the coordinator or in etcd. All of them use the
/// <see cref="Coordination.Client.CoordinationClient"/> that is registered in the host, unless their options name another one.
/// </summary>
public static class CoordinationSiloBuilderExtensions
{
    /// <summary>
    /// Adds a <see cref="CoordinationClient"/> that reaches the store through the grains of this silo's cluster, which must use
    /// <c>UseEmbeddedCoordination</c>. It replaces the client that the silo had, and serves while the silo is active.
    /// </summary>
    /// <param name="builder">The silo.</param>
    /// <param name="configure">Sets a user, a namespace or timeouts.</param>
    public static ISiloBuilder AddCoordinationClient(this ISiloBuilder builder, Action<CoordinationClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        GrainClient.Add(builder.Services, configure);
        return builder;
    }

    /// <summary>Keeps the membership of the cluster in the store, and declares silos dead as soon as their processes end.</summary>
    /// <param name="builder">The silo.</param>
    /// <param name="configure">Sets the options; null for the default.</param>
    public static ISiloBuilder UseCoordinationClustering(
        this ISiloBuilder builder, Action<CoordinationClusteringOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddProviderOptions(string.Empty, "Clustering", configure);
        builder.Services.AddSingleton<IMembershipTable>(CreateMembershipTable);
        return builder.AddEndedSiloDetector();
    }

    /// <summary>Stores the states of grains that name no other storage.</summary>
    /// <param name="builder">The silo.</param>
    /// <param name="configure">Sets the options; null for the default.</param>
    public static ISiloBuilder AddCoordinationGrainStorageAsDefault(
        this ISiloBuilder builder, Action<CoordinationGrainStorageOptions>? configure = null) =>
        builder.AddCoordinationGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, configure);

    /// <summary>Adds a grain storage.</summary>
    /// <param name="builder">The silo.</param>
    /// <param name="name">The name by which grains choose the storage. It is not part of the keys: set a prefix to separate them.</param>
    /// <param name="configure">Sets the options; null for the default.</param>
    public static ISiloBuilder AddCoordinationGrainStorage(
        this ISiloBuilder builder, string name, Action<CoordinationGrainStorageOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddProviderOptions(name, $"Grain storage '{name}'", configure);
        builder.Services.TryAddEnumerable(ServiceDescriptor.Transient<
            IPostConfigureOptions<CoordinationGrainStorageOptions>,
            DefaultStorageProviderSerializerOptionsConfigurator<CoordinationGrainStorageOptions>>());
        builder.Services.TryAddSingleton<SharedStateKeys>();
        ObservedStateFactory.AddTo(builder.Services);
        var registered = builder.Services;
        registered.AddGrainStorage(name, (services, name) =>
        {
            var options = services.GetRequiredService<IOptionsMonitor<CoordinationGrainStorageOptions>>().Get(name);
            var keys = ProviderStore.OfService(services, options, ProviderStore.States);
            var shared = services.GetRequiredService<SharedStateKeys>();
            var number = shared.Add(keys);
            var isAlone = registered.Count(static service => service.IsKeyedService && service.ServiceType == typeof(IGrainStorage)) == 1;
            return new CoordinationGrainStorage(
                new StateStore(keys), options.GrainStorageSerializer, services.GetRequiredService<IActivatorProvider>(),
                services.GetRequiredService<IGrainContextAccessor>(), options.SpaceWait)
            {
                GetUse = isAlone ? null : (activation, state) => StateUse.Of(activation, name, (number, state)),
                GetOutsideUse = isAlone ? null : (type, state) => shared.UseFromOutside(type, name, (number, state)),
            };
        });
        return builder;
    }

    /// <summary>Stores reminders.</summary>
    /// <param name="builder">The silo.</param>
    /// <param name="configure">Sets the options; null for the default.</param>
    public static ISiloBuilder UseCoordinationReminders(
        this ISiloBuilder builder, Action<CoordinationReminderOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddReminders();
        builder.Services.AddProviderOptions(string.Empty, "Reminders", configure);
        builder.Services.AddSingleton<IReminderTable>(static services => new CoordinationReminderTable(ProviderStore.OfService(
            services, services.GetRequiredService<IOptions<CoordinationReminderOptions>>().Value, "reminders")));
        return builder;
    }

    /// <summary>Adds a grain directory.</summary>
    /// <param name="builder">The silo.</param>
    /// <param name="name">The name by which grains choose the directory, with <c>[GrainDirectory("name")]</c>.</param>
    /// <param name="configure">Sets the options; null for the default.</param>
    public static ISiloBuilder AddCoordinationGrainDirectory(
        this ISiloBuilder builder, string name, Action<CoordinationGrainDirectoryOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddProviderOptions(name, $"Grain directory '{name}'", configure);
        builder.Services.AddGrainDirectory(name, static (services, name) => new CoordinationGrainDirectory(ProviderStore.OfCluster(
            services, services.GetRequiredService<IOptionsMonitor<CoordinationGrainDirectoryOptions>>().Get(name),
            ProviderStore.Directory)));
        return builder;
    }

    /// <summary>Creates the membership table of <see cref="UseCoordinationClustering"/>.</summary>
    internal static CoordinationMembershipTable CreateMembershipTable(IServiceProvider services) =>
        new(MembershipStoreOf(services), services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId);

    /// <summary>Adds the options of a provider and their validation, and prepares the host for grains that use a client.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="name">The name of the options; empty for unnamed options.</param>
    /// <param name="provider">The provider, for messages.</param>
    /// <param name="configure">Sets the options.</param>
    internal static void AddProviderOptions<T>(this IServiceCollection services, string name, string provider, Action<T>? configure)
        where T : CoordinationProviderOptions
    {
        GrainClients.AddTo(services);
        ExceptionTypes.AddTo(services);
        services.AddOptions<T>(name).Configure(options => configure?.Invoke(options));
        services.AddSingleton<IConfigurationValidator>(host => new ProviderValidator(
            host, host.GetRequiredService<IOptionsMonitor<T>>().Get(name), provider));
    }

    /// <summary>Adds the <see cref="EndedSiloDetector"/>.</summary>
    internal static ISiloBuilder AddEndedSiloDetector(this ISiloBuilder builder)
    {
        builder.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(static host => host.GetRequiredService<EndedSiloDetector>());
        builder.Services.AddSingleton(static host => ActivatorUtilities.CreateInstance<EndedSiloDetector>(host, MembershipStoreOf(host)));
        return builder.Configure<SiloConnectionOptions>(SiloConnections.Observe);
    }

    private static ProviderStore MembershipStoreOf(IServiceProvider services) => ProviderStore.OfCluster(
        services, services.GetRequiredService<IOptions<CoordinationClusteringOptions>>().Value, ProviderStore.Membership);
}
