using Coordination.Processes;

namespace Coordination.Benchmarks.Silos;

/// <summary>A store of an Orleans cluster, as a server or in the silos.</summary>
/// <param name="Name">The name in the table.</param>
/// <param name="Start">Starts the server in a folder; null if the silos are the store.</param>
/// <param name="Argument">Returns the argument of the silos, given the ports of the server.</param>
internal sealed record SiloStore(
    string Name, Func<LoopbackPorts, DirectoryInfo, ServerProcess>? Start, Func<LoopbackPorts, string> Argument)
{
    /// <summary>Returns the stores to compare.</summary>
    /// <param name="redis">The path of redis-server.</param>
    /// <param name="coordinator">The path of the coordinator.</param>
    public static IReadOnlyList<SiloStore> All(string redis, string coordinator) =>
    [
        Redis("Redis, not synced", redis, "--save", "", "--appendonly", "no"),
        Redis("Redis, synced", redis, "--save", "", "--appendonly", "yes", "--appendfsync", "always"),
        new("coordinator", (ports, folder) => ServerProcess.Start(new ServerCommand(coordinator), ports, folder, []),
            static ports => $"--store={ports.ClientUrl}"),
        new("embedded", null, static _ => "--partitions=3"),
        new("embedded, no partitions", null, static _ => "--partitions=0"),
    ];

    private static SiloStore Redis(string name, string program, params string[] settings) => new(
        name,
        (ports, folder) => ServerProcess.Start(
            new ServerCommand(program), folder, ["--port", $"{ports.Client}", "--bind", "127.0.0.1", .. settings]),
        static ports => $"--redis=127.0.0.1:{ports.Client}");
}
