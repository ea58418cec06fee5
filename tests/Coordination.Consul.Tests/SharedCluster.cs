[assembly: AssemblyFixture(typeof(Coordination.Consul.Tests.SharedCluster))]

namespace Coordination.Consul.Tests;

/// <summary>Three members for all tests that kill none. Each test has its own names.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    public ConsulCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await ConsulCluster.StartSteadyAsync();

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
