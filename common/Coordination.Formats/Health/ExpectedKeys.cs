namespace Coordination.Formats;

/// <summary>The keys that distinguish "down" from "gone"; see docs/reference/registry-layout.md.</summary>
/// <param name="RegistryPrefix">The prefix of the registry.</param>
internal sealed record ExpectedKeys(string RegistryPrefix)
{
    /// <summary>Limits the routes and findings that short-lived service names leave behind.</summary>
    public const int ServicesMax = 1_000;

    public static ExpectedKeys Default { get; } = new("services/");

    /// <summary>Gets the prefix of the services that have lost their last instance, and are not retired.</summary>
    public string Services => $"{RegistryPrefix.TrimEnd('/')}-expected/";

    /// <summary>Gets the prefix of the proxies that have started, and have not stopped properly.</summary>
    public string Proxies => $"{RegistryPrefix.TrimEnd('/')}-proxies-expected/";
}
