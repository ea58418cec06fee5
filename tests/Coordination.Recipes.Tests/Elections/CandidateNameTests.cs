using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Recipes.Tests.Elections;

public sealed class CandidateNameTests(SharedServers servers)
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_services_on_one_machine_have_distinct_names_for_a_handover()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var election = new Election(client.Root, "elections/mail");
        using var first = await StartCandidate(client, position: 0);
        using var second = await StartCandidate(client, position: 1);
        var (candidates, _) = await WaiterKeys.ReadAsync(client.Root, election.Prefix, Cancelled);

        var ambiguous = await Assert.ThrowsAsync<InvalidOperationException>(
            () => election.HandOverAsync(Environment.MachineName, Long, Cancelled));
        var leader = await election.HandOverAsync(candidates[1].Value.ToString(), Long, Cancelled);

        Assert.Equal(candidates[1].Lease, leader.Lease);
        Assert.Contains($"'{candidates[0].Value}', '{candidates[1].Value}'", ambiguous.Message, StringComparison.Ordinal);
        await Task.WhenAll(first.StopAsync(Cancelled), second.StopAsync(Cancelled));
    }

    [Fact]
    public async Task The_name_of_a_machine_selects_its_only_candidate()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var election = new Election(client.Root, "elections/mail");
        using var elsewhere = await StartCandidate(client, position: 0, $"{Environment.MachineName}-2-3f9c0a7be215-1");
        using var here = await StartCandidate(client, position: 1);

        var leader = await election.HandOverAsync(Environment.MachineName, Long, Cancelled);

        Assert.Contains(UniqueId.Process, leader.Proposal.ToString(), StringComparison.Ordinal);
        await Task.WhenAll(elsewhere.StopAsync(Cancelled), here.StopAsync(Cancelled));
    }

    [Fact]
    public async Task A_candidate_of_an_earlier_release_keeps_the_name_of_its_machine()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var current = await StartCandidate(client, position: 0);
        using var earlier = await StartCandidate(client, position: 1, Environment.MachineName);

        var leader = await new Election(client.Root, "elections/mail").HandOverAsync(Environment.MachineName, Long, Cancelled);

        Assert.Equal(Environment.MachineName, leader.Proposal.ToString());
        await Task.WhenAll(current.StopAsync(Cancelled), earlier.StopAsync(Cancelled));
    }

    [Theory]
    [InlineData("web-1-3f9c0a7be215-1", "web-1")]
    [InlineData("orders-2", null)]
    [InlineData("web-twelve_chars-1", null)]
    public void Only_a_generated_name_has_a_machine(string name, string? machine) => Assert.Equal(machine, UniqueId.FindMachine(name));

    private static async Task<IHost> StartCandidate(CoordinationClient client, int position, string? proposal = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client);
        builder.Services.AddLeaderService("mail", static (_, _, token) => new TaskCompletionSource().Task.WaitAsync(token))
            .Configure(settings => settings.Proposal = proposal ?? settings.Proposal);
        var host = builder.Build();
        await host.StartAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "elections/mail/", position + 1);
        return host;
    }
}
