using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Services;

/// <summary>Replicas with the same id.</summary>
public sealed class ReplacementTests(SharedServers servers)
{
    private static readonly ServiceInstance Orders = new() { Service = "orders", Id = "orders-1", Address = "10.0.0.7" };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Replicas_without_an_id_are_both_listed(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        await using var first = await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Address = "10.0.0.7" }, cancellationToken: Cancelled);
        await using (await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Address = "10.0.0.8" }, cancellationToken: Cancelled))
        {
            var both = await registry.GetInstancesAsync("orders", cancellationToken: Cancelled);
            Assert.Equal(["10.0.0.7", "10.0.0.8"], both.Select(instance => instance.Address).Order());
        }

        Assert.Equal("10.0.0.7", Assert.Single(await registry.GetInstancesAsync("orders", cancellationToken: Cancelled)).Address);
    }

    [Theory, EveryServer]
    public async Task A_replaced_registration_is_notified_and_does_not_change_the_new_one(ServerKind kind)
    {
        var log = new CategoryLog<ServiceRegistration>();
        await using var client = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new Uri(servers[kind].Urls[0]) },
            Namespace = $"replaced-{kind}/",
            LoggerFactory = log,
        });
        var registry = new ServiceRegistry(client.Root);
        var first = await registry.RegisterAsync(Orders, cancellationToken: Cancelled);
        await using var second = await registry.RegisterAsync(Orders with { Address = "10.0.0.8" }, cancellationToken: Cancelled);

        await Cancellation(first.ReplacedToken);

        Assert.False(second.ReplacedToken.IsCancellationRequested);
        await first.UpdateAsync(instance => instance with { Weight = 1 }, Cancelled);
        await first.DisposeAsync();
        Assert.Equal("10.0.0.8", Assert.Single(await registry.GetInstancesAsync("orders", cancellationToken: Cancelled)).Address);
        Assert.Contains("orders/orders-1", await log.Messages.Reader.ReadAsync(Cancelled), StringComparison.Ordinal);
    }

    [Theory, EveryServer]
    public async Task A_drain_by_an_operator_outlasts_the_writes_of_the_instance_until_it_is_undone(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(Orders, cancellationToken: Cancelled);

        foreach (var isDraining in (bool[])[true, false])
        {
            await registry.UpdateAsync("orders", "orders-1", instance => instance with { IsDraining = isDraining }, Cancelled);
            await registration.ReportAsync(InstanceHealth.Critical, null, Cancelled);
            await registration.ReportAsync(InstanceHealth.Passing, null, Cancelled);
            Assert.Equal(isDraining ? 0 : 1, (await registry.GetInstancesAsync("orders", cancellationToken: Cancelled)).Count);
        }

        // The instance can end its own drain, also after another edit.
        await registration.UpdateAsync(instance => instance with { IsDraining = true }, Cancelled);
        await registry.UpdateAsync("orders", "orders-1", instance => instance with { Weight = 7 }, Cancelled);
        await registration.UpdateAsync(instance => instance with { IsDraining = false }, Cancelled);
        Assert.Single(await registry.GetInstancesAsync("orders", cancellationToken: Cancelled));
    }

    [Theory, EveryServer]
    public async Task A_lost_lease_or_a_change_by_others_is_not_a_replacement(ServerKind kind)
    {
        var clock = new ClientClock();
        await using var client = servers.Connect(kind, clock);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(
            Orders, new RegistrationOptions { TimeToLive = ClientClock.TimeToLive }, Cancelled);
        await using var seen = registry.WatchAsync("orders", cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await seen.MoveNextAsync());

        var lease = seen.Current[0].Lease;
        await registry.UpdateAsync("orders", "orders-1", instance => instance with { Weight = 7 }, Cancelled);
        await client.Leases.RevokeAsync(lease, Cancelled);
        clock.SkipToRenewal();
        while (seen.Current is not [var again] || again.Lease == lease)
        {
            Assert.True(await seen.MoveNextAsync());
        }

        await registration.UpdateAsync(instance => instance with { Weight = 8 }, Cancelled);
        Assert.Equal(8, (await registry.FindInstanceAsync("orders", "orders-1", Cancelled))!.Weight);
        Assert.False(registration.ReplacedToken.IsCancellationRequested);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_replaced_member_is_notified(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var group = new MemberGroup(client.Root, "group");
        await using var first = await group.JoinAsync("a", "first", cancellationToken: Cancelled);
        await using var second = await group.JoinAsync("a", "second", cancellationToken: Cancelled);

        await Cancellation(first.ReplacedToken);

        await first.UpdateAsync("first again", Cancelled);
        Assert.Equal("second", Assert.Single(await group.GetMembersAsync(Cancelled)).Description);
    }

    private static async Task Cancellation(CancellationToken token)
    {
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = token.Register(cancelled.SetResult);
        await cancelled.Task.WaitAsync(Cancelled);
    }
}
