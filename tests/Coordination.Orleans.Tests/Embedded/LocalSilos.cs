using System.Collections.Concurrent;
using System.Net;
using Coordination.Orleans.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Silos with seeds in the process of the test. The member with directory 0 creates the cluster.</summary>
internal sealed class LocalSilos : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("silos-");
    private readonly List<IHost> _hosts = [];

    public LocalSilos() => File.WriteAllText(Path.Combine(_folder.CreateSubdirectory("0").FullName, "create-cluster"), null);

    /// <summary>Gets the seeds of the silos that are built from now on.</summary>
    public List<Uri> Seeds { get; } = [];

    /// <summary>Gets the reasons for which Orleans would have ended a process.</summary>
    public ConcurrentQueue<string?> FatalErrors { get; } = [];

    public static async Task<IHost> StartAsync(IHost host)
    {
        using var limit = new CancellationTokenSource(Stores.WaitMax);
        await host.StartAsync(limit.Token);
        return host;
    }

    public Uri AddSeed(string machine = "127.0.0.1")
    {
        Seeds.Add(new Uri($"http://{machine}:{ReservedPorts.Next()}"));
        return Seeds[^1];
    }

    public string PathOf(int directory) => Path.Combine(_folder.FullName, $"{directory}");

    public string SocketOf(int directory) => Path.Combine(PathOf(directory), "client.sock");

    /// <summary>Builds a silo with a data directory. The two actions configure it before and after the store is added.</summary>
    public IHost BuildMember(
        int directory, Uri address, Action<EmbeddedCoordinationOptions>? configure = null, Action<ISiloBuilder>? before = null,
        Action<ISiloBuilder>? after = null) => Build(IPAddress.Parse(address.Host), before, after, store =>
        {
            (store.DataDirectory, store.Address) = (PathOf(directory), address);
            configure?.Invoke(store);
        });

    public IHost BuildWithoutData(Action<ISiloBuilder>? configure = null) =>
        Build(IPAddress.Loopback, before: null, configure, static store => store.HasDataDirectory = false);

    /// <summary>Waits until exactly the members with these addresses vote, and returns their ids.</summary>
    public async Task<string[]> WaitForVotersAsync(int directory, params Uri[] addresses)
    {
        using var calls = new MemberCalls(SocketOf(directory));
        var urls = Array.ConvertAll(addresses, static address => address.OriginalString);
        var voters = await Eventually.Returns(
            calls.ListVotersAsync, found => found.Keys.ToHashSet().SetEquals(urls), options: Stores.WhileSilosChange);
        return Array.ConvertAll(urls, url => voters[url]);
    }

    /// <summary>Stops all silos together.</summary>
    public async Task StopAsync()
    {
        var started = _hosts.Where(
            static host => host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested);
        await Task.WhenAll(started.Select(static host => host.StopAsync()));
        await Task.WhenAll(_hosts.Select(static host => ((IAsyncDisposable)host).DisposeAsync().AsTask()));
        _hosts.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Delete(recursive: true);
    }

    private IHost Build(
        IPAddress machine, Action<ISiloBuilder>? before, Action<ISiloBuilder>? after, Action<EmbeddedCoordinationOptions> configure)
    {
        var ports = LoopbackPorts.Find();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(machine, ports.Peer, ports.Client);
            silo.Configure<EndpointOptions>(endpoints => (endpoints.SiloListeningEndpoint, endpoints.GatewayListeningEndpoint) =
                (new IPEndPoint(machine, ports.Peer), new IPEndPoint(machine, ports.Client)));

            // Silos on a busy machine respond late, and must not declare each other dead.
            silo.Configure<ClusterMembershipOptions>(static membership => membership.ProbeTimeout = TimeSpan.FromSeconds(20));
            silo.Services.AddSingleton<IFatalErrorHandler>(_ => new FatalErrorLog(FatalErrors));
            before?.Invoke(silo);
            silo.UseEmbeddedCoordination(store =>
            {
                Seeds.ForEach(store.Seeds.Add);
                store.ReplaceAfter = TimeSpan.FromMinutes(10);
                configure(store);
            });
            after?.Invoke(silo);
        });
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }
}
