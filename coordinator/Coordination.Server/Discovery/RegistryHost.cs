using System.Diagnostics.Metrics;
using Coordination.Api.Local;
using Coordination.Client;
using Coordination.Discovery;
using Coordination.Partitioning.Memory;
using Coordination.Recipes;
using Coordination.Server.Metrics;

namespace Coordination.Server.Discovery;

/// <summary>Keeps a copy of the registry while the member serves clients, for everything that offers services without a library.</summary>
internal sealed class RegistryHost(
    NodeOptions options, RegistryUser user, LocalClients clients, ClientMemory memory, TimeProvider time, IMeterFactory meters,
    ILogger<RegistryHost> logger) : BackgroundService
{
    private const string Advice = "While authentication is enabled, the user of --registry-user needs permission to read it.";

    private static readonly TimeSpan CreationPause = TimeSpan.FromSeconds(5);

    /// <summary>Gets the client of the <see cref="RegistryUser"/>.</summary>
    public CoordinationClient Client { get; } = user.Name is { } name ? clients.Get(name) : clients.Anonymous;

    public RegistryCopy Copy { get; } = new(string.Empty, ServiceRegistry.PrefixDefault, RegistryCopy.KeepDefault, time, logger);

    /// <summary>Gets the current content. While the user may not read the registry, the clients of this member may not either.</summary>
    public RegistryContent Content => Copy.Current is { IsLive: true, Failure: not RequestRefusedException } state
        ? new RegistryContent(state.WeightedServices, IsComplete: true)
        : RegistryContent.Unknown;

    /// <inheritdoc/>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        meters.Create(NodeMetrics.MeterName).CreateObservableGauge(
            "coordination_registry_refused", () => user.IsRefused ? 1 : 0, null,
            "1 while DNS, lists, health checks or Consul's API are on, and their user is missing or lacks a permission.");

        // The parts that start after this one use the same client.
        await user.TryCreateAsync();
        await base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!await user.TryCreateAsync())
        {
            await Task.Delay(CreationPause, time, stoppingToken);
        }

        // Health checks alone need no splits.
        var splits = options.Dns.Listen.Count + options.ListsListen.Count + options.ConsulListen.Count > 0
            ? new SplitFollower(Client.Root, ServiceRegistry.PrefixDefault, time, logger)
            : null;
        var follower = new RegistryFollower(Copy, Client.Root, time, logger)
        {
            Advice = Advice,
            Limits = () => new RegistryLimit(memory, logger),
            Splits = splits,
        };
        await Task.WhenAll(follower.RunAsync(stoppingToken), splits?.RunAsync(stoppingToken) ?? Task.CompletedTask);
    }
}
