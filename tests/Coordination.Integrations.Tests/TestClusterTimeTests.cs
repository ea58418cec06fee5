using Coordination.Testing;

namespace Coordination.Integrations.Tests;

/// <summary>Lets virtual time pass. The leases last for hours, so real time ends none of them.</summary>
public sealed class TestClusterTimeTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly LockOptions Long = new() { TimeToLive = 10 * Hour };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Holder_with_a_client_of_its_own_notices_its_loss_and_the_waiter_keeps_its_lease()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var application = new CoordinationClient(cluster.ConnectionString);
        await using var first = await new DistributedMutex(application.Root, "locks/report", Long).AcquireAsync(cancellationToken: Token);
        var waiter = new DistributedMutex(application.Root, "locks/report", Long).AcquireAsync(cancellationToken: Token);

        await cluster.AdvanceLeasesAsync(100 * Hour, Token);
        await cluster.ExpireHolderAsync("locks/report", Token);
        await using var second = await waiter;
        await Cancellation(first.LostToken);

        // A plain session has no key to watch, so it notices its loss only when time passes.
        await using var session = await application.Leases.OpenSessionAsync(Long.TimeToLive, Token);
        await cluster.Client.Leases.RevokeAsync(session.Id, Token);
        Assert.False(session.LostToken.IsCancellationRequested);
        await cluster.AdvanceLeasesAsync(100 * Hour, Token);
        await Cancellation(session.LostToken);
        await second.PutAsync("report/state", "done", cancellationToken: Token);
    }

    [Fact]
    public async Task Sessions_that_open_while_time_passes_keep_their_leases()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        var opening = Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            List<LeaseSession> sessions = [];
            while (sessions.Count < 50)
            {
                sessions.Add(await cluster.Client.Leases.OpenSessionAsync(Hour, Token));
            }

            return sessions;
        }));
        do
        {
            await cluster.AdvanceLeasesAsync(2 * Hour, Token);
        }
        while (!opening.IsCompleted);

        Assert.DoesNotContain((await opening).SelectMany(static sessions => sessions), static session => session.IsLost);
        Assert.Equal(400, (await cluster.Client.Leases.ListAsync(Token)).Count);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Lease_expires_when_its_time_since_the_last_renewal_has_passed()
    {
        await using var cluster = await TestCluster.StartAsync(members: 3, cancellationToken: Token);
        var lease = await cluster.Client.Leases.GrantAsync(3 * Hour, cancellationToken: Token);
        await cluster.Client.KeyValues.PutAsync("workers/7", "busy", new PutOptions { Lease = lease.Id }, Token);

        await cluster.AdvanceLeasesAsync(2 * Hour, Token);
        await cluster.Client.Leases.RenewAsync(lease.Id, Token);
        await cluster.AdvanceLeasesAsync(2 * Hour, Token);
        Assert.InRange((await cluster.Client.Leases.FindAsync(lease.Id, Token))!.Remaining, Hour / 2, Hour);

        await cluster.AdvanceLeasesAsync(Hour, Token);
        Assert.Null((await cluster.Client.KeyValues.GetAsync("workers/7", cancellationToken: Token)).KeyValue);
    }

    [Fact]
    public async Task Outage_ends_only_sessions_of_its_cluster_that_are_too_short_for_it()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var other = await TestCluster.StartAsync(cancellationToken: Token);
        await using var elsewhere = await other.Client.Leases.OpenSessionAsync(Hour, Token);
        await using var shorter = await cluster.Client.Leases.OpenSessionAsync(3 * Hour, Token);
        await using var longer = await cluster.Client.Leases.OpenSessionAsync(6 * Hour, Token);

        await cluster.StopMemberAsync(0);
        await cluster.AdvanceLeasesAsync(2 * Hour, Token);
        Assert.False(shorter.IsLost);
        await cluster.AdvanceLeasesAsync(2 * Hour, Token);
        Assert.Equal(LeaseLossCause.NotRenewedInTime, shorter.Cause);

        await cluster.StartMemberAsync(0, Token);
        await cluster.AdvanceLeasesAsync(TimeSpan.MaxValue, Token);
        Assert.Equal([longer.Id], await cluster.Client.Leases.ListAsync(Token));

        await cluster.StopMemberAsync(0);
        await cluster.AdvanceLeasesAsync(4 * Hour, Token);
        await cluster.StartMemberAsync(0, Token);
        Assert.False(longer.IsLost);
        Assert.False(elsewhere.IsLost);
    }

    private static async Task Cancellation(CancellationToken token)
    {
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = token.Register(cancelled.SetResult);
        await cancelled.Task.WaitAsync(TimeSpan.FromMinutes(1), Token);
    }
}
