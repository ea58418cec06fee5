namespace Coordination.Formats;

/// <summary>The keys of the grant <c>role proxy</c>. A final asterisk marks a prefix.</summary>
internal static class ProxyRole
{
    public const string Grant = "role proxy";

    /// <summary>The application of all proxies that have joined with a token.</summary>
    public const string JoinedApplication = "joined-proxies";

    public static IReadOnlyList<string> Reads { get; } = ["services/*", "config/proxy/*", "proxy/*"];

    public static IReadOnlyList<string> Writes { get; } = ["services-*", "services/.protected-proxy"];
}
