using System.Text.Json;

namespace Coordination.Proxy.Tests.Routing;

/// <summary>A plan depends only on its snapshot, and never on the snapshots that the planner has seen before.</summary>
public sealed class IncrementalPlanTests
{
    private const int Steps = 300;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 5)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Each_plan_equals_one_from_scratch_and_has_only_registered_addresses(int seed)
    {
        var history = new RandomRegistries(seed);
        var planner = history.CreatePlanner();
        for (var step = 0; step < Steps; step++)
        {
            var snapshot = history.Next();

            var (plan, expected) = (planner.Plan(snapshot), history.CreatePlanner().Plan(snapshot));

            Assert.Equal(Describe(expected), Describe(plan));
            Assert.Subset(
                snapshot.Services.Values.SelectMany(static service => service.Values).Select(static one => one.Port).ToHashSet(),
                plan.Clusters.SelectMany(static one => one.Destinations!.Values).Select(static to => new Uri(to.Address).Port).ToHashSet());
            Assert.Equal<object>(plan.Clusters, planner.Plan(snapshot).Clusters, ReferenceEqualityComparer.Instance);
        }
    }

    private static string Describe(ProxyPlan plan) =>
        JsonSerializer.Serialize(new { plan.DocumentVersion, plan.Clusters, plan.Routes, plan.Refusals, plan.Https, plan.Certificates });
}
