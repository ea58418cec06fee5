using Coordination.Api.Local;
using Coordination.Client;
using Coordination.Discovery;
using Coordination.Partitioning.Memory;
using Coordination.Recipes;

namespace Coordination.Server.Discovery;

/// <summary>Keeps a copy of the registry while the member serves clients, for everything that offers services without a library.</summary>
internal sealed class RegistryHost(
    NodeOptions options, LocalClients clients, ClientMemory memory, TimeProvider time, ILogger<RegistryHost> logger) : BackgroundService
{
    private const string Advice = "While authentication is enabled, the user of --registry-user needs permission to read it.";

    /// <summary>Gets the client of the user of <c>--registry-user</c>.</summary>
    public CoordinationClient Client { get; } = options.RegistryUser is { Length: > 0 } user ? clients.Get(user) : clients.Anonymous;

    public RegistryCopy Copy { get; } = new(string.Empty, ServiceRegistry.PrefixDefault, RegistryCopy.KeepDefault, time, logger);

    /// <summary>Gets the current content. While the user may not read the registry, the clients of this member may not either.</summary>
    public RegistryContent Content => Copy.Current is { IsLive: true, Failure: not RequestRefusedException } state
        ? new RegistryContent(state.WeightedServices, IsComplete: true)
        : RegistryContent.Unknown;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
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
        return Task.WhenAll(follower.RunAsync(stoppingToken), splits?.RunAsync(stoppingToken) ?? Task.CompletedTask);
    }
}
