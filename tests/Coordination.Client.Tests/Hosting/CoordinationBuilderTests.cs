using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

public sealed class CoordinationBuilderTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory]
    [InlineData(null, 1)]
    [InlineData("127.0.0.1:2, 127.0.0.1:3", 2, 3)]
    public async Task Settings_come_from_the_configuration_once_and_code_changes_them(string? endpoints, params int[] ports)
    {
        var builder = CreateBuilder();
        builder.Configuration["Coordination:Endpoints"] = "127.0.0.1:1";
        builder.Configuration["Coordination:Namespace"] = "shop/";
        _ = endpoints is null ? builder.Services.AddCoordination() : builder.Services.AddCoordination(endpoints);
        builder.Services.AddCoordination().Configure(settings => settings.Namespace += "north/");
        await using var services = builder.Services.BuildServiceProvider();

        var client = services.GetRequiredService<CoordinationClient>();

        Assert.Equal(ports, client.Endpoints.Select(static endpoint => endpoint.Port));
        Assert.Equal("shop/north/", client.Root.Prefix.ToString());
    }

    [Fact]
    public async Task A_host_without_endpoints_does_not_start()
    {
        var builder = CreateBuilder();
        builder.Services.AddCoordination();
        using var host = builder.Build();

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.Contains("Endpoints is empty", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_interfaces_use_the_client_and_the_queue_settings_of_the_host()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = CreateBuilder();
        builder.Services.AddSingleton(client).AddCoordination().AddDistributedQueue<int>("orders").Configure(queue => queue.LengthMax = 1);
        using var host = builder.Build();
        var queues = host.Services.GetRequiredService<ICoordinationQueues>();

        await using var handle = await host.Services.GetRequiredService<ICoordinationLocks>().AcquireAsync("report", null, Cancelled);
        await queues.EnqueueAsync("orders", "1", null, Cancelled);

        Assert.Null(await client.Locks.TryAcquireAsync("report", cancellationToken: Cancelled));
        await Assert.ThrowsAsync<QueueFullException>(() => queues.EnqueueAsync("orders", "2", null, Cancelled));
        Assert.Null(await host.Services.GetRequiredService<ICoordinationElections>().FindLeaderAsync("mail", Cancelled));
        Assert.Empty(await host.Services.GetRequiredService<ICoordinationServices>().GetInstancesAsync("mail", null, Cancelled));
    }

    [Fact]
    public async Task A_test_can_replace_an_interface()
    {
        var locks = new BusyLocks();
        var services = new ServiceCollection().AddSingleton<ICoordinationLocks>(locks);
        services.AddCoordination();
        await using var provider = services.BuildServiceProvider();

        Assert.Same(locks, provider.GetRequiredService<ICoordinationLocks>());
    }

    private static HostApplicationBuilder CreateBuilder() => Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());

    private sealed class BusyLocks : ICoordinationLocks
    {
        public Task<ILockHandle> AcquireAsync(string name, LockOptions? options, CancellationToken cancellationToken) =>
            new TaskCompletionSource<ILockHandle>().Task.WaitAsync(cancellationToken);

        public Task<ILockHandle?> TryAcquireAsync(
            string name, TimeSpan timeout, LockOptions? options, CancellationToken cancellationToken) =>
            Task.FromResult<ILockHandle?>(null);
    }
}
