using Coordination.Api.Tests.Locking;
using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.V1;
using Google.Protobuf;
using static Coordination.Api.Tests.Applications.BudgetCluster;

namespace Coordination.Api.Tests.Applications;

public sealed class LeaseBudgetTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Grants_at_all_members_together_get_exactly_the_budget()
    {
        await using var cluster = await StartAsync(members: 3);
        await using var other = await cluster.AddAsync("other", "leases=10");
        await using var first = await cluster.AddAsync("leaker", "leases=10");
        await using var second = cluster.Connect("leaker", "n2");
        await using var third = cluster.Connect("leaker", "n3");
        CoordinationClient[] clients = [first, second, third];

        var grants = Enumerable.Range(0, 60).Select(i => clients[i % 3].Leases.GrantAsync(Hour, cancellationToken: Token)).ToList();
        await Assert.ThrowsAsync<RequestRefusedException>(() => Task.WhenAll(grants));

        var granted = grants.ToLookup(static grant => grant.IsCompletedSuccessfully);
        Assert.Equal(10, granted[true].Count());
        await Task.WhenAll(granted[false].Select(static grant => ExceedsAsync("leases=10", grant)));
        Assert.Equal(
            new BudgetUsage { Name = "leases", Limited = true, Limit = 10, Used = 10, Refusals = 50 },
            await cluster.UsageAsync("leaker", "leases"));
        await other.Leases.GrantAsync(Hour, cancellationToken: Token);
        await second.Leases.RevokeAsync((await granted[true].First()).Id, Token);
        await third.Leases.GrantAsync(Hour, cancellationToken: Token);

        await Release.PublishAsync(cluster.Members["n1"], 13, cluster.Members["n3"].MemberId);
        var mixed = await new Budgets.BudgetsClient(cluster.Root).ListUsageAsync(new(), cancellationToken: Token);
        Assert.Equal(["n3"], mixed.OtherMembers);
    }

    [Fact]
    public async Task Sessions_have_a_reserve_that_other_leases_cannot_use()
    {
        await using var cluster = await StartAsync();
        await using var shop = await cluster.AddAsync("shop", "leases=4");
        await Eventually.Holds(cluster.Members["n1"].Foundation.Members.CanOwnLeases);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => shop.Leases.GrantAsync(Hour, cancellationToken: Token)));
        await ExceedsAsync("leases=4", shop.Leases.GrantAsync(Hour, cancellationToken: Token));

        await using var held = await new Coordination.Recipes.DistributedMutex(shop.Root, "shop/lock").AcquireAsync(Token);

        await ExceedsAsync("leases=4", shop.Leases.OpenSessionAsync(Hour, cancellationToken: Token));
    }

    [Fact]
    public async Task An_application_cannot_use_the_empty_lease_of_one_that_shares_no_keys_with_it()
    {
        await using var cluster = await StartAsync();
        await using var owner = await cluster.AddAsync("owner");
        await using var other = await cluster.AddAsync("other");
        await Eventually.Holds(cluster.Members["n1"].Foundation.Members.CanOwnLeases);
        var options = new PutOptions { Lease = (await owner.Leases.GrantAsync(Hour, cancellationToken: Token)).Id };
        await other.KeyValues.PutAsync("shared/a", "", options, Token);
        await other.KeyValues.DeleteAsync("shared/a", cancellationToken: Token);

        var (start, end) = (ByteString.CopyFromUtf8("shared/"), ByteString.CopyFromUtf8("shared0"));
        await new Protocol.Etcd.Auth.AuthClient(cluster.Root).RoleRevokePermissionAsync(
            new() { Role = "coordination:app:other", Key = start, RangeEnd = end }, cancellationToken: Token);

        await Assert.ThrowsAsync<RequestRefusedException>(() => other.KeyValues.PutAsync("other/a", "", options, Token));
        await Assert.ThrowsAsync<RequestRefusedException>(() => other.Leases.RevokeAsync(options.Lease, Token));
        using var stream = new Attached(await cluster.SignInAsync("other"));
        var entry = await stream.SendAsync(Attached.Acquire(1, "other/lock/1", options.Lease.Value));
        Assert.Equal(EtcdErrors.PermissionDenied.Detail, entry[0].Message);
        await owner.KeyValues.PutAsync("owner/a", "", options, Token);
    }

    [Fact]
    public async Task Leases_get_an_owner_when_all_members_can_store_it_and_keep_it_through_a_restart()
    {
        await using var cluster = await StartAsync();
        await using var early = await cluster.AddAsync("shop", "leases=1");
        await Release.PublishAsync(cluster.Members["n1"], 13, cluster.Members["n1"].MemberId);
        await early.Leases.GrantAsync(Hour, cancellationToken: Token);
        await early.Leases.GrantAsync(Hour, cancellationToken: Token);

        await cluster.RestartAsync();
        await using var upgraded = cluster.Connect("shop");
        await Eventually.Holds(cluster.Members["n1"].Foundation.Members.CanOwnLeases);
        await upgraded.Leases.GrantAsync(Hour, new LeaseId(7), Token);

        await cluster.RestartAsync();
        var owned = await new Budgets.BudgetsClient(cluster.Root)
            .ListOwnedLeasesAsync(new() { Application = "shop" }, cancellationToken: Token);
        Assert.Equal([7], owned.LeaseIds);
        var sessions = new Sessions.SessionsClient(await cluster.SignInAsync("shop"));
        await RefusesAsync(
            Grpc.Core.StatusCode.ResourceExhausted, "raise it with 'coordctl app budget shop leases=2'",
            sessions.OpenSessionAsync(new(), cancellationToken: Token).ResponseAsync);
    }
}
