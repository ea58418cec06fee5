using Coordination.Orleans.Tests.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Orleans.Tests;

/// <summary>One server of each kind, shared by all tests. Each test uses another service or cluster.</summary>
public sealed class Stores : ServersOfEachKind
{
    /// <summary>The limit for waits. It only ends tests that would fail.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);

    /// <summary>Calls of grains fail in many ways while a silo is gone and its grains move.</summary>
    public static readonly WaitOptions WhileSilosChange = WaitOptions.Despite<Exception>();

    private readonly LocalSilos _silos = new();
    private readonly Lazy<Task<(IHost Member, IHost WithoutData)>> _embedded;
    private int _names;

    public Stores() => _embedded = new(StartEmbeddedAsync);

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Returns the URL of a server.</summary>
    public new Uri this[ServerKind kind] => new(base[kind].Url);

    /// <summary>Returns a name that no other test has.</summary>
    public string NewName() => $"test/{Interlocked.Increment(ref _names)}";

    /// <summary>Returns the options of a client that waits for a busy server.</summary>
    public CoordinationClientOptions NewClientOptions(ServerKind kind) => new() { Endpoints = { this[kind] }, RequestTimeout = WaitMax };

    /// <summary>Builds a silo with all providers, without starting it.</summary>
    public IHost BuildSilo(ServerKind kind, string service, string cluster = "blue", Action<ISiloBuilder>? configure = null) =>
        Build(service, cluster, silo =>
        {
            silo.Services.AddCoordination(settings =>
            {
                settings.Endpoints.Add(this[kind]);
                settings.RequestTimeout = WaitMax;
            });
            configure?.Invoke(silo);
        });

    /// <summary>Builds a silo with all providers, without starting it. For an embedded store, they use a running silo's client.</summary>
    public async Task<IHost> BuildSiloAsync(StoreKind kind, string service, string cluster = "blue")
    {
        if (kind is StoreKind.Coordinator or StoreKind.Etcd)
        {
            return BuildSilo(kind == StoreKind.Etcd ? ServerKind.Etcd : ServerKind.Coordinator, service, cluster);
        }

        var client = (await GetEmbeddedAsync(kind)).Services.GetRequiredService<CoordinationClient>();
        return Build(service, cluster, silo => silo.Services.AddSingleton(client));
    }

    /// <summary>Returns a running silo of the embedded store.</summary>
    public async Task<IHost> GetEmbeddedAsync(StoreKind kind)
    {
        var (member, withoutData) = await _embedded.Value;
        return kind == StoreKind.Member ? member : withoutData;
    }

    public override async ValueTask DisposeAsync()
    {
        await _silos.DisposeAsync();
        await base.DisposeAsync();
    }

    private static IHost Build(string service, string cluster, Action<ISiloBuilder> configure) =>
        Host.CreateEmptyApplicationBuilder(null).UseOrleans(silo =>
        {
            silo.Configure<ClusterOptions>(options => (options.ServiceId, options.ClusterId) = (service, cluster));
            silo.UseCoordinationClustering();
            silo.AddCoordinationGrainStorage("states");
            silo.AddCoordinationGrainDirectory("grains");
            silo.UseCoordinationReminders();
            configure(silo);
        }).Build();

    private async Task<(IHost, IHost)> StartEmbeddedAsync()
    {
        var member = await LocalSilos.StartAsync(_silos.BuildMember(0, _silos.AddSeed()));
        using var calls = new MemberCalls(_silos.SocketOf(0));
        await calls.EnableUsersAsync();
        var green = _silos.BuildWithoutData(static silo => silo.Configure<ClusterOptions>(static cluster => cluster.ClusterId = "green"));
        return (member, await LocalSilos.StartAsync(green));
    }
}
