using System.Runtime.InteropServices;
using Coordination.Api;

namespace Coordination.Server.Configuration;

/// <summary>What <c>--help</c> and <c>--version</c> print.</summary>
internal static class HelpText
{
    /// <summary>
    /// The first line has etcd's form, which scripts parse, and the version that <c>/version</c> reports. The next lines describe this
    /// program.
    /// </summary>
    public static string Version()
    {
        return $"""
            etcd Version: {EtcdVersion.Server}
            coordinator {ProductVersion.Full}, a coordination store that serves the API of this etcd release
            {RuntimeInformation.FrameworkDescription} on {RuntimeInformation.RuntimeIdentifier}

            """;
    }

    public static string Help() => SettingHelp.Write(
        """
        Usage: coordinator [--flag=value ...]

        Runs a node of the coordination store, which etcd clients use as it is. Without any flag it serves clients on
        http://localhost:2379 and keeps its data in the folder default.etcd.

        For development, the .NET tool also runs the store, the proxy, DNS and the console together: see coordinator --dev --help.

        Every flag can also be set by the environment variable beside it, or by a key of the same name in a configuration file.
        A flag beats its variable; a configuration file replaces flags and variables.

        """,
        CommandLine.Table,
        [.. Enum.GetValues<SettingGroup>().Select(static group => new SettingSection(group).Title)]);
}
