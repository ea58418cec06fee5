using Coordination.Client;
using Coordination.Recipes;
using Coordination.Server.Hosting;

namespace Coordination.Tool.Demo;

/// <summary>One process of the demo's service. It registers itself, campaigns for leadership, and competes for a lock.</summary>
internal static class DemoInstance
{
    /// <summary>The first argument of the process. The instance's id and the store's URL follow.</summary>
    public const string Argument = "__demo-instance";

    public const string Service = "demo";

    /// <summary>The TTL of all leases. It is short, so that a failover is quick to watch.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan StopMax = TimeSpan.FromSeconds(10);

    private const string LeaderKey = "demo/leader";

    /// <summary>Runs until a signal arrives or the standard input closes, which also happens when the supervisor is killed.</summary>
    public static async Task<int> RunAsync(string id, string store)
    {
        using var signals = new ProcessSignals();
        await using var client = new CoordinationClient(store);
        await using var application = Build(id, client);
        await application.StartAsync(CancellationToken.None);
        Task closed = Task.Factory.StartNew(
            Console.In.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await closed.WaitAsync(signals.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        StopLimit.Start(StopMax);
        await application.StopAsync(CancellationToken.None);
        return 0;
    }

    private static WebApplication Build(string id, CoordinationClient client)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Error).AddSimpleConsole();
        builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>().AddSingleton(client).AddHostedService<DemoCounter>();
        builder.Services.AddServiceRegistration(
            Service, instance => (instance.Id, instance.TimeToLive, instance.DrainTime) = (id, TimeToLive, TimeSpan.Zero));
        builder.Services.AddLeaderService(Service, (_, leadership, token) => LeadAsync(id, leadership, token))
            .Configure(election => (election.Proposal, election.TimeToLive) = (id, TimeToLive));

        var application = builder.Build();
        application.Run(async context =>
        {
            var leader = await client.KeyValues.GetAsync(LeaderKey, cancellationToken: context.RequestAborted);
            var count = await DemoCounter.ReadAsync(client, context.RequestAborted);
            await context.Response.WriteAsync(
                $"Hello from {id}. Leader: {leader.KeyValue?.Value.ToString() ?? "none"}. Counter: {count}.\n", context.RequestAborted);
        });
        return application;
    }

    private static async Task LeadAsync(string id, Leadership leadership, CancellationToken token)
    {
        await leadership.WriteAsync([Operation.Put(LeaderKey, id)], token);
        var kill = OperatingSystem.IsWindows() ? "taskkill /F /PID" : "kill -9";
        await Console.Out.WriteLineAsync(
            $"demo: {id} is the leader. To watch a failover, run: {kill} {Environment.ProcessId}", CancellationToken.None);
        await Task.Delay(Timeout.Infinite, token);
    }
}
