using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Client.Tests.Hosting;

public sealed class RegistrationServiceTests
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task An_application_is_registered_while_it_serves_as_soon_as_a_server_responds(ServerKind kind)
    {
        await using var server = await ServerCluster.Start(kind, size: 1, TestLimits.Token);
        await using var client = new CoordinationClient(server.Url);
        await using var seen = new ServiceRegistry(client.Root).WatchChangesAsync("orders", InstanceFilter.All, Cancelled)
            .GetAsyncEnumerator(Cancelled);
        Assert.Empty((await Next(seen)).Changes);
        await server.Kill(0, TestLimits.Token);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["urls"] = "http://127.0.0.1:0";
        builder.Configuration["Coordination:Endpoints:0"] = server.Url;
        builder.Configuration["Coordination:RequestTimeout"] = "00:00:03";
        var time = new WatchedTime();
        var grace = TimeSpan.FromHours(1);
        var log = new RegistrationLog();
        builder.Services.AddCoordination(builder.Configuration.GetSection("Coordination"));
        builder.Services.AddHostedService(services => new RegistrationService(
            new ServiceRegistry(services.GetRequiredService<CoordinationClient>().Root),
            new ServiceInstance { Service = "orders", Id = "1", Address = "127.0.0.1" },
            log,
            new RegistrationOptions { TimeProvider = time },
            grace));
        await using var application = builder.Build();
        application.MapGet("/", () => "served");
        await application.StartAsync(Cancelled);
        using var caller = new HttpClient { BaseAddress = new Uri(application.Urls.Single()) };

        await server.Restart(0, TestLimits.Token);
        Assert.Equal((ServiceChangeKind.Added, false), Describe(await Next(seen)));

        // Other processes can see the instance before the application has the response, so wait for the log.
        await log.Registered.WaitAsync(Cancelled);
        var stopping = application.StopAsync(Cancelled);
        Assert.Equal((ServiceChangeKind.Changed, true), Describe(await Next(seen)));
        Assert.Equal("served", await caller.GetStringAsync("/", Cancelled));
        time.Advance(await time.NextTimer(due => due == grace));

        Assert.Equal((ServiceChangeKind.Removed, true), Describe(await Next(seen)));
        await stopping;
    }

    /// <summary>Waits until the service logs that the instance is registered.</summary>
    private sealed class RegistrationLog : ILogger<RegistrationService>
    {
        private const int RegisteredEvent = 7151;

        private readonly TaskCompletionSource _registered = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Registered => _registered.Task;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Id == RegisteredEvent)
            {
                _registered.TrySetResult();
            }
        }
    }

    private static async Task<ServiceChanges> Next(IAsyncEnumerator<ServiceChanges> seen)
    {
        Assert.True(await seen.MoveNextAsync());
        return seen.Current;
    }

    private static (ServiceChangeKind Kind, bool IsDraining) Describe(ServiceChanges batch)
    {
        var change = Assert.Single(batch.Changes);
        return (change.Kind, change.Instance.IsDraining);
    }
}
