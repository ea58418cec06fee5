using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Collects the work and the registrations of one <see cref="LeaderService"/>, which a host adds in any order.</summary>
internal sealed class HostedElection(string name)
{
    public string Name => name;

    /// <summary>Gets or sets the work of the leader; null if it only serves requests.</summary>
    public Func<IServiceProvider, Leadership, CancellationToken, Task>? Work { get; set; }

    /// <summary>Gets the names of the registrations that announce the leadership.</summary>
    public List<string> Registrations { get; } = [];

    /// <summary>Returns the election with a name, and adds it with its hosted service if the host has none.</summary>
    public static HostedElection Of(IServiceCollection services, string name)
    {
        ArgumentNullException.ThrowIfNull(services);
        var all = services.Where(static service => service.ServiceType == typeof(HostedElection))
            .Select(static service => (HostedElection)service.ImplementationInstance!);
        if (all.FirstOrDefault(one => one.Name == name) is { } known)
        {
            return known;
        }

        var election = new HostedElection(name);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<LeaderServiceSettings>, LeaderServiceSettingsValidator>());
        HostedRecipes.Add<LeaderService, LeaderServiceSettings>(services, name, election.Create);
        services.AddSingleton(election);
        return election;
    }

    /// <summary>Returns the traffic of the host's elections that are connected with a registration.</summary>
    /// <param name="provider">The host's services.</param>
    /// <param name="name">The name of one election; null for all.</param>
    public static LeaderTraffic[] GetTraffic(IServiceProvider provider, string? name) =>
    [
        .. provider.GetServices<HostedElection>()
            .Where(election => election.Registrations.Count > 0 && (name ?? election.Name) == election.Name)
            .Select(election => provider.GetRequiredKeyedService<LeaderService>(election.Name).Traffic!),
    ];

    /// <summary>Returns the name of the election in the store.</summary>
    public ElectionName GetName(LeaderServiceSettings settings) =>
        settings.Election is { } election ? new(election, null) : ElectionName.OfService(name);

    private LeaderService Create(IServiceProvider provider, LeaderServiceSettings settings)
    {
        var logger = provider.GetRequiredService<ILogger<LeaderService>>();
        var options = new ElectionOptions { TimeToLive = settings.TimeToLive, Priority = settings.Priority };
        var campaign = new NamedCampaign(HostedRecipes.StoreOf(provider), GetName(settings), options, logger);
        var timing = new LeaderServiceOptions { StopMargin = settings.StopMargin, RetryDelay = settings.RetryDelay };
        RegistrationService[] registrations = [.. Registrations.Select(provider.GetRequiredKeyedService<RegistrationService>)];
        return new(campaign.Full, settings.Proposal, WorkAsync, logger, timing)
        {
            Campaign = campaign.RunAsync,
            Traffic = registrations.Length == 0 ? null : new LeaderTraffic(registrations, settings.HandoverTimeout),
            ProposesId = settings.HasDefaultProposal,
        };

        async Task WorkAsync(Leadership leadership, CancellationToken token)
        {
            var scope = provider.CreateAsyncScope();
            await using var disposal = scope.ConfigureAwait(false);
            await (Work?.Invoke(scope.ServiceProvider, leadership, token) ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }
}
