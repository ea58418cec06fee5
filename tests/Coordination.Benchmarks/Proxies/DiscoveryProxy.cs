using System.Globalization;
using System.Net;
using Coordination.Client;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The discovery proxy with a coordinator as its registry. Services are registered with plain puts, as in a shell script. Disposal stops
/// both.
/// </summary>
internal sealed class DiscoveryProxy : IAsyncDisposable
{
    private const int PutsAtATime = 64;
    private const string Http2 = """, "metadata":{"proxy.http":"2"}""";

    private readonly Contender _coordinator;
    private readonly CoordinationClient _client;

    private DiscoveryProxy(Contender coordinator, CoordinationClient client, Contender proxy) =>
        (_coordinator, _client, Contender) = (coordinator, client, proxy);

    public Contender Contender { get; }

    public CoordinationClient Client => _client;

    public static async Task<DiscoveryProxy> StartAsync(
        string proxy, string coordinator, ProxyPort port, IReadOnlyList<ProxiedService> services, CancellationToken cancellation)
    {
        var store = StartCoordinator(coordinator);
        var client = new CoordinationClient(store.Url.ToString());
        try
        {
            await store.UntilAnsweredAsync("/readyz", cancellation);
            await Parallel.ForEachAsync(
                services.SelectMany(static service => service.Instances.Select((instance, number) => (service.Name, instance, number))),
                new ParallelOptions { MaxDegreeOfParallelism = PutsAtATime, CancellationToken = cancellation },
                async (one, stop) => await RegisterAsync(client, one.Name, one.number, one.instance, port.IsGrpc, stop));
            return new DiscoveryProxy(store, client, StartProxy(proxy, store, port));
        }
        catch
        {
            await client.DisposeAsync();
            await store.DisposeAsync();
            throw;
        }
    }

    /// <summary>Registers an instance of a service.</summary>
    public Task RegisterAsync(string service, int number, IPEndPoint instance, CancellationToken cancellation) =>
        RegisterAsync(_client, service, number, instance, isGrpc: false, cancellation);

    public async ValueTask DisposeAsync()
    {
        await Contender.DisposeAsync();
        await _client.DisposeAsync();
        await _coordinator.DisposeAsync();
    }

    /// <summary>Starts a second proxy with the same registry. The caller stops it first.</summary>
    public Contender StartJitBuild(string program, ProxyPort port) => StartProxy(program, _coordinator, port, "coordination-proxy-jit");

    public static Contender StartProxy(string program, Contender store, ProxyPort port, string name = "coordination-proxy")
    {
        string[] listen = port.IsGrpc ? ["--listen=", $"--listen-http2={port.Url}"] : [$"--listen={port.Url}"];
        string[] tls = port.Certificate is { } files ? ["--tls-cert", files.CertificateFile, "--tls-key", files.KeyFile] : [];
        var proxy = Contender.Start(name, port.Url, new ServerCommand(program), folder =>
        [
            "--coordinators", store.Url.ToString(), .. listen, .. tls, "--admin", port.AdminUrl,
            "--state-file", Path.Combine(folder.FullName, "state"),
        ]);
        proxy.Admin = new Uri(port.AdminUrl);
        return proxy;
    }

    public static Contender StartCoordinator(string program)
    {
        var ports = LoopbackPorts.Find();
        var clients = ports.ClientUrl.GetLeftPart(UriPartial.Authority);
        var peers = ports.PeerUrl.GetLeftPart(UriPartial.Authority);
        return Contender.Start("coordinator", ports.ClientUrl, new ServerCommand(program), folder =>
        [
            "--data-dir", Path.Combine(folder.FullName, "data"), "--listen-client-urls", clients, "--advertise-client-urls", clients,
            "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", $"default={peers}",
        ]);
    }

    private static async Task RegisterAsync(
        CoordinationClient client, string service, int number, IPEndPoint instance, bool isGrpc, CancellationToken cancellation) =>
        await client.KeyValues.PutAsync(
            string.Create(CultureInfo.InvariantCulture, $"services/{service}/i{number}"),
            string.Create(
                CultureInfo.InvariantCulture,
                $$"""{"address":"{{instance.Address}}","port":{{instance.Port}}{{(isGrpc ? Http2 : "")}}}"""),
            cancellationToken: cancellation);
}
