namespace Coordination.Ctl.CommandLine;

/// <summary>The flags of all commands. Each can also be set by a variable, such as ETCDCTL_ENDPOINTS.</summary>
internal static class GlobalFlags
{
    private const string VariablePrefix = "ETCDCTL_";

    private static readonly string[] OtherVariables = ["ETCDCTL_API", "ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"];

    public static readonly IReadOnlyList<Flag> All =
    [
        Flag.Text("cacert", "verify certificates of TLS-enabled secure servers using this CA bundle"),
        Flag.Text("cert", "identify secure client using this TLS certificate file"),
        Flag.Duration("command-timeout", "timeout for short running command (excluding dial timeout)", "5s"),
        Flag.Text("context", "use the connection settings that 'coordctl context add' has saved under this name"),
        Flag.Switch("debug", "enable client-side debug logging"),
        Flag.Duration("dial-timeout", "dial timeout for client connections", "2s"),
        Flag.Text("discovery-srv", "domain name to query for SRV records describing cluster endpoints", shortName: 'd'),
        Flag.Text("discovery-srv-name", "service name to query when using DNS discovery"),
        Flag.Text("endpoints", "addresses of the servers, with commas in between", "127.0.0.1:2379"),
        Flag.Switch("help", "help for the command", shortName: 'h'),
        Flag.Switch("hex", "print byte strings as hex encoded strings"),
        Flag.Switch("insecure-discovery", "accept insecure SRV records describing cluster endpoints", value: true),
        Flag.Switch("insecure-skip-tls-verify", "skip server certificate verification (only for tests)"),
        Flag.Switch("insecure-transport", "disable transport security for client connections", value: true),
        Flag.Duration("keepalive-time", "keepalive time for client connections", "2s"),
        Flag.Duration("keepalive-timeout", "keepalive timeout for client connections", "6s"),
        Flag.Text("key", "identify secure client using this TLS key file"),
        Flag.Text("password", "password for authentication (if this option is used, --user must not include the password)"),
        Flag.Text("user", "username[:password] for authentication (prompts if the password is missing)"),
        Flag.Text("write-out", "set the output format (fields, json, protobuf, simple, table)", "simple", 'w'),
    ];

    /// <summary>Adds the values of variables. Invalid values are ignored, as etcdctl does.</summary>
    /// <exception cref="CommandException">A flag is also set by its variable.</exception>
    public static ParsedArguments AddVariables(ParsedArguments parsed, IReadOnlyDictionary<string, string> variables, Action<string> warn)
    {
        Dictionary<string, string> values = new(parsed.Values, StringComparer.Ordinal);
        var known = All.ToDictionary(VariableOf, StringComparer.Ordinal);
        foreach ((var name, var value) in variables.Where(IsOurs).OrderBy(variable => variable.Key, StringComparer.Ordinal))
        {
            if (!known.TryGetValue(name, out var flag))
            {
                warn($"unrecognized environment variable {name}={value}");
            }
            else if (parsed.Has(flag.Name))
            {
                throw new CommandException(
                    ExitCode.Error,
                    $"conflicting environment variable \"{name}\" is shadowed by corresponding command-line flag "
                    + "(either unset environment variable or disable flag)");
            }
            else if (value.Length > 0 && flag.FindError(value) is null)
            {
                values[flag.Name] = value;
            }
        }

        // A failed 'app add' leaves the variable empty. The application must not run with the operator's context then.
        if (variables.GetValueOrDefault("ETCDCTL_ENDPOINTS") is "")
        {
            values.TryAdd("context", string.Empty);
        }

        return parsed with { Values = values };
    }

    private static string VariableOf(Flag flag) => VariablePrefix + flag.Name.Replace('-', '_').ToUpperInvariant();

    private static bool IsOurs(KeyValuePair<string, string> variable) =>
        variable.Key.StartsWith(VariablePrefix, StringComparison.Ordinal) && !OtherVariables.Contains(variable.Key);
}
