namespace Coordination.Server.Configuration;

/// <summary>Reads the whole configuration of a node, from the same sources and in the same forms as etcd.</summary>
internal static class CommandLine
{
    /// <summary>Gets all known settings of all kinds.</summary>
    public static SettingTable Table { get; } = new("ETCD_", [.. Settings.All.OfType<Setting>(), .. OtherSettings.All]);

    private static CommandLineReader<NodeOptions> Reader { get; } = new(Table, NodeOptionsFactory.Create)
    {
        Help = HelpText.Help,
        Version = HelpText.Version,
        FileReplacesOthers = true,
        File = new ConfigurationFile(Table)
        {
            IgnoresUnknownKeys = true,
            Sections = new Dictionary<string, string>
            {
                ["client-transport-security"] = string.Empty,
                ["peer-transport-security"] = "peer-",
                ["socket-options"] = "socket-",
                ["discovery-config"] = "discovery-",
            },
            KeysOfSections = new Dictionary<string, string>
            {
                ["client-transport-security/allowed-cn"] = "client-cert-allowed-cn",
                ["client-transport-security/skip-client-san-verification"] = "client-skip-client-san-verification",
                ["client-transport-security/allowed-hostname"] = "client-cert-allowed-hostname",
                ["peer-transport-security/allowed-cn"] = "peer-cert-allowed-cn",
                ["peer-transport-security/allowed-hostname"] = "peer-cert-allowed-hostname",
                ["client-transport-security/crl-file"] = "client-crl-file",
                ["discovery-config/username"] = "discovery-user",
            },
        },
    };

    /// <summary>Reads a configuration.</summary>
    /// <param name="arguments">The command line, without the name of the program.</param>
    /// <param name="environment">All environment variables.</param>
    /// <param name="readFile">
    /// Reads a file; throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> when it cannot.
    /// </param>
    public static CommandLineResult<NodeOptions> Read(
        IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> environment, Func<string, string> readFile) =>
        arguments.Any(IsDevSwitch)
            ? new CommandLineResult<NodeOptions>.Refuse(
                "This build has no dev mode, because it does not contain the proxy. Use the .NET tool 'coordinator', or in the "
                + "repository: dotnet run --project coordinator/Coordination.Tool -- --dev")
            : Reader.Read(arguments, environment, readFile);

    /// <summary>Returns whether an argument selects the dev mode of the .NET tool.</summary>
    public static bool IsDevSwitch(string argument) =>
        argument.StartsWith('-') && argument.TrimStart('-') is "dev" or "dev=true" or "demo" or "demo=true";
}
