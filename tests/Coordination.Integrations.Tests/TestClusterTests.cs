using Coordination.Processes;
using Coordination.Testing;

namespace Coordination.Integrations.Tests;

/// <summary>Loses on purpose what a coordinator for tests can lose.</summary>
public sealed class TestClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Sample_of_the_document_loses_a_lock()
    {
        await TestClusterSample.LoseLock();

        var source = RepositoryFile.Read("tests/Coordination.Integrations.Tests/TestClusterSample.cs");
        var lines = source.Split("        // sample\n")[1].Split("        // end\n")[0].Split('\n');
        var sample = string.Join('\n', lines.Select(static line => line.Length > 8 ? line[8..] : string.Empty)).Trim();
        Assert.Contains($"```csharp\n{sample}\n```", RepositoryFile.Read("docs/guides/testing-applications.md"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cluster_loses_leaders_members_and_keys_and_goes_on()
    {
        await using var cluster = await TestCluster.StartAsync(members: 3, cancellationToken: Token);
        var election = new Election(cluster.Client.Root, "elections/cleanup");
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.ExpireHolderAsync("elections/cleanup", Token));
        await using var first = await election.CampaignAsync("first", Token);
        var second = election.CampaignAsync("second", Token);

        var leader = await cluster.FindLeaderAsync(Token);
        await cluster.StopMemberAsync(leader);
        Assert.NotEqual(leader, await cluster.FindLeaderAsync(Token));
        Assert.Equal("first", (await election.FindLeaderAsync(Token))!.Proposal.ToString());

        await cluster.StartMemberAsync(leader, Token);
        await cluster.ExpireHolderAsync("elections/cleanup", Token);
        await using var next = await second;
        Assert.Equal("second", (await election.FindLeaderAsync(Token))!.Proposal.ToString());

        var lease = await cluster.Client.Leases.GrantAsync(TimeSpan.FromMinutes(5), cancellationToken: Token);
        await cluster.Client.KeyValues.PutAsync("workers/7", "busy", new PutOptions { Lease = lease.Id }, Token);
        await cluster.ExpireKeyAsync("workers/7", Token);
        Assert.Null((await cluster.Client.KeyValues.GetAsync("workers/7", cancellationToken: Token)).KeyValue);
    }
}
