using k8s;
using Orleans.Configuration;
using Orleans.Dashboard;

namespace OrleansCluster;

/// <summary>A silo. All silos have the same configuration, apart from their own addresses and folders.</summary>
internal static class BankSilo
{
    public static string FolderOf(int number) => $"accounts/{number}";

    public static IHost Build(int number, Settings settings)
    {
        var ports = settings.Ports;
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Coordination.Server.Elastic", LogLevel.Information);

        // The show stops three voters together. On a busy machine, replacing them can exceed the default timeout.
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromMinutes(2));
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(ports.AddressOf(number), ports.SiloOf(number).Port, ports.GatewayOf(number).Port);
            silo.AddDashboard();
            silo.UseEmbeddedCoordination(store =>
            {
                store.DataDirectory = FolderOf(number);
                store.Address = ports.StoreOf(number);
                store.FindSeeds = _ => Task.FromResult(ports.Seeds);
                store.ConfigureNode = node => node with { PeerTls = settings.Certificates?.Store ?? node.PeerTls };

                // The default is 15 seconds, which is long for an example.
                store.ReplaceAfter = TimeSpan.FromSeconds(3);
            });

            if (settings.Certificates is { } certificates)
            {
                silo.UseTls(certificates.SecureOrleans);
            }

            if (settings.Kubeconfig is { } kubeconfig)
            {
                // In a real pod, UseKubernetesHosting() needs no options: it finds the API server, and listens on all interfaces.
                silo.UseKubernetesHosting(options => options.Configure(hosting =>
                    hosting.GetClientConfiguration = () => KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig)));
                silo.Configure<EndpointOptions>(endpoints =>
                {
                    endpoints.SiloListeningEndpoint = ports.SiloOf(number);
                    endpoints.GatewayListeningEndpoint = ports.GatewayOf(number);
                });
            }
        });
        return builder.Build();
    }
}
