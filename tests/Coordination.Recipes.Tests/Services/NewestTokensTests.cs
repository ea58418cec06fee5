using System.Collections.Immutable;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Recipes.Tests.Services;

public sealed class NewestTokensTests
{
    [Fact]
    public void Only_the_tokens_of_elections_without_instances_are_forgotten()
    {
        var services = ImmutableSortedDictionary<string, Instances>.Empty.Add("web", Announce("kept", token: 7).ToImmutable());
        var tokens = NewestTokens.None.Supersede(Announce("kept", token: 7), services);

        for (var i = 0; i < 15_000; i++)
        {
            tokens = tokens.Supersede(Announce($"election-{i}", token: 1), services);
        }

        var outdated = Announce("kept", token: 6);
        Assert.InRange(tokens.Supersede(outdated, services).Count, 1, 10_000);
        Assert.Null(outdated["1"].LeaderToken);
    }

    private static Instances.Builder Announce(string election, long token) => Instances.Empty.Add(
        "1", new ServiceInstance { Service = "web", Id = "1", Address = "a", Election = election, LeaderToken = new(token) }).ToBuilder();
}
