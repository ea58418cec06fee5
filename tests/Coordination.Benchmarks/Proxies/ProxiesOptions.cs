using System.Globalization;

namespace Coordination.Benchmarks.Proxies;

/// <summary>The arguments of the "proxies" command.</summary>
/// <param name="Proxy">The Native AOT binary of the proxy.</param>
/// <param name="Coordinator">The server.</param>
internal sealed record ProxiesOptions(string Proxy, string Coordinator)
{
    private static readonly string[] AllPeers = ["nginx", "haproxy", "traefik", "caddy", "yarp"];

    public static string Usage { get; } = $"""
        usage: proxies PROXY COORDINATOR [OPTION...]

          --jit PROGRAM  also measures this build of the proxy; PROXY is then the Native AOT binary
          --rows LIST    some of {string.Join(',', ProxyWorkload.All.Select(static workload => workload.Key))}
          --peers LIST   some of {string.Join(',', AllPeers)}. By default, Traefik and Caddy take part if they are on the PATH
          --seconds N    the time of one run; 5 by default
          --rounds N     the runs of each proxy in each row, in turns; 7 by default
        """;

    public string? JitProxy { get; private init; }

    public IReadOnlyList<ProxyWorkload> Workloads { get; private init; } = ProxyWorkload.All;

    /// <summary>Gets the other proxies to measure; null for all that are available.</summary>
    public IReadOnlyList<string>? Peers { get; private init; }

    public TimeSpan Time { get; private init; } = TimeSpan.FromSeconds(5);

    public int Rounds { get; private init; } = 7;

    /// <summary>Returns null if the arguments are invalid.</summary>
    public static ProxiesOptions? Find(IReadOnlyList<string> arguments)
    {
        var options = arguments is [var proxy, var coordinator, ..] ? new ProxiesOptions(proxy, coordinator) : null;
        foreach (var option in arguments.Skip(2).Chunk(2))
        {
            options = options is null ? null : option switch
            {
                ["--jit", var program] => options with { JitProxy = program },
                ["--rows", var list] when FindWorkloads(list.Split(',')) is { } workloads => options with { Workloads = workloads },
                ["--peers", var list] when list.Split(',').All(AllPeers.Contains) => options with { Peers = list.Split(',') },
                ["--seconds", var text] when FindCount(text) is { } seconds => options with { Time = TimeSpan.FromSeconds(seconds) },
                ["--rounds", var text] when FindCount(text) is { } rounds => options with { Rounds = rounds },
                _ => null,
            };
        }

        return options;
    }

    public bool Wants(string peer) => Peers?.Contains(peer) ?? true;

    private static ProxyWorkload[]? FindWorkloads(string[] keys) =>
        ProxyWorkload.All.Where(workload => keys.Contains(workload.Key)).ToArray() is var found && found.Length == keys.Length
            ? found
            : null;

    private static int? FindCount(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var count) && count > 0 ? count : null;
}
