using System.Net;

namespace Coordination.Benchmarks.Load.Options;

/// <summary>The options of a load run.</summary>
internal sealed record LoadOptions
{
    /// <summary>Gets the names of the servers to start in turn: etcd, coordinator.</summary>
    public IReadOnlyList<string> Servers { get; init; } = ["etcd"];

    /// <summary>Gets the path of the etcd program, or its name on PATH.</summary>
    public string EtcdPath { get; init; } = "etcd";

    /// <summary>Gets the path of the published coordinator program, or null to measure only etcd.</summary>
    public string? CoordinatorPath { get; init; }

    /// <summary>Gets the number of processes in a cluster.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>Gets a value that indicates whether the servers use TLS for clients and for each other.</summary>
    public bool HasTls { get; init; }

    /// <summary>Gets a value that indicates whether the servers check the permissions of a signed-in user.</summary>
    public bool HasUsers { get; init; }

    /// <summary>Gets the client endpoints of a running cluster to measure. If empty, the run starts its own servers.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints { get; init; } = [];

    /// <summary>Gets the process ids of the running cluster's servers on this machine.</summary>
    public IReadOnlyList<int> Pids { get; init; } = [];

    /// <summary>Gets the names of the workloads. If empty, all of them run.</summary>
    public IReadOnlyList<string> Workloads { get; init; } = [];

    /// <summary>Gets the number of clients. Each has one pending request.</summary>
    public int Clients { get; init; } = 200;

    /// <summary>Gets the number of connections that the clients share.</summary>
    public int Connections { get; init; } = 20;

    public int Seconds { get; init; } = 10;

    public int WarmUpSeconds { get; init; } = 5;

    public int Repetitions { get; init; } = 3;

    public int ValueBytes { get; init; } = 256;

    /// <summary>Gets the number of keys that the requests use.</summary>
    public int KeySpace { get; init; } = 100_000;

    /// <summary>Gets the number of keys in the store for the list workload.</summary>
    public int ListKeys { get; init; } = 200_000;

    /// <summary>Gets the number of keys in the store for the memory and restart workload.</summary>
    public int MemoryKeys { get; init; } = 1_000_000;

    /// <summary>Gets the number of connections without requests for the workload about them.</summary>
    public int IdleConnections { get; init; } = 10_000;

    /// <summary>Gets the parent folder of the servers' data folders, or null for the system's temporary folder.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>Gets the path of the JSON file with all figures, or null to write none.</summary>
    public string? JsonPath { get; init; }

    /// <summary>Gets a value that indicates whether to print the help text and exit.</summary>
    public bool IsHelpWanted { get; init; }
}
