using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests;

/// <summary>Every duration of the recipes works, or is rejected with its name and limits before a request is sent.</summary>
public sealed class DurationTests(SharedServers servers)
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromDays(100);

    private static readonly ServiceInstance Orders = new() { Service = "orders", Address = "10.0.0.7" };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static TheoryData<string, TimeSpan> Refused { get; } = new(
        from name in new[] { "TimeToLive", "timeToLive", "LockDelay", "Interval", "Timeout", "grace", "RetryDelay", "timeout" }
        from value in new[] { TimeSpan.FromSeconds(-5), TimeSpan.MaxValue, TimeSpan.Zero }
        where value != TimeSpan.Zero || name is "TimeToLive" or "timeToLive" or "Interval" or "Timeout"
        where value != TimeSpan.MaxValue || name != "timeout"
        select (name, value));

    [Theory, MemberData(nameof(Refused))]
    public async Task An_unsupported_duration_is_rejected_with_its_name(string name, TimeSpan value)
    {
        // No server listens at this address, so a request would fail with another exception.
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        var store = client.Root;
        Func<Task>[] uses = name switch
        {
            "TimeToLive" =>
            [
                () => Task.FromResult(new DistributedMutex(store, "lock", new LockOptions { TimeToLive = value })),
                () => Task.FromResult(new DistributedSemaphore(store, "lock", 1, new LockOptions { TimeToLive = value })),
                () => Task.FromResult(new DistributedReaderWriterLock(store, "lock", new LockOptions { TimeToLive = value })),
                () => Task.FromResult(new Election(store, "election", new ElectionOptions { TimeToLive = value })),
                () => new ServiceRegistry(store).RegisterAsync(Orders, new RegistrationOptions { TimeToLive = value }, Cancelled),
            ],
            "timeToLive" =>
            [
                () => Task.FromResult(new DoubleBarrier(store, "barrier", 2, value)),
                () => new MemberGroup(store, "group").JoinAsync("a", "", value, Cancelled),
            ],
            "LockDelay" => [() => Task.FromResult(new DistributedMutex(store, "lock", new LockOptions { LockDelay = value }))],
            "Interval" => [() => Task.FromResult(new TcpHealthCheck("127.0.0.1", 1) { Interval = value })],
            "Timeout" => [() => Task.FromResult(new TcpHealthCheck("127.0.0.1", 1) { Timeout = value })],
            "grace" =>
            [
                () => Task.FromResult(new RegistrationService(
                    new ServiceRegistry(store), Orders, NullLogger<RegistrationService>.Instance, grace: value)),
            ],
            "RetryDelay" => [() => Task.FromResult(new LeaderService(
                new Election(store, "election"), "a", (_, _) => Task.CompletedTask, NullLogger<LeaderService>.Instance,
                new LeaderServiceOptions { RetryDelay = value }))],
            _ =>
            [
                () => new DistributedMutex(store, "lock").TryAcquireAsync(value, Cancelled),
                () => new DistributedSemaphore(store, "lock", 1).TryAcquireAsync(value, Cancelled),
                () => new DistributedReaderWriterLock(store, "lock").TryAcquireReadAsync(value, Cancelled),
            ],
        };

        foreach (var use in uses)
        {
            var refusal = await Assert.ThrowsAsync<ArgumentOutOfRangeException>(use);
            Assert.StartsWith($"{name} is ", refusal.Message, StringComparison.Ordinal);
            Assert.Contains("must be", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Locks_and_registrations_can_last_longer_than_a_timer_runs(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var days = TimeSpan.FromDays(100);
        var mutex = new DistributedMutex(client.Root, "lock", new LockOptions { TimeToLive = TimeToLive });
        var held = await mutex.AcquireAsync(Cancelled);
        Task<LockHandle?>[] waiting = [mutex.TryAcquireAsync(days, Cancelled), mutex.TryAcquireAsync(TimeSpan.MaxValue, Cancelled)];
        await LineOf.AwaitLength(client.Root, "lock/", 3);

        Assert.False(held.IsLost);
        await held.DisposeAsync();
        foreach (var next in new[] { await Task.WhenAny(waiting), waiting[0], waiting[1] })
        {
            await (await next.WaitAsync(Cancelled))!.DisposeAsync();
        }

        await using var registration = await new ServiceRegistry(client.Root).RegisterAsync(
            Orders with { Health = InstanceHealth.Critical },
            new RegistrationOptions { TimeToLive = TimeToLive, DeregisterCriticalAfter = TimeSpan.MaxValue },
            Cancelled);
        Assert.Single(await new ServiceRegistry(client.Root).GetInstancesAsync("orders", InstanceFilter.All, Cancelled));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_leader_can_lead_longer_than_a_timer_runs(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var begun = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var service = new LeaderService(
            new Election(client.Root, "election", new ElectionOptions { TimeToLive = TimeToLive }),
            "a",
            async (_, token) =>
            {
                begun.SetResult(token);
                await new TaskCompletionSource().Task.WaitAsync(token);
            },
            NullLogger<LeaderService>.Instance);

        await service.StartAsync(Cancelled);

        Assert.False((await begun.Task.WaitAsync(Cancelled)).IsCancellationRequested);
        await service.StopAsync(Cancelled);
    }
}
