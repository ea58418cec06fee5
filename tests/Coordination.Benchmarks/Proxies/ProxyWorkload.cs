namespace Coordination.Benchmarks.Proxies;

/// <summary>A workload for the proxies.</summary>
/// <param name="Key">The name on the command line.</param>
/// <param name="Name">The name in the tables.</param>
/// <param name="Services">The number of services. Requests are sent to all of them in turn.</param>
/// <param name="InstancesOfEach">The number of instances of each service.</param>
/// <param name="Connections">The number of clients. Each has one pending request.</param>
/// <param name="Path">The requested path after the name of the service.</param>
internal sealed record ProxyWorkload(string Key, string Name, int Services, int InstancesOfEach, int Connections, string Path)
{
    public static IReadOnlyList<ProxyWorkload> All { get; } =
    [
        new("http", "64 clients, 12 bytes", 1, 4, 64, "/"),
        new("single", "one client, 12 bytes", 1, 4, 1, "/"),
        new("large", "64 clients, 64 KiB", 1, 4, 64, "/large"),
        new("services", "1,000 services with 5 instances each, 64 clients, 12 bytes", 1_000, 5, 64, "/"),
        new("tls", "TLS, 64 clients, 12 bytes", 1, 4, 64, "/") { HasTls = true },
        new("handshakes", "TLS with a new connection for each request, 64 clients, 12 bytes", 1, 4, 64, "/")
        {
            HasTls = true,
            Reconnects = true,
        },
        new("grpc", "gRPC, 64 clients on 4 connections", 1, 1, 64, H2load.Method),
    ];

    public bool HasTls { get; private init; }

    public bool Reconnects { get; private init; }

    public bool IsGrpc => Path == H2load.Method;
}
