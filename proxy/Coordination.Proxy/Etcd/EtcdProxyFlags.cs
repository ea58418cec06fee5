namespace Coordination.Proxy;

/// <summary>Reads the flags of etcd's proxies: <c>--name=value</c>, <c>--name value</c>, and <c>--name</c> for switches.</summary>
internal sealed class EtcdProxyFlags
{
    /// <summary>The flags of both proxies, with their defaults.</summary>
    public static readonly IReadOnlyDictionary<string, string> Shared = new Dictionary<string, string>
    {
        ["listen-addr"] = "127.0.0.1:23790",
        ["endpoints"] = "127.0.0.1:2379",
        ["discovery-srv"] = string.Empty,
        ["discovery-srv-name"] = string.Empty,
        ["insecure-discovery"] = "false",
        ["trusted-ca-file"] = string.Empty,
        ["retry-delay"] = "1m",
    };

    private readonly Dictionary<string, string> _values;

    private EtcdProxyFlags(Dictionary<string, string> values) => _values = values;

    /// <summary>Gets the value of a flag.</summary>
    public string this[string name] => _values[name];

    /// <summary>Gets the value of a switch.</summary>
    public bool IsOn(string name) => _values[name] is "true" or "1" or "t";

    /// <summary>Returns the value of a flag; null if it is empty.</summary>
    public string? Find(string name) => _values[name] is { Length: > 0 } value ? value : null;

    /// <summary>
    /// Reads the flags of <c>gateway start</c> or <c>grpc-proxy start</c>. They can also be before the word <c>start</c>.
    /// </summary>
    /// <param name="arguments">The whole command line.</param>
    /// <param name="known">All flags with their defaults.</param>
    /// <exception cref="FormatException">The word start is missing, or a flag is invalid.</exception>
    public static EtcdProxyFlags ReadStart(IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> known)
    {
        var start = 1;
        while (start < arguments.Count && arguments[start].StartsWith('-'))
        {
            start += TakesNext(arguments[start], known) ? 2 : 1;
        }

        return start < arguments.Count && arguments[start] == "start"
            ? Read([.. arguments.Take(start).Skip(1), .. arguments.Skip(start + 1)], known)
            : throw new FormatException($"'{arguments[0]}' has one command: start");
    }

    /// <summary>Reads flags.</summary>
    /// <param name="arguments">The command line after the name of the command.</param>
    /// <param name="known">All flags with their defaults. A switch has the default true or false.</param>
    /// <param name="ignoresOthers">Whether unknown flags are ignored.</param>
    /// <exception cref="FormatException">A flag is unknown or has no value; the message says which.</exception>
    public static EtcdProxyFlags Read(
        IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> known, bool ignoresOthers = false)
    {
        Dictionary<string, string> values = new(known, StringComparer.Ordinal);
        for (var i = 0; i < arguments.Count; i++)
        {
            var parts = arguments[i].TrimStart('-').Split('=', 2);
            if (!arguments[i].StartsWith('-') || !known.TryGetValue(parts[0], out var initial))
            {
                if (ignoresOthers && arguments[i].StartsWith('-'))
                {
                    i += parts.Length == 1 && i + 1 < arguments.Count && !arguments[i + 1].StartsWith('-') ? 1 : 0;
                    continue;
                }

                var names = string.Join(", ", known.Keys.Select(name => $"--{name}"));
                throw new FormatException($"unknown flag: {arguments[i]}. These exist: {names}");
            }

            values[parts[0]] = parts.Length == 2 ? parts[1]
                : initial is "true" or "false" ? "true"
                : i + 1 < arguments.Count ? arguments[++i]
                : throw new FormatException($"{arguments[i]} needs a value; write {arguments[i]}=VALUE");
        }

        return new EtcdProxyFlags(values);
    }

    private static bool TakesNext(string flag, IReadOnlyDictionary<string, string> known) =>
        known.TryGetValue(flag.TrimStart('-'), out var initial) && initial is not ("true" or "false");
}
