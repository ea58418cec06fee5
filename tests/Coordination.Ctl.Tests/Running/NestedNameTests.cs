using Coordination.Client;
using Coordination.Ctl.Tests.Applications;
using Coordination.Ctl.Tests.Backups;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Running;

/// <summary>
/// <c>--leader a/b</c> beside the clients' election <c>a/b</c>, and beside an <see cref="Election"/> with the literal name, which is how
/// earlier releases campaign.
/// </summary>
public sealed class NestedNameTests(SharedCluster cluster) : IClassFixture<SharedCluster>, IAsyncDisposable
{
    private static readonly ElectionOptions Patient = new() { TimeToLive = TimeSpan.FromMinutes(5) };

    private readonly CoordinationClient _client = SharedCluster.Connect(cluster.RootUrl);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Fact]
    public async Task With_the_default_grants_it_takes_turns_with_clients_and_tokens_grow()
    {
        await using var first = await _client.Elections.CampaignAsync("tickets/daily", "first", Patient, Token);
        await using var run = Start("tickets/daily", await cluster.Run("app add tickets"));
        await HasQueue("elections/tickets/daily", "first run");
        var campaign = _client.Elections.CampaignAsync("tickets/daily", "last", Patient, Token);
        await HasQueue("elections/tickets/daily", "first run last");

        await first.DisposeAsync();
        var token = await Leads(run, "elections/tickets/daily");
        await HasQueue("tickets/daily", "run");
        Assert.False(campaign.IsCompleted);
        await cluster.Run("elections tickets/daily --hand-over last");

        await using var last = await campaign;
        Assert.InRange(token, first.FencingToken.Value + 1, last.FencingToken.Value - 1);
        await HasQueue("tickets/daily", "");
    }

    [Fact]
    public async Task It_takes_turns_with_earlier_releases_and_tokens_grow()
    {
        var literal = new Election(_client.Root, "mixed/daily", Patient);
        await using var ahead = Start("mixed/daily", id: "ahead");
        await Leads(ahead, "elections/mixed/daily");
        await using var run = Start("mixed/daily");
        await HasQueue("elections/mixed/daily", "ahead run");
        var campaign = literal.CampaignAsync("old", Token);
        await HasQueue("mixed/daily", "ahead old");

        await ahead.Stop();
        await using var old = await campaign;
        await HasQueue("mixed/daily", "old run");
        campaign = literal.CampaignAsync("last", Token);
        await HasQueue("mixed/daily", "old run last");
        await old.DisposeAsync();
        var token = await Leads(run, "elections/mixed/daily");
        await cluster.Run("elections mixed/daily --hand-over last");

        await using var last = await campaign;
        Assert.InRange(token, old.FencingToken.Value + 1, last.FencingToken.Value - 1);
        await HasQueue("mixed/daily", "last run");
        Assert.Equal(0, await run.Stop());
        await HasQueue("elections/mixed/daily", "");
    }

    [Fact]
    public async Task Its_token_exceeds_that_of_an_earlier_release_that_has_passed_it()
    {
        await using var old = await new Election(_client.Root, "passed/daily", Patient).CampaignAsync("old", Token);
        await using var run = Start("passed/daily");
        await HasQueue("passed/daily", "old run");
        var campaign = new Election(_client.Root, "passed/daily", Patient with { Priority = 1 }).CampaignAsync("preferred", Token);
        await HasQueue("passed/daily", "old preferred run");

        await old.DisposeAsync();
        var preferred = await campaign;
        await preferred.DisposeAsync();

        Assert.True(await Leads(run, "elections/passed/daily") > preferred.FencingToken.Value);
    }

    [Fact]
    public async Task The_key_stays_in_the_partition_of_the_name_and_the_loss_of_either_key_stops_the_program()
    {
        await cluster.Run("partitions create apart/");
        await using var run = Start("apart/daily");

        foreach (var prefix in new[] { "elections/apart/daily/", "apart/daily/" })
        {
            await Leads(run, "apart/daily");
            await _client.KeyValues.DeleteRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Token);
        }

        await Leads(run, "apart/daily");
    }

    [Theory]
    [InlineData("writer", "write writer/* read elections/writer/*", "writer/daily")]
    [InlineData("candidate", "campaign candidate", "elections/candidate/daily")]
    public async Task A_user_with_the_permission_for_one_election_leads_that_one(string application, string grants, string election)
    {
        await using var run = Start($"{application}/daily", await cluster.Run($"app add {application} --no-defaults {grants}"));

        await run.Prints("does not exclude");
        await Leads(run, election);
    }

    /// <summary>The program writes to the same output as coordctl, so that their lines stay in order.</summary>
    private RunningProgram Start(string name, string? setting = null, string id = "run") => new(
        CtlProgram.Path,
        [
            $"--endpoints={setting ?? cluster.RootUrl}", .. CtlProgram.Patience, "run", $"--leader={name}", $"--id={id}", "--ttl=5m",
            "--", "sh", "-c", $"echo runs $COORDINATION_LEADER_KEY $COORDINATION_FENCING_TOKEN >&2; {Script.Idle}",
        ]);

    /// <summary>Waits until the program starts with the key and the token of an election's leader, and returns the token.</summary>
    private async Task<long> Leads(RunningProgram run, string election)
    {
        var line = await run.Prints("runs ");
        var leader = await new Election(_client.Root, election).FindLeaderAsync(Token);
        Assert.Equal($"runs {leader?.Candidate} {leader?.FencingToken}", line);
        return leader!.FencingToken.Value;
    }

    private Task HasQueue(string election, string proposals) => Eventually.Equal(proposals, async () =>
    {
        var found = await _client.KeyValues.GetRangeAsync(KeyRange.Prefix($"{election}/"), cancellationToken: Token);
        return string.Join(' ', found.KeyValues.OrderBy(static key => key.CreateRevision).Select(static key => key.Value));
    });
}
