using System.Diagnostics.CodeAnalysis;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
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
        var election = HostedElection.Of(services, name);
        if (election.Work is not null)
        {
            HostedRecipes.RequireNew<LeaderService>(services, name);
        }

        election.Work = work;
        return services.AddOptions<LeaderServiceSettings>(name);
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
    /// Lets the instance take part in the election of its service. The proxy then sends requests to the leader, and DNS, the lists and
    /// <c>HttpClient</c> find it. The instance is a candidate while it is neither critical nor draining. If the host has a leader service
    /// or election with the same name, they share the leadership.
    /// </summary>
    /// <param name="registration">The result of <c>AddServiceRegistration</c>.</param>
    /// <param name="configure">Fills the settings of the election; null for the default.</param>
    /// <param name="name">The name of the election, as for <c>AddLeaderService</c>; null for that of the registration.</param>
    /// <example><code>
    /// builder.Services.AddServiceRegistration("orders").WithLeaderElection();
    /// </code></example>
    public static OptionsBuilder<ServiceRegistrationSettings> WithLeaderElection(
        this OptionsBuilder<ServiceRegistrationSettings> registration, Action<LeaderServiceSettings>? configure = null, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(registration);
        var election = HostedElection.Of(registration.Services, name ?? registration.Name);
        election.Registrations.Add(registration.Name);
        if (configure is not null)
        {
            registration.Services.Configure(election.Name, configure);
        }

        return registration.Configure<IOptionsMonitor<LeaderServiceSettings>>(
            (settings, elections) => settings.Election = election.GetName(elections.Get(election.Name)).Full);
    }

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
