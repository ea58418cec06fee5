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
        var words = Split([.. arguments.Skip(1)], known, ignoresOthers: false);
        var start = words.FindIndex(static word => word.Name is null);
        return start >= 0 && words[start].Text == "start"
            ? Read([.. words[..start], .. words[(start + 1)..]], known)
            : throw new FormatException($"'{arguments[0]}' has one command: start");
    }

    /// <summary>Reads the known flags, and ignores all others.</summary>
    /// <param name="arguments">The command line after the name of the command.</param>
    /// <param name="known">All flags with their defaults. A switch has the default true or false.</param>
    /// <exception cref="FormatException">A word is no flag, or a flag has no value; the message says which.</exception>
    public static EtcdProxyFlags ReadKnown(IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> known) => Read(
        Split(arguments, known, ignoresOthers: true)
            .Where(word => word.Name is null ? !word.Text.StartsWith('-') : known.ContainsKey(word.Name)),
        known);

    private static List<FlagWord> Split(IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> known, bool ignoresOthers) =>
    [
        .. FlagWord.Split(
            arguments,
            (name, next) => known.TryGetValue(name, out var initial) ? !IsSwitch(initial) : ignoresOthers && next is not ['-', ..]),
    ];

    private static EtcdProxyFlags Read(IEnumerable<FlagWord> words, IReadOnlyDictionary<string, string> known)
    {
        Dictionary<string, string> values = new(known, StringComparer.Ordinal);
        foreach (var (text, name, value) in words)
        {
            if (name is null || !known.TryGetValue(name, out var initial))
            {
                throw new FormatException($"unknown flag: {text}. These exist: {string.Join(", ", known.Keys.Select(key => $"--{key}"))}");
            }

            values[name] = value ?? (IsSwitch(initial) ? "true" : throw new FormatException($"{text} needs a value; write {text}=VALUE"));
        }

        return new EtcdProxyFlags(values);
    }

    private static bool IsSwitch(string initial) => initial is "true" or "false";
}
