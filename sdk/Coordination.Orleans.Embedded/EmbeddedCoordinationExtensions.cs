using Coordination.Client;
using Coordination.Orleans;
using Coordination.Orleans.Embedded;
using Coordination.Silo.Gateway;
using Coordination.Silo.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime;

namespace Orleans.Hosting;

/// <summary>Lets the silos of an application store their data themselves.</summary>
public static class EmbeddedCoordinationExtensions
{
    /// <summary>The time in which a store that history has filled accepts writes again. Orleans' calls time out after 30 seconds.</summary>
    private static readonly TimeSpan SpaceWait = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Runs a member of a replicated store in this process, and keeps the membership, the reminders and the states of grains in it. The
    /// data are available while a majority of the processes run. Adds a <see cref="CoordinationClient"/> for the application, unless it has
    /// one.
    /// </summary>
    /// <param name="builder">The silo.</param>
    /// <param name="configure">Sets the options. The default is a single process.</param>
    /// <exception cref="OrleansConfigurationException">An option is missing or invalid.</exception>
    /// <example><code>
    /// silo.UseEmbeddedCoordination(store =&gt;
    /// {
    ///     store.Address = new Uri("http://10.0.0.1:2380");
    ///     store.InitialMembers.Add(new Uri("http://10.0.0.1:2380"));
    ///     store.InitialMembers.Add(new Uri("http://10.0.0.2:2380"));
    ///     store.InitialMembers.Add(new Uri("http://10.0.0.3:2380"));
    /// });
    /// </code></example>
    public static ISiloBuilder UseEmbeddedCoordination(
        this ISiloBuilder builder, Action<EmbeddedCoordinationOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new EmbeddedCoordinationOptions();
        configure?.Invoke(options);
        NodeOptionsTranslator.Check(options);

        builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<EmbeddedNode>(services, options));
        builder.Services.AddHostedService(static services => services.GetRequiredService<EmbeddedNode>());
        builder.Services.TryAddSingleton(static services => services.GetRequiredService<EmbeddedNode>().CreateClient());
        Coordination.Client.ClientServices.AddTo(builder.Services);
        ReplicaGrains.AddTo(builder, static services => services.GetRequiredService<EmbeddedNode>().Hosting);
        ApplicationGateway.CheckSenders(builder);
        builder.AddIncomingGrainCallFilter<ClientCallFilter>();
        if (options.HasDataDirectory)
        {
            // Silos of earlier releases find members by this name. As the first setting, it gives way to any other.
            builder.Services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<SiloOptions>>(
                new ConfigureOptions<SiloOptions>(silo => silo.SiloName = NodeOptionsTranslator.NameOf(options))));
        }

        if (options.Address is not null || options.HasSeeds)
        {
            CallDrain.AddTo(builder);
            builder.AddGrainService<StoreAccessService>();
        }

        // A silo that joins waits for the silos of killed processes, until they have not written a sign of life for three of these periods.
        builder.Configure<ClusterMembershipOptions>(static cluster => cluster.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(5));
        builder.Services.AddProviderOptions<CoordinationClusteringOptions>(
            string.Empty, "Clustering", static clustering => clustering.Client = ClientOf);
        builder.Services.AddSingleton(static services => new EmbeddedMembershipTable(
            CoordinationSiloBuilderExtensions.CreateMembershipTable(services),
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        builder.Services.AddSingleton<IMembershipTable>(static services => services.GetRequiredService<EmbeddedMembershipTable>());
        StatePartitions.AddTo(builder.Services, options);
        builder.Services.ConfigureAll<CoordinationGrainStorageOptions>(static storage => storage.SpaceWait = SpaceWait);
        builder.Services.PostConfigureAll<CoordinationGrainStorageOptions>(SetDefaultClient);
        builder.Services.PostConfigureAll<CoordinationGrainDirectoryOptions>(SetDefaultClient);
        return builder.AddEndedSiloDetector()
            .AddCoordinationGrainStorageAsDefault(static storage => storage.Client = ClientOf)
            .UseCoordinationReminders(static reminders => reminders.Client = ClientOf);
    }

    /// <summary>
    /// Finds the gateways of a cluster whose silos use <see cref="UseEmbeddedCoordination"/> with seeds, also after all silos were
    /// replaced. The client reads the membership at the ports of the members, so it needs the same trust as a silo. Its start waits up
    /// to two minutes for the first silo.
    /// </summary>
    /// <param name="builder">The client.</param>
    /// <param name="configure">Sets the seeds.</param>
    /// <exception cref="OrleansConfigurationException">The seeds are missing or invalid.</exception>
    public static IClientBuilder UseEmbeddedCoordinationClustering(this IClientBuilder builder, Action<EmbeddedClusteringOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new EmbeddedClusteringOptions();
        configure(options);
        NodeOptionsTranslator.CheckUrls(options.Seeds);
        if (options is { Seeds.Count: 0, FindSeeds: null })
        {
            throw new OrleansConfigurationException($"{nameof(options.Seeds)} is empty. Set it to the seeds of the silos.");
        }

        // A rolling deploy can replace all gateways within Orleans' default of a minute.
        builder.Configure<GatewayOptions>(static gateways => gateways.GatewayListRefreshPeriod = 2 * CallDrain.Duration);
        builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<GatewayStore>(services, options));
        return builder.UseCoordinationClustering(static clustering =>
        {
            clustering.Client = static services => services.GetRequiredService<GatewayStore>().Client;

            // Clients are often deployed together with the silos, and the store serves only when those run.
            clustering.GatewayWait = TimeSpan.FromMinutes(2);
        });
    }

    private static void SetDefaultClient(CoordinationProviderOptions provider) =>
        provider.Client ??= static services => services.GetRequiredService<EmbeddedNode>().GetProviderClient();

    private static CoordinationClient ClientOf(IServiceProvider services) => services.GetRequiredService<EmbeddedNode>().Client;
}
