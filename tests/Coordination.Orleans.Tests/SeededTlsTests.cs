using System.Net;
using Coordination.Recipes;
using Coordination.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Hosting;
using Orleans.Messaging;

namespace Coordination.Orleans.Tests;

/// <summary>Seeds with TLS and client certificates, in the process of the test.</summary>
[Trait("Tier", "System")]
public sealed class SeededTlsTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Only_a_client_with_a_certificate_finds_the_gateways_and_it_waits_for_the_first_silo()
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.IssueServer();
        var tls = new TlsOptions
        {
            CertificateFile = certificate.CertificateFile,
            KeyFile = certificate.KeyFile,
            AuthorityFile = authority.CertificateFile,
            RequireClientCertificate = true,
        };
        var folder = Directory.CreateTempSubdirectory("seeded-");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "create-cluster"), string.Empty, Stores.Token);
        var (ports, seed) = (LoopbackPorts.Find(), new Uri($"https://127.0.0.1:{ReservedPorts.Next()}"));
        using var silo = Host.CreateEmptyApplicationBuilder(null).UseOrleans(builder => builder
            .ConfigureEndpoints(IPAddress.Loopback, ports.Peer, ports.Client)
            .UseEmbeddedCoordination(store =>
            {
                (store.DataDirectory, store.Address) = (folder.FullName, seed);
                store.Seeds.Add(seed);
                store.ConfigureNode = node => node with { PeerTls = tls };
            })).Build();

        // The silo starts later than a single read waits.
        using var trusted = BuildClient(seed, tls);
        var connecting = trusted.StartAsync(Stores.Token);
        await Assert.ThrowsAsync<UnavailableException>(() => ReadGateways(trusted));
        await silo.StartAsync(Stores.Token);
        await connecting;

        var mutex = new DistributedMutex(trusted.Services.GetRequiredService<CoordinationClient>().Root, "lock");
        await (await mutex.AcquireAsync(Stores.Token)).DisposeAsync();
        await trusted.StopAsync(Stores.Token);

        using var stranger = BuildClient(seed, new TlsOptions { AuthorityFile = authority.CertificateFile });
        await Assert.ThrowsAsync<UnavailableException>(() => ReadGateways(stranger));

        await silo.StopAsync(Stores.Token);
        folder.Delete(recursive: true);
    }

    private static Task<IList<Uri>> ReadGateways(IHost client) =>
        client.Services.GetRequiredService<IGatewayListProvider>().GetGatewaysAsync(Stores.Token);

    private static IHost BuildClient(Uri seed, TlsOptions tls) => Host.CreateEmptyApplicationBuilder(null)
        .UseOrleansClient(client => client.AddCoordinationClient().UseEmbeddedCoordinationClustering(store =>
        {
            store.Seeds.Add(seed);
            store.Tls = tls;
        })).Build();
}
