using Coordination.Processes;

namespace Coordination.Benchmarks.Silos;

/// <summary>A store of an Orleans cluster, as a server or in the silos.</summary>
/// <param name="Name">The name in the table.</param>
/// <param name="Start">Starts the server in a folder; null if the silos are the store.</param>
/// <param name="Arguments">Returns the arguments of the silos, given the ports of the server.</param>
internal sealed record SiloStore(
    string Name, Func<LoopbackPorts, DirectoryInfo, ServerProcess>? Start, Func<LoopbackPorts, string[]> Arguments)
{
    /// <summary>The name of the store with which the writes of the other stores are compared.</summary>
    public const string Reference = "Redis, synced";

    /// <summary>Returns the stores to compare.</summary>
    /// <param name="redis">The path of redis-server.</param>
    /// <param name="coordinator">The path of the coordinator.</param>
    public static IReadOnlyList<SiloStore> All(string redis, string coordinator) =>
    [
        Redis("Redis, not synced", redis, "--save", "", "--appendonly", "no"),
        Redis(Reference, redis, "--save", "", "--appendonly", "yes", "--appendfsync", "always"),
        new("coordinator", (ports, folder) => ServerProcess.Start(new ServerCommand(coordinator), ports, folder, []),
            static ports => [$"--store={ports.ClientUrl}"]),
        new("embedded", null, static _ => []),
        new("embedded, 3 partitions", null, static _ => ["--partitions=3"]),
    ];

    private static SiloStore Redis(string name, string program, params string[] settings) => new(
        name,
        (ports, folder) => ServerProcess.Start(
            new ServerCommand(program), folder, ["--port", $"{ports.Client}", "--bind", "127.0.0.1", .. settings]),
        static ports => [$"--redis=127.0.0.1:{ports.Client}"]);
}
