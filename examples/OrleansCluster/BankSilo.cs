using System.Net;
using Orleans.Dashboard;

namespace OrleansCluster;

/// <summary>A silo. All silos have the same configuration, apart from their own addresses and folders.</summary>
internal static class BankSilo
{
    public static string FolderOf(int number) => $"accounts/{number}";

    public static IHost Build(int number, Ports ports)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Coordination.Server.Elastic", LogLevel.Information);
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(IPAddress.Loopback, ports.SiloOf(number), ports.GatewayOf(number));
            silo.AddDashboard();
            silo.UseEmbeddedCoordination(store =>
            {
                store.DataDirectory = FolderOf(number);
                store.Address = ports.StoreOf(number);
                store.FindSeeds = _ => Task.FromResult(ports.Seeds);

                // The default is 15 seconds, which is long for an example.
                store.ReplaceAfter = TimeSpan.FromSeconds(3);
            });
        });
        return builder.Build();
    }
}
