using Coordination.Discovery;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Reads the settings from the command line, environment variables and the configuration file, in this order of precedence.
/// </summary>
internal static class CommandLine
{
    public static DiscoveryFlags Discovery { get; } = new("DNS, lists and Consul's API, with their defaults", joinsLists: true);

    /// <summary>Gets all settings. Each is declared once, in one of these lists.</summary>
    public static SettingTable Table { get; } = new(
        "COORDINATION_PROXY_", [.. GeneralSettings.All, .. ConnectionSettings.All, .. ProtocolSettings.All, .. Discovery.All]);

    private static CommandLineReader<ProxySettings> Reader { get; } = new(Table, Create)
    {
        Help = static () => SettingHelp.Write(
            """
            A reverse proxy that takes its routes and destinations from a coordinator's service registry.

              coordination-proxy --coordinators http://127.0.0.1:2379 --listen http://127.0.0.1:8080

            Every flag can also be set by the environment variable beside it, or by a key of the same name in a configuration file.
            Flags come before variables, and variables before the file.

            """,
            Table),
        Version = static () => $"coordination-proxy {ProductVersion.Release}\n",
    };

    /// <summary>Reads the settings.</summary>
    /// <param name="arguments">The command line, without the name of the program.</param>
    /// <param name="environment">All environment variables.</param>
    /// <param name="readFile">
    /// Reads a file; throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> if it cannot.
    /// </param>
    public static CommandLineResult<ProxySettings> Read(
        IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> environment, Func<string, string> readFile) =>
        Reader.Read(arguments, environment, readFile);

    private static ProxySettings Create(SettingValues values, ConfigurationReport report)
    {
        var settings = new ProxySettings();
        foreach (var setting in Table.All.OfType<IProxySetting>())
        {
            setting.Apply(values, settings);
        }

        var proxy = settings.Proxy;
        (proxy.Dns, proxy.ListsListen, proxy.ConsulListen, proxy.ConsulDatacenter, proxy.ConsulNode, proxy.ConsulNodeMeta) =
            Discovery.Read(values);
        foreach (var problem in new ProxySettingsValidator().Validate(Options.DefaultName, settings).Failures ?? [])
        {
            report.Refuse(problem);
        }

        return settings;
    }
}
