using System.Diagnostics.CodeAnalysis;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds jobs to a host that run once per period in the whole application.</summary>
public static class JobServiceCollectionExtensions
{
    /// <summary>
    /// Adds a job. Each of its runs starts in one of the processes that have the job. Uses the host's <see cref="CoordinationClient"/>.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the job and of its options.</param>
    /// <param name="schedule">
    /// A cron expression, such as <c>0 2 * * *</c> for each day at 2:00, or an interval, such as <c>00:15:00</c>; see
    /// <see cref="ScheduledJobSettings.Schedule"/>.
    /// </param>
    /// <param name="work">The work, with the services of a new scope.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a job with that name.</exception>
    /// <example><code>
    /// builder.Services.AddScheduledJob("report", "0 2 * * *", (services, run, token) =>
    ///         services.GetRequiredService&lt;Reports&gt;().SendAsync(run.ScheduledTime, token))
    ///     .Configure(job => job.TimeZone = "Europe/Berlin");
    /// </code></example>
    public static OptionsBuilder<ScheduledJobSettings> AddScheduledJob(
        this IServiceCollection services, string name, string schedule, Func<IServiceProvider, ScheduledRun, CancellationToken, Task> work)
    {
        ArgumentException.ThrowIfNullOrEmpty(schedule);
        ArgumentNullException.ThrowIfNull(work);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<ScheduledJobSettings>, ScheduledJobSettingsValidator>());
        return HostedRecipes.Add<ScheduledJobService, ScheduledJobSettings>(services, name, (provider, settings) => new ScheduledJobService(
            HostedRecipes.StoreOf(provider),
            settings.Job ?? JobRun.Prefix + name,
            settings,
            async (run, token) =>
            {
                var scope = provider.CreateAsyncScope();
                await using var disposal = scope.ConfigureAwait(false);
                await work(scope.ServiceProvider, run, token).ConfigureAwait(false);
            },
            provider.GetService<TimeProvider>() ?? TimeProvider.System,
            provider.GetRequiredService<ILogger<ScheduledRun>>())
        {
            HostStopping = provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None,
            Application = settings.Job is null ? provider.GetService<IHostEnvironment>()?.ApplicationName : null,
        }).Configure(settings => settings.Schedule = schedule);
    }

    /// <summary>Adds a job whose work is a class. The class is registered as a scoped service.</summary>
    /// <typeparam name="TWork">The work.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the job and of its options.</param>
    /// <param name="schedule">A cron expression or an interval; see <see cref="ScheduledJobSettings.Schedule"/>.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a job with that name.</exception>
    public static OptionsBuilder<ScheduledJobSettings> AddScheduledJob<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services, string name, string schedule)
        where TWork : class, IScheduledWork
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddScoped<TWork>();
        return services.AddScheduledJob(
            name, schedule, static (provider, run, token) => provider.GetRequiredService<TWork>().RunAsync(run, token));
    }
}
