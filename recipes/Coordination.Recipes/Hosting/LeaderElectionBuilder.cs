using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Adds the hosted services of an election that was added with <c>services.AddLeaderElection</c>.</summary>
public sealed class LeaderElectionBuilder
{
    private readonly List<Func<IServiceProvider, IHostedService>> _factories = [];

    internal LeaderElectionBuilder(IServiceCollection services, string name) => Settings = services.AddLeaderService(
        name,
        (provider, leadership, token) =>
            new LeaderHostedServices(_factories, TimeProvider.System).RunAsync(provider, leadership.LostToken, token));

    /// <summary>Gets the settings of the election, to configure them in code or bind them to configuration.</summary>
    public OptionsBuilder<LeaderServiceSettings> Settings { get; }

    /// <summary>
    /// Adds a hosted service that starts when this process becomes the leader, and stops before it no longer is. Each leadership gets a new
    /// instance, from a scope of its own.
    /// </summary>
    /// <typeparam name="TService">The service, for example a <see cref="BackgroundService"/>.</typeparam>
    public LeaderElectionBuilder AddHostedService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>()
        where TService : class, IHostedService
    {
        _factories.Add(static provider => ActivatorUtilities.CreateInstance<TService>(provider));
        return this;
    }
}
