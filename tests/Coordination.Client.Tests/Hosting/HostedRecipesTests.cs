using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

/// <summary>Leader services and registrations in a host.</summary>
public sealed class HostedRecipesTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer(AndGrains = true)]
    [Trait("Tier", "System")]
    public async Task A_host_runs_every_leader_service_and_registers_every_instance(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var works = Channel.CreateUnbounded<string>();
        var builder = BuilderWith(client);
        builder.Configuration["Registrations:mail:Address"] = "10.0.0.8";
        builder.Configuration["Registrations:mail:Tags:0"] = "blue";
        builder.Configuration["Registrations:mail:TimeToLive"] = "00:00:20";
        builder.Services.AddSingleton(works);
        builder.Services.AddLeaderService("report", (services, leadership, token) => WorkAsync(services, "report", token));
        builder.Services.AddLeaderService("cleanup", (services, leadership, token) => WorkAsync(services, "cleanup", token))
            .Configure(settings => settings.Election = "elections/of-cleaners");
        builder.Services.AddLeaderService<Billing>("billing");
        builder.Services.AddServiceRegistration("orders", instance => instance.Address = "10.0.0.7");
        builder.Services.AddServiceRegistration("mail").BindConfiguration("Registrations:mail");
        using var host = builder.Build();
        var registry = new ServiceRegistry(client.Root);
        await using var seen = registry.WatchChangesAsync(null, cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);

        await host.StartAsync(Cancelled);

        string[] begun = [await Next(works), await Next(works), await Next(works)];
        Assert.Equal(["billing", "cleanup", "report"], begun.Order());
        Assert.NotNull(await new Election(client.Root, "elections/report").FindLeaderAsync(Cancelled));
        Assert.NotNull(await new Election(client.Root, "elections/of-cleaners").FindLeaderAsync(Cancelled));
        List<ServiceInstance> instances = [];
        while (instances.Count < 2)
        {
            Assert.True(await seen.MoveNextAsync());
            instances.AddRange(seen.Current.Changes.Select(change => change.Instance));
        }

        Assert.Equal(
            [("mail", "10.0.0.8", "blue"), ("orders", "10.0.0.7", "")],
            instances.Select(instance => (instance.Service, instance.Address, string.Join(' ', instance.Tags))).Order());
        await host.StopAsync(Cancelled);
        Assert.Empty(await registry.GetServicesAsync(Cancelled));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Hosted_services_of_an_election_run_on_its_leader_only(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var events = Channel.CreateUnbounded<string>();
        using var first = HostWith(client, events, "first");
        using var second = HostWith(client, events, "second");
        await first.StartAsync(Cancelled);
        Assert.Equal(["first starts", "first works"], [await Next(events), await Next(events)]);
        await second.StartAsync(Cancelled);

        await first.StopAsync(Cancelled);

        string[] then = [await Next(events), await Next(events), await Next(events), await Next(events)];
        Assert.Equal(["first ends", "first stops", "second starts", "second works"], then);
        await second.StopAsync(Cancelled);
    }

    [Theory]
    [InlineData("elections/report")]
    [InlineData("elections/elections/report")]
    public async Task A_service_with_a_full_name_takes_turns_with_clients_and_with_earlier_releases(string name)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var election = new Election(client.Root, name);
        var leads = new TaskCompletionSource<Leadership>(TaskCreationOptions.RunContinuationsAsynchronously);
        var builder = BuilderWith(client);
        builder.Services.AddLeaderService("elections/report", (_, leadership, token) =>
        {
            leads.TrySetResult(leadership);
            return new TaskCompletionSource().Task.WaitAsync(token);
        });
        using var host = builder.Build();
        await using var first = await election.CampaignAsync("first", Cancelled);

        await host.StartAsync(Cancelled);
        await HasTwoCandidates();
        Assert.False(leads.Task.IsCompleted);
        await first.DisposeAsync();
        var hosted = await leads.Task.WaitAsync(Cancelled);
        var campaign = election.CampaignAsync("last", Cancelled);
        await HasTwoCandidates();
        await election.HandOverAsync("last", TimeSpan.FromMinutes(1), Cancelled);

        await using var last = await campaign;
        Assert.True(hosted.IsLost);
        Assert.InRange(hosted.FencingToken.Value, first.FencingToken.Value + 1, last.FencingToken.Value - 1);
        await host.StopAsync(Cancelled);

        Task HasTwoCandidates() => Eventually.Equal(2, async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix($"{name}/"), cancellationToken: Cancelled)).KeyValues.Count);
    }

    [Fact]
    public async Task All_services_that_the_program_creates_are_added()
    {
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        var builder = BuilderWith(client);
        foreach (var name in new[] { "a", "b" })
        {
            // The code of the first release's documentation.
            builder.Services.AddHostedService(services => new LeaderService(
                new Election(services.GetRequiredService<CoordinationClient>().Root, $"elections/{name}"),
                Environment.MachineName,
                (leadership, token) => Task.CompletedTask,
                services.GetRequiredService<ILogger<LeaderService>>()));
            builder.Services.AddHostedService(services => new RegistrationService(
                new ServiceRegistry(services.GetRequiredService<CoordinationClient>().Root),
                new ServiceInstance { Service = name, Address = "10.0.0.7" },
                services.GetRequiredService<ILogger<RegistrationService>>()));
        }

        using var host = builder.Build();

        var hosted = host.Services.GetServices<IHostedService>().ToList();
        Assert.Equal((2, 2), (hosted.OfType<LeaderService>().Count(), hosted.OfType<RegistrationService>().Count()));
    }

    [Fact]
    public async Task A_host_with_invalid_recipe_settings_does_not_start()
    {
        Assert.Equal(
            "Service registration 'orders': Address is missing: set the host name or IP address by which callers reach this instance. "
                + "Port is 99999, which is not between 0 and 65535.",
            await Refusal(builder => builder.Services.AddServiceRegistration("orders").Configure(instance => instance.Port = 99999)));
        Assert.Equal(
            "Leader service 'report': StopMargin is 1 s; it must be between 0 and 800 ms. The upper limit is two fifths of the election's "
                + "TimeToLive.",
            await Refusal(builder => builder.Services.AddLeaderService("report", (_, _, _) => Task.CompletedTask)
                .Configure(settings => settings.TimeToLive = TimeSpan.FromSeconds(2))));
    }

    [Fact]
    public async Task A_host_does_not_start_with_days_where_seconds_were_meant_in_recipes()
    {
        Assert.Equal(
            "Service registration 'orders': TimeToLive is 15 days; it must be between 1 s and 43200 s. In configuration 15 seconds are "
                + "\"00:00:15\"; \"15\" are 15 days.",
            await Refusal(builder =>
            {
                builder.Configuration["Orders:Address"] = "10.0.0.7";
                builder.Configuration["Orders:TimeToLive"] = "15";
                builder.Services.AddServiceRegistration("orders").BindConfiguration("Orders");
            }));
    }

    [Fact]
    public void A_duplicate_name_is_rejected()
    {
        var services = new ServiceCollection();
        services.AddServiceRegistration("orders");
        services.AddLeaderService("orders", (_, _, _) => Task.CompletedTask);

        Assert.Throws<ArgumentException>(() => services.AddServiceRegistration("orders"));
        Assert.Throws<ArgumentException>(() => services.AddLeaderService("orders", (_, _, _) => Task.CompletedTask));
    }

    private static HostApplicationBuilder BuilderWith(CoordinationClient client)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client);
        return builder;
    }

    private static IHost HostWith(CoordinationClient client, Channel<string> events, string name)
    {
        var builder = BuilderWith(client);
        builder.Services.AddSingleton<Action<string>>(what => events.Writer.TryWrite($"{name} {what}"));
        builder.Services.AddLeaderElection("reports").AddHostedService<Announcer>().AddHostedService<Worker>();
        return builder.Build();
    }

    /// <summary>Starts a host, and returns the error.</summary>
    private static async Task<string> Refusal(Action<HostApplicationBuilder> configure)
    {
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        var builder = BuilderWith(client);
        configure(builder);
        using var host = builder.Build();
        return (await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled))).Message;
    }

    private static async Task WorkAsync(IServiceProvider services, string name, CancellationToken cancellationToken)
    {
        services.GetRequiredService<Channel<string>>().Writer.TryWrite(name);
        await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
    }

    private static async Task<string> Next(Channel<string> works) => await works.Reader.ReadAsync(Cancelled);

    private sealed class Billing(IServiceProvider services) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken cancellationToken) =>
            WorkAsync(services, "billing", cancellationToken);
    }

    private sealed class Announcer(Action<string> report) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            report("starts");
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken)
        {
            report("stops");
            return Task.CompletedTask;
        }
    }

    private sealed class Worker(Action<string> report) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            report("works");
            await new TaskCompletionSource().Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            report("ends");
        }
    }
}
