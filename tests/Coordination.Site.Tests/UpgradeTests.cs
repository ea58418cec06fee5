using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests;

/// <summary>Tests the promise that a cluster goes from one release to the next, member by member and under load.</summary>
[Collection(nameof(TestSite))]
public sealed class UpgradeTests
{
    [Fact]
    public async Task The_site_keeps_its_promises_through_an_upgrade_from_the_previous_release()
    {
        await using var site = new TestSite(seed: 2, await Build.FindPreviousServer());
        await site.Run("upgrade");
        await site.Run("adopt-applications");
    }
}
