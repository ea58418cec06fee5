using Coordination.Site.Tests.Deployment;
using Coordination.Site.Tests.Steps;

namespace Coordination.Site.Tests;

/// <summary>A new site for each seed. <c>docs/internals/testing.md</c> describes the variables.</summary>
public sealed class LongRunTests
{
    private static readonly int FirstSeed = TestSetting.Number("SITE_SEED") ?? Random.Shared.Next(1_000_000);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(FirstSeed, TestSetting.Number("SITE_SEEDS") ?? 1)];

    [Theory(Explicit = true)]
    [MemberData(nameof(Seeds), DisableDiscoveryEnumeration = true)]
    public async Task The_site_keeps_its_promises(int seed)
    {
        string[] steps =
        [
            .. Build.EarlierServer is null ? Array.Empty<string>() : ["upgrade", "add-zones"],
            .. Environment.GetEnvironmentVariable("SITE_PLAN")?.Split(',') ?? StepCatalog.Plan(seed, TestSetting.Number("SITE_STEPS") ?? 5),
        ];
        Assert.All(steps, static step => Assert.Contains(step, StepCatalog.All.Keys));
        TestContext.Current.TestOutputHelper!.WriteLine($"SITE_SEED={seed} SITE_PLAN={string.Join(',', steps)}");

        var server = Build.EarlierServer ?? (seed % 10 == 0 ? Build.Ordinary : Build.Named).Server;
        var needsOwnCa = Build.EarlierServer is not null || TestSetting.Number("SITE_MIXED_CLIENTS") == 1;
        await using var site = new TestSite(seed, server, hasBuiltInCa: seed % 2 == 1 && !needsOwnCa)
        {
            HasRelays = steps.Any(StepCatalog.NeedsRelays),
            ComparesTimelines = true,
        };
        foreach (var step in steps)
        {
            await site.Run(step);
        }
    }
}
