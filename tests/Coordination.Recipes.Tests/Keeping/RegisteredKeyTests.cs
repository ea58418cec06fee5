using Coordination.Recipes.Tests.Servers;
using Grpc.Core;

namespace Coordination.Recipes.Tests.Keeping;

/// <summary>Registrations and renewals on the client's lock stream, while it breaks or is refused.</summary>
public sealed class RegisteredKeyTests(SharedServers servers)
{
    private readonly ClientClock _clock = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_registration_needs_no_transaction_and_no_watch_of_the_client()
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await other.KeyValues.PutAsync("k", "of an earlier process", cancellationToken: Cancelled);
        await using var kept = new KeptKey(client.Root, "k", ClientClock.TimeToLive) { IsRequired = () => true };

        await kept.StartAsync("first", Cancelled);
        await kept.WriteAsync("second", Cancelled);
        await other.KeyValues.DeleteAsync("k", cancellationToken: Cancelled);
        await Eventually.Holds(async () => (await other.KeyValues.GetAsync("k", cancellationToken: Cancelled)).KeyValue?.Value == "second");
        await kept.WriteAsync(null, Cancelled);

        Assert.Null((await other.KeyValues.GetAsync("k", cancellationToken: Cancelled)).KeyValue);
        Assert.DoesNotContain(road.TakeCalls(), static call => call is "Put" or "Txn" or "Range" or "Watch");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Renewals_and_the_notice_of_a_new_owner_continue_after_the_stream_has_ended(bool hasNextStream)
    {
        using var road = new Road();
        await using var other = servers.Connect(ServerKind.Coordinator);
        await using var client = Connect(other, road);
        await using var session = await client.Leases.OpenSessionAsync(ClientClock.TimeToLive, Cancelled);
        await using var kept = new KeptKey(client.Root, "k", ClientClock.TimeToLive);
        await kept.StartAsync("first", Cancelled);
        await RenewAsync();
        Assert.NotEqual(0, road.StreamedRenewals);

        road.BreakLockStreams(hasNextStream ? null : new Status(StatusCode.Unimplemented, "unknown service"));

        await RenewAsync();
        await kept.WriteAsync("second", Cancelled);
        await using var successor = new KeptKey(other.Root, "k", ClientClock.TimeToLive);
        await successor.StartAsync("third", Cancelled);
        await Eventually.Holds(() => kept.ReplacedToken.IsCancellationRequested);

        async Task RenewAsync()
        {
            _clock.SkipToRenewal();
            await Eventually.Holds(() => session.Remaining > ClientClock.TimeToLive / 2);
        }
    }

    private CoordinationClient Connect(CoordinationClient other, Road road) => servers[ServerKind.Coordinator].ConnectWith(new()
    {
        Namespace = other.Root.Prefix,
        CallInvokers = road.Open,
        CallInvokersServeExtensions = true,
        TimeProvider = _clock,

        // After a late response, the client would leave the lock stream.
        AttemptTimeout = TimeSpan.FromMinutes(1),
        RequestTimeout = TimeSpan.FromMinutes(1),
    });
}
