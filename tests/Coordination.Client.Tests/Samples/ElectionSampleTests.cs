using System.Net;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;

namespace Coordination.Client.Tests.Samples;

public sealed class ElectionSampleTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    private string Url => servers[ServerKind.Coordinator].Url;

    [Fact]
    public async Task The_second_program_takes_over_when_the_first_stops()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        async Task<long> CountWrites() =>
            (await client.KeyValues.GetAsync("cleanup/last", cancellationToken: Cancelled)).KeyValue?.Version ?? 0;
        await using var first = await SampleProgram.Start(ElectionSamples.Program, Url, client);
        await Eventually.Equal(1, CountWrites);
        var leader = await client.Elections.FindLeaderAsync("cleanup", Cancelled);
        await using var second = await SampleProgram.Start(ElectionSamples.Program, Url, client);

        await first.Stop();

        await Eventually.Equal(2, CountWrites);
        Assert.NotEqual(leader?.Proposal, (await client.Elections.FindLeaderAsync("cleanup", Cancelled))?.Proposal);
    }

    [Fact]
    public async Task A_leader_without_a_host_resigns_for_a_handover()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var leading = ElectionSamples.Campaign(client, static token => new TaskCompletionSource().Task.WaitAsync(token));
        var leader = await Eventually.Returns(() => ElectionSamples.FindLeader(client), static found => found is not null);
        var next = client.Elections.CampaignAsync("mail", "next", cancellationToken: Cancelled);
        await Eventually.Equal(2, async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("elections/mail/"), cancellationToken: Cancelled)).KeyValues.Count);

        await new Election(client.Root, "elections/mail").HandOverAsync("next", TimeSpan.FromMinutes(1), Cancelled);

        await leading;
        await using var successor = await next;
        Assert.Equal("10.0.0.7:8080", leader?.Proposal);
    }

    [Fact]
    public async Task Only_the_leading_instance_accepts_an_order()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using var leader = await SampleProgram.Start(ElectionSamples.RoutedProgram, Url, client);
        await Eventually.Equal(HttpStatusCode.OK, async () => (await leader.Post("/1")).StatusCode);
        await using var follower = await SampleProgram.Start(ElectionSamples.RoutedProgram, Url, client);

        using var refused = await follower.Post("/2");

        Assert.Equal(HttpStatusCode.MisdirectedRequest, refused.StatusCode);
        Assert.Equal("1", (await client.KeyValues.GetAsync("orders/last", cancellationToken: Cancelled)).KeyValue?.Value);
        await Task.WhenAll(leader.Stop(), follower.Stop());
    }
}
