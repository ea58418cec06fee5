namespace Coordination.Site.Tests.Deployment;

/// <summary>The three programs of one build.</summary>
internal sealed record Build(string Server, string Ctl, string Proxy)
{
    private const int CommitIsMissing = 3;

    /// <summary>Gets the build of the README's command and of the container images.</summary>
    public static Build Ordinary { get; } = new(
        CoordinatorExecutable.FindOrdinary(), BuiltProgram.Find("Coordination.Ctl", "coordctl"),
        BuiltProgram.Find("Coordination.Proxy", "coordination-proxy"));

    /// <summary>Gets the programs that the variables name. In the gates, these are the published programs.</summary>
    public static Build Named { get; } = new(
        CoordinatorExecutable.Find(), BuiltProgram.FindNamed("COORDCTL_EXECUTABLE") ?? Ordinary.Ctl,
        BuiltProgram.FindNamed("PROXY_EXECUTABLE") ?? Ordinary.Proxy);

    /// <summary>Gets the server of an earlier release, with which sites begin; null for none.</summary>
    public static string? EarlierServer { get; } = BuiltProgram.FindNamed("SITE_EARLIER_SERVER");

    /// <summary>Returns the server of the previous release, and builds it once. Skips the test in a shallow clone.</summary>
    public static async Task<string> FindPreviousServer()
    {
        var build = await ProgramRun.Of(
            RepositoryFile.Find("tests/previous-release.sh"), [], TimeSpan.FromMinutes(15), TestContext.Current.CancellationToken);
        Assert.SkipWhen(build.ExitCode == CommitIsMissing, build.Errors);
        Assert.True(build.ExitCode == 0, build.Errors);
        return build.Output.Trim();
    }

    /// <summary>Returns whether a server program is of this release.</summary>
    public static bool IsCurrent(string server) => server == Ordinary.Server || server == Named.Server;
}
