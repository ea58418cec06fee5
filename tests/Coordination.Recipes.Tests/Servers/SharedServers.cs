using Coordination.OrleansClients;

namespace Coordination.Recipes.Tests.Servers;

/// <summary>The servers for tests that do not break them. Each test uses another namespace.</summary>
public sealed class SharedServers : ServersWithGrains
{
    private int _namespaces;

    /// <summary>Returns a client with a new namespace.</summary>
    public CoordinationClient Connect(ServerKind kind) =>
        kind == ServerKind.Grains ? Orleans.Connect(NextNamespace()) : this[kind].Connect(NextNamespace());

    /// <summary>Returns a client with a new namespace, whose calls the test can delay.</summary>
    public CoordinationClient Connect(ServerKind kind, Road road) => this[kind].Connect(NextNamespace(), road);

    /// <summary>Returns a client with a new namespace and its own clock.</summary>
    public CoordinationClient Connect(ServerKind kind, TimeProvider time) =>
        this[kind].ConnectWith(new CoordinationClientOptions { Namespace = NextNamespace(), TimeProvider = time });

    protected override int SizeOf(ServerKind kind) => ClusterClients.SizeOf(kind);

    private string NextNamespace() => $"test-{Interlocked.Increment(ref _namespaces)}/";
}
