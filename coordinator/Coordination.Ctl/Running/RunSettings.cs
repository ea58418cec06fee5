using System.Globalization;
using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;
using Coordination.Discovery;
using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>The validated flags of <c>coordctl run</c>.</summary>
[SupportedOSPlatform("linux")]
internal sealed class RunSettings
{
    private const string NoCheck = "none";
    private static readonly TimeSpan DurationMax = TimeSpan.FromHours(12);

    private static readonly string[] CheckSettings =
        ["address", "port", "host", "verify", "method", "status", "redirects", "interval", "timeout", "failures", "successes"];

    /// <exception cref="CommandException">A flag is invalid, or the program does not exist.</exception>
    public RunSettings(ParsedArguments parsed)
    {
        if (parsed.Dash != 0 || parsed.Count == 0)
        {
            throw Invalid("run needs the program after two dashes: coordctl run --service orders --port 8080 -- python app.py");
        }

        if (!parsed.Has("service") && RunCommand.InstanceFlags.FirstOrDefault(flag => parsed.Has(flag.Name)) is { } stray)
        {
            throw Invalid($"--{stray.Name} needs --service");
        }

        Id = parsed.Has("id") ? ReadName(parsed, "id") : UniqueId.Next();
        Election = parsed.Has("leader") ? ReadElection(parsed.Text("leader")) : null;
        Instance = parsed.Has("service") ? ReadInstance(parsed) : null;
        if (Instance is null && Election is null)
        {
            throw Invalid("run needs --service, --leader, or both");
        }

        Priority = parsed.Has("priority") && Election is null
            ? throw Invalid("--priority needs --leader")
            : ReadNumber(parsed, "priority", int.MinValue, int.MaxValue);
        Check = Instance is null ? null : ReadCheck(parsed);
        TimeToLive = ReadDuration(parsed, "ttl", TimeSpan.FromSeconds(2));
        DrainTime = ReadDuration(parsed, "drain-time", TimeSpan.Zero);

        // A service has no leader during this wait, and an open stream would use all of it.
        DrainTimeout = Election is not null && !parsed.Has("drain-timeout")
            ? new LeaderServiceSettings().HandoverTimeout
            : ReadDuration(parsed, "drain-timeout", TimeSpan.Zero);
        StopTimeout = ReadDuration(parsed, "stop-timeout", TimeSpan.Zero);
        Arguments = parsed.Arguments;

        // Check now, so that a missing program is not first noticed during a failover.
        Path = ChildProcesses.Locate(parsed[0]);
    }

    /// <summary>Gets the file of the program.</summary>
    public string Path { get; }

    /// <summary>Gets the arguments, beginning with the name of the program.</summary>
    public IReadOnlyList<string> Arguments { get; }

    /// <summary>Gets the id of the instance, which is also the proposal of the candidate.</summary>
    public string Id { get; }

    /// <summary>Gets the name of the election in the store; null for none.</summary>
    public ElectionName? Election { get; }

    public int Priority { get; }

    /// <summary>Gets the instance, whose address is empty if it must be found; null for none.</summary>
    public ServiceInstance? Instance { get; }

    public CheckDefinition? Check { get; }

    public TimeSpan TimeToLive { get; }

    public TimeSpan DrainTime { get; }

    public TimeSpan DrainTimeout { get; }

    public TimeSpan StopTimeout { get; }

    private static CommandException Invalid(string message) => CommandException.BadArguments(message);

    private static ElectionName ReadElection(string name) => name.Length == 0
        ? throw Invalid("--leader needs the name of an election")
        : ElectionName.OfProgram(name);

    private ServiceInstance ReadInstance(ParsedArguments parsed) => new()
    {
        Service = ReadName(parsed, "service"),
        Id = Id,
        Address = parsed.Has("address") ? ReadHost("--address", parsed.Text("address")) : "",
        Port = parsed.Has("port") || parsed.Text("check") != NoCheck ? ReadNumber(parsed, "port", 1, ushort.MaxValue) : 0,
        Ports = ReadPorts(parsed),
        Tags = parsed.Text("tags").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        Metadata = ReadPairs(parsed, "metadata"),
        Zone = parsed.Text("zone") is { Length: > 0 } zone ? zone : null,
        Version = parsed.Text("version") is { Length: > 0 } version ? version : null,
        Weight = ReadNumber(parsed, "weight", 0, int.MaxValue),
        Election = Election?.Full,
    };

    private static Dictionary<string, int> ReadPorts(ParsedArguments parsed)
    {
        var ports = ReadPairs(parsed, "ports").ToDictionary(
            static port => port.Key,
            static port => int.TryParse(port.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0);
        return NamedPorts.FindError(ports) is { } error ? throw Invalid($"invalid --ports: {error}") : ports;
    }

    private static CheckDefinition? ReadCheck(ParsedArguments parsed)
    {
        if (parsed.Text("check") == NoCheck)
        {
            return null;
        }

        Dictionary<string, string> keys = new() { [CheckDefinition.Key] = parsed.Text("check"), [CheckDefinition.IntervalKey] = "2s" };
        foreach (var (name, value) in ReadPairs(parsed, "check-settings"))
        {
            keys[$"{CheckDefinition.Key}.{name}"] = CheckSettings.Contains(name) || name.StartsWith("header.", StringComparison.Ordinal)
                ? name == "address" ? ReadHost("the address in --check-settings", value) : value
                : throw Invalid($"--check-settings has '{name}'; use {string.Join(", ", CheckSettings)} or header.NAME");
        }

        var check = CheckDefinition.Find(keys)!;
        return check.Problem is null ? check : throw Invalid($"invalid --check or --check-settings: {check.Problem}");
    }

    private static string ReadName(ParsedArguments parsed, string flag) =>
        parsed.Text(flag) is { Length: > 0 } name && !name.Contains('/', StringComparison.Ordinal)
            ? name
            : throw Invalid($"--{flag} is '{parsed.Text(flag)}', but must not be empty or contain a slash");

    private static string ReadHost(string subject, string text) =>
        Uri.CheckHostName(text) != UriHostNameType.Unknown
            ? text.Trim('[', ']')
            : throw Invalid($"{subject} is '{text}'; write a host name or an IP address, without a port");

    private static int ReadNumber(ParsedArguments parsed, string flag, int min, int max) =>
        parsed.Number(flag) is var number && number >= min && number <= max
            ? (int)number
            : throw Invalid(parsed.Has(flag) ? $"--{flag} must be from {min} to {max}" : $"--service needs --{flag}");

    private static TimeSpan ReadDuration(ParsedArguments parsed, string flag, TimeSpan min) =>
        parsed.Duration(flag) is var time && time >= min && time <= DurationMax
            ? time
            : throw Invalid($"--{flag} must be from {min.TotalSeconds}s to {DurationMax.TotalHours}h");

    /// <summary>Reads <c>a=1,b=2,3</c>. A part without an equals sign continues the previous value.</summary>
    private static Dictionary<string, string> ReadPairs(ParsedArguments parsed, string flag)
    {
        Dictionary<string, string> pairs = new(StringComparer.Ordinal);
        string? name = null;
        foreach (var part in parsed.Text(flag).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (part.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } key, var value])
            {
                pairs[name = key] = value;
            }
            else
            {
                pairs[name ?? throw Invalid($"--{flag} has '{part}', which is not KEY=VALUE")] += $",{part}";
            }
        }

        return pairs;
    }
}
