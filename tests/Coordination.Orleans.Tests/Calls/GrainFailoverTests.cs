using Coordination.OrleansClients;

namespace Coordination.Orleans.Tests.Calls;

/// <summary>An Orleans client of three standalone members, each of which is a gateway and has grains.</summary>
[Trait("Tier", "System")]
[Trait("Tier", "Long")]
public sealed class GrainFailoverTests
{
    private static CancellationToken Token => Stores.Token;

    [Fact]
    public async Task Watches_and_leases_continue_while_members_end_and_a_lease_is_reported_lost_in_time()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Grains, size: 3, Token);
        await using var orleans = await OrleansClient.Start(
            [.. cluster.Urls.Select(static url => new Uri(url))],
            configure: static options => options.ConnectTimeout = TimeSpan.FromSeconds(3));
        await using var direct = new CoordinationClient(cluster.Urls);
        var client = orleans.Client;
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(60), Token);
        var first = (await direct.KeyValues.PutAsync("count", "", cancellationToken: Token)).Revision;
        await using var changes = client.Watches
            .WatchAsync("count", new WatchOptions { StartRevision = first }, Token).GetAsyncEnumerator(Token);
        var version = 0L;

        foreach (var (member, isKilled) in ((int, bool)[])[(0, true), (1, false), (2, true)])
        {
            await (isKilled ? cluster.Kill(member, Token) : cluster.Stop(member, Token));
            var written = await Eventually.Returns(
                () => client.KeyValues.PutAsync("count", "", cancellationToken: Token), static _ => true,
                options: WaitOptions.Despite<CoordinationException>());
            for (var seen = 0L; seen < written.Revision;)
            {
                Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(Stores.WaitMax, Token));
                foreach (var change in changes.Current.Events)
                {
                    Assert.Equal(++version, change.KeyValue.Version);
                    seen = change.KeyValue.ModRevision;
                }
            }

            await cluster.Restart(member, Token);
            await Eventually.Holds(() => cluster[member].Output.Contains("Orleans clients can connect", StringComparison.Ordinal));
        }

        Assert.False(session.IsLost);

        // With frozen members, the calls of grains neither fail nor end.
        await using var brief = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(3), Token);
        var lost = new TaskCompletionSource();
        await using var registration = brief.LostToken.Register(lost.SetResult);
        Enumerable.Range(0, 3).ToList().ForEach(member => cluster.Send(member, Signal.Stop));
        Assert.InRange(brief.Remaining, TimeSpan.Zero, TimeSpan.FromSeconds(3));
        await lost.Task.WaitAsync(Stores.WaitMax, Token);
        Enumerable.Range(0, 3).ToList().ForEach(member => cluster.Send(member, Signal.Continue));
    }
}
