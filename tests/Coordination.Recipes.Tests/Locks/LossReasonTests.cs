using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>A holder gets the reason of its loss in the words of the timeline.</summary>
public sealed class LossReasonTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task A_removed_holder_has_the_reason_in_its_log_and_its_exception(ServerKind kind)
    {
        using var log = new CategoryLog<LockHandle>();
        await using var client = servers[kind].ConnectWith(new CoordinationClientOptions { Namespace = "loss/", LoggerFactory = log });
        await using var handle = await new DistributedReaderWriterLock(client.Root, "lock").AcquireReadAsync(Cancelled);

        await client.KeyValues.DeleteAsync(handle.Key, cancellationToken: Cancelled);

        var reason = kind == ServerKind.Etcd ? "its key was deleted" : "removed by another client";
        Assert.Equal($"Lost {handle.Key} with the token {handle.FencingToken} ({reason}).", await log.Messages.Reader.ReadAsync(Cancelled));
        var lost = await Assert.ThrowsAsync<LockLostException>(() => handle.PutAsync("k", "v", Cancelled));
        Assert.Contains($"was lost ({reason}).", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_holder_that_gives_up_its_lease_has_expired_and_not_released()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromHours(1), Cancelled);
        await using var leadership = await new Election(client.Root, "election").CampaignInSessionAsync(session, "a", Cancelled);

        session.Abandon();
        await session.DisposeAsync();

        await Eventually.Equal(
            "expired: its lease was not renewed",
            () => client.Leases.FindAbnormalEndAsync(leadership.Candidate, leadership.FencingToken.Value, Cancelled));
        var lost = await Assert.ThrowsAsync<LockLostException>(() => leadership.PutAsync("k", "v", Cancelled));
        Assert.Contains("(expired: its lease was not renewed)", lost.Message, StringComparison.Ordinal);
    }
}
