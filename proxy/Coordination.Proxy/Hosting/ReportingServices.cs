using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy;

/// <summary>Registers the services with which a proxy writes to the store, or reads what other proxies have written.</summary>
internal static class ReportingServices
{
    /// <summary>Adds the reports about instances, drains, problems and the proxy's own state.</summary>
    public static void AddReports(this IServiceCollection services)
    {
        services.AddSingleton<ProxyIdentity>();
        services.AddSingleton<ReceivedReports>();
        services.AddHostedService<ReportFollower>();
        services.AddHostedService<HealthReporter>();
        services.AddHostedService<DrainReporter>();
        services.AddSingleton<InstanceFigures>();
        services.AddSingleton<RequestHistory>();
        services.AddSingleton<StatusWriter>();
        services.AddHostedService<StatusPublisher>();
        services.AddSingleton<ServiceFailures>();
        services.AddSingleton<ProblemView>();
        services.AddSingleton<ProxyPresence>();
        services.AddHostedService<ProblemReporter>();
    }

    public static void AddSites(this IServiceCollection services)
    {
        services.AddSingleton<SiteSelection>();
        services.AddHostedService<SiteReporter>();
    }

    public static void AddRollouts(this IServiceCollection services)
    {
        services.AddSingleton<RolloutCounters>();
        services.AddSingleton<RolloutFollower>();
        services.AddHostedService<RolloutDriver>();
        services.AddHostedService<RolloutSupersession>();
        services.AddHostedService<SplitPublisher>();
    }
}
