using Coordination.Client.Tests.Servers;
using Coordination.OrleansClients;
using Coordination.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Hosting;

namespace Coordination.Client.Tests.Hosting;

/// <summary>Each way to add a client follows the production setting, and has the same services.</summary>
public sealed class SetupContractTests(SharedServers servers)
{
    private static readonly Dictionary<string, Action<HostApplicationBuilder, IConfiguration>> Setups = new()
    {
        ["builder"] = static (host, _) => host.Services.AddCoordination(),
        ["dev mode"] = static (host, _) => host.Services.AddCoordination("127.0.0.1:2379"),
        ["dev mode as a URL"] = static (host, _) => host.Services.AddCoordination("http://localhost:2379/"),
        ["section"] = static (host, section) => host.Services.AddCoordination(section),
        ["code"] = static (host, section) => host.Services.AddCoordination(settings => section.Bind(settings)),
        ["keyed"] = static (host, section) => host.Services.AddKeyedCoordination("keyed", section),
        ["Aspire with the section"] = static (host, _) => host.AddCoordinationClient("store"),
        ["Aspire with a connection string"] = static (host, section) =>
        {
            (host.Configuration["ConnectionStrings:store"], section["Endpoints:0"]) = (section["Endpoints:0"], "127.0.0.1:1");
            host.AddCoordinationClient("store");
        },
        ["Orleans silo"] = static (host, section) =>
            host.UseOrleans(silo => silo.UseCoordinationClustering().Services.AddCoordination(section)),
        ["Orleans client"] = static (host, section) =>
            host.UseOrleansClient(client => client.UseCoordinationClustering().Services.AddCoordination(section)),
    };

    public static TheoryData<string> Names => [.. Setups.Keys];

    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, MemberData(nameof(Names))]
    public async Task The_four_interfaces_use_the_configured_cluster(string setup)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = CreateBuilder();
        builder.Configuration["Coordination:Endpoints:0"] = $"{client.Endpoints[0]}";
        builder.Configuration["Coordination:Namespace"] = $"{client.Root.Prefix}";
        Setups[setup](builder, builder.Configuration.GetSection("Coordination"));
        await using var services = builder.Services.BuildServiceProvider();

        await AssertSameStore(client, services, setup == "keyed" ? setup : null);
    }

    [Fact]
    public async Task The_four_interfaces_work_through_grains()
    {
        await using var client = servers.Connect(ServerKind.Grains);
        await using var orleans = await OrleansClient.Start(
            [new Uri(servers[ServerKind.Grains].Url)], configure: options => options.Namespace = client.Root.Prefix);

        await AssertSameStore(client, orleans.Services, key: null);
    }

    [Fact]
    public async Task Dev_mode_is_used_without_a_setting()
    {
        await using var services = CreateBuilder().Services.AddCoordination("127.0.0.1:2379").Services.BuildServiceProvider();

        Assert.Equal(2379, Assert.Single(services.GetRequiredService<CoordinationClient>().Endpoints).Port);
    }

    [Fact]
    public async Task An_outage_does_not_make_an_instance_critical_under_any_name_of_the_check()
    {
        var builder = CreateBuilder();
        builder.Services.AddCoordination("127.0.0.1:1").AddServiceRegistration("a").Configure(static one => one.Address = "a.test")
            .WithHealthChecks();
        builder.Services.AddHealthChecks().AddCoordination("store");
        await using var services = builder.Services.BuildServiceProvider();

        var settings = services.GetRequiredService<IOptionsMonitor<ServiceRegistrationSettings>>().Get("a");

        Assert.Equal(new HealthReport(InstanceHealth.Passing), await Assert.Single(settings.Checks).CheckAsync(Cancelled));
    }

    [Fact]
    public async Task A_host_with_its_services_turned_off_needs_no_cluster()
    {
        using var host = CreateHost("False");

        await host.StartAsync(Cancelled);
        await host.StopAsync(Cancelled);

        Assert.Equal(4, host.Services.GetServices<IHostedService>().Count());
    }

    [Fact]
    public async Task An_unreadable_switch_stops_the_start()
    {
        using var host = CreateHost("no");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Cancelled));

        Assert.Contains("RunHostedServices is 'no'", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task AssertSameStore(CoordinationClient client, IServiceProvider services, string? key)
    {
        await using var handle = await Get<ICoordinationLocks>().AcquireAsync("a", null, Cancelled);
        await Get<ICoordinationQueues>().EnqueueAsync("a", "1", null, Cancelled);

        Assert.Null(await client.Locks.TryAcquireAsync("a", cancellationToken: Cancelled));
        Assert.Null(await Get<ICoordinationElections>().FindLeaderAsync("a", Cancelled));
        Assert.Empty(await Get<ICoordinationServices>().GetInstancesAsync("a", null, Cancelled));

        T Get<T>()
            where T : notnull => key is not null ? services.GetRequiredKeyedService<T>(key) : services.GetRequiredService<T>();
    }

    private static HostApplicationBuilder CreateBuilder() => Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());

    private static IHost CreateHost(string runsServices)
    {
        var builder = CreateBuilder();
        builder.Configuration["Coordination:RunHostedServices"] = runsServices;
        var coordination = builder.Services.AddSingleton<CoordinationClient>(static _ => throw new NotSupportedException())
            .AddCoordination();
        coordination.AddServiceRegistration("a").Configure(static one => one.Address = "a.test").WithLeaderElection();
        coordination.AddScheduledJob("a", "00:00:01", static (_, _, _) => Task.CompletedTask);
        coordination.AddQueueConsumer<int>("a", static (_, _, _) => Task.CompletedTask);
        return builder.Build();
    }
}
