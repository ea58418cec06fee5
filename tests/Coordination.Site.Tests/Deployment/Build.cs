namespace Coordination.Site.Tests.Deployment;

/// <summary>The three programs of one build.</summary>
internal sealed record Build(string Server, string Ctl, string Proxy)
{
    /// <summary>Gets the build of the README's command and of the container images.</summary>
    public static Build Ordinary { get; } = new(
        Built("Coordination.Server", "coordinator"), Built("Coordination.Ctl", "coordctl"),
        Built("Coordination.Proxy", "coordination-proxy"));

    /// <summary>Gets the programs that the variables name. In a full run of the tests, these are compiled natively.</summary>
    public static Build Named { get; } = new(
        Variable("COORDINATOR_EXECUTABLE") ?? Ordinary.Server, Variable("COORDCTL_EXECUTABLE") ?? Ordinary.Ctl,
        Variable("PROXY_EXECUTABLE") ?? Ordinary.Proxy);

    /// <summary>Gets the server of an earlier release, with which sites begin; null for none.</summary>
    public static string? EarlierServer { get; } = Variable("SITE_EARLIER_SERVER");

    /// <summary>Returns whether a server program is of this release.</summary>
    public static bool IsCurrent(string server) => server == Ordinary.Server || server == Named.Server;

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static string Built(string project, string program)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.Combine(own.Parent!.Parent!.FullName, project, own.Name, program);
    }
}
