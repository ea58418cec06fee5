using System.Diagnostics.CodeAnalysis;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds work to a host that runs in only one process at a time.</summary>
public static class LeaderServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="LeaderService"/>: the work runs while this process leads the election. Any number of them can be added, each with
    /// its own name. Uses the host's <see cref="CoordinationClient"/>.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the service, of its options, and, unless set otherwise, of its election.</param>
    /// <param name="work">
    /// The work, with the services of a new scope. Its token is cancelled shortly before the leadership ends, and when the host stops.
    /// </param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a leader service with that name.</exception>
    /// <example><code>
    /// builder.Services.AddLeaderService("report", (services, leadership, token) =>
    ///         services.GetRequiredService&lt;ReportJob&gt;().RunAsync(leadership, token))
    ///     .BindConfiguration("Report");
    /// </code></example>
    public static OptionsBuilder<LeaderServiceSettings> AddLeaderService(
        this IServiceCollection services, string name, Func<IServiceProvider, Leadership, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<LeaderServiceSettings>, LeaderServiceSettingsValidator>());
        return HostedRecipes.Add<LeaderService, LeaderServiceSettings>(services, name, (provider, settings) => new LeaderService(
            new Election(
                HostedRecipes.StoreOf(provider),
                settings.Election ?? $"elections/{name}",
                new ElectionOptions { TimeToLive = settings.TimeToLive, Priority = settings.Priority }),
            settings.Proposal,
            async (leadership, token) =>
            {
                var scope = provider.CreateAsyncScope();
                await using var disposal = scope.ConfigureAwait(false);
                await work(scope.ServiceProvider, leadership, token).ConfigureAwait(false);
            },
            provider.GetRequiredService<ILogger<LeaderService>>(),
            new LeaderServiceOptions { StopMargin = settings.StopMargin, RetryDelay = settings.RetryDelay }));
    }

    /// <summary>Adds a <see cref="LeaderService"/> whose work is a class. The class is registered as a scoped service.</summary>
    /// <typeparam name="TWork">The work.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the service, of its options, and, unless set otherwise, of its election.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a leader service with that name.</exception>
    public static OptionsBuilder<LeaderServiceSettings> AddLeaderService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services, string name)
        where TWork : class, ILeaderWork
    {
        services.TryAddScoped<TWork>();
        return services.AddLeaderService(
            name, (provider, leadership, token) => provider.GetRequiredService<TWork>().RunAsync(leadership, token));
    }

    /// <summary>
    /// Adds an election whose leader runs hosted services. They need no changes: what runs in every process today can run in one of them.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the election's options, and, unless set otherwise, of the election.</param>
    /// <returns>An object that adds the hosted services.</returns>
    /// <exception cref="ArgumentException">The host already has a leader service or election with that name.</exception>
    /// <example><code>
    /// builder.Services.AddLeaderElection("reports").AddHostedService&lt;ReportWorker&gt;();
    /// </code></example>
    public static LeaderElectionBuilder AddLeaderElection(this IServiceCollection services, string name) => new(services, name);

    /// <summary>
    /// Adds a <see cref="LeaderService"/> that the program creates. .NET's generic method with this name would ignore all services of a
    /// type after the first; the compiler prefers this method, which adds them all. <c>AddLeaderService</c> is shorter.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="implementationFactory">Creates the service.</param>
    public static IServiceCollection AddHostedService(
        this IServiceCollection services, Func<IServiceProvider, LeaderService> implementationFactory) =>
        services.AddSingleton<IHostedService>(implementationFactory);
}
