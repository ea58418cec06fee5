namespace Coordination.Site.Tests;

/// <summary>Tests the promise that a cluster goes from one release to the next, member by member and under load.</summary>
[Collection(nameof(TestSite))]
public sealed class UpgradeTests
{
    private const int CommitIsMissing = 3;

    [Fact]
    public async Task The_site_keeps_its_promises_through_an_upgrade_from_the_previous_release()
    {
        var build = await ProgramRun.Of(
            RepositoryFile.Find("tests/previous-release.sh"), [], TimeSpan.FromMinutes(15), TestContext.Current.CancellationToken);
        Assert.SkipWhen(build.ExitCode == CommitIsMissing, build.Errors);
        Assert.True(build.ExitCode == 0, build.Errors);

        await using var site = new TestSite(seed: 2, build.Output.Trim());
        await site.Run("upgrade");
    }
}
