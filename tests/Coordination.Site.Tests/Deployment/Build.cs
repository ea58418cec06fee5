namespace Coordination.Site.Tests.Deployment;

/// <summary>The three programs of one build.</summary>
internal sealed record Build(string Server, string Ctl, string Proxy)
{
    /// <summary>Gets the build of the README's command and of the container images.</summary>
    public static Build Ordinary { get; } = new(
        CoordinatorExecutable.FindOrdinary(), BuiltProgram.Find("Coordination.Ctl", "coordctl"),
        BuiltProgram.Find("Coordination.Proxy", "coordination-proxy"));

    /// <summary>Gets the programs that the variables name. In a full run of the tests, these are compiled natively.</summary>
    public static Build Named { get; } = new(
        CoordinatorExecutable.Find(), BuiltProgram.FindNamed("COORDCTL_EXECUTABLE") ?? Ordinary.Ctl,
        BuiltProgram.FindNamed("PROXY_EXECUTABLE") ?? Ordinary.Proxy);

    /// <summary>Gets the server of an earlier release, with which sites begin; null for none.</summary>
    public static string? EarlierServer { get; } = BuiltProgram.FindNamed("SITE_EARLIER_SERVER");

    /// <summary>Returns whether a server program is of this release.</summary>
    public static bool IsCurrent(string server) => server == Ordinary.Server || server == Named.Server;
}
