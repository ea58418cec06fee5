namespace Coordination.Proxy;

/// <summary>Registers the services for upstream connections and TCP forwarding.</summary>
internal static class ConnectionServices
{
    /// <summary>Adds the services. Hosted services start in this order: ports open after discovery has loaded the destinations.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<OutgoingTls>();
        services.AddSingleton<TlsReloader>();
        services.AddHostedService(provider => provider.GetRequiredService<TlsReloader>());

        services.AddSingleton<ConnectionCounts>();
        services.AddSingleton<OutlierEjection>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ServiceBalancer>(provider, Random.Shared));
        services.AddSingleton<InstancePicker>();
        services.AddSingleton<ConnectionCloser>();
        services.AddHostedService(provider => provider.GetRequiredService<ConnectionCloser>());
        services.AddSingleton<Func<TcpSelection, ITargetSource>>(
            provider => selection => ActivatorUtilities.CreateInstance<ServiceTargets>(provider, selection));

        services.AddSingleton<StoreMembers>();
        services.AddSingleton<StoreProbe>();
        services.AddSingleton<StoreMonitor>();
        services.AddHostedService(provider => provider.GetRequiredService<StoreMonitor>());
        services.AddSingleton<TcpMetrics>();
        services.AddSingleton<TcpRelays>();
        services.AddSingleton<ConnectionsView>();
        services.AddHostedService(provider => provider.GetRequiredService<TcpRelays>());
        services.AddDiscovery();
    }
}
