namespace Coordination.Examples.Tests;

[Trait("Tier", "Long")]
public sealed class ServiceDiscoveryTests
{
    [Theory]
    [InlineData(ServerKind.Etcd)]
    [InlineData(ServerKind.Coordinator)]
    public Task A_caller_follows_instances_that_register_become_critical_drain_and_stop(ServerKind kind) => ExampleProgram.ExpectTwice(
        "ServiceDiscovery",
        kind,
        """
          caller: no instances
        orders-1 registers in zone north.
          caller: orders-1 is at 10.0.0.1:8080
        orders-2 registers in zone south.
          caller: orders-2 is at 10.0.0.2:8080
        Instances in zone south: orders-2.
        orders-1 reports that it is critical, then that it is healthy again.
          caller: orders-1 is critical: no database
          caller: orders-1 is at 10.0.0.1:8080
        orders-2 drains and stops.
          caller: orders-2 is draining
        orders-1 stops.
          caller: orders-1 was removed
        """);
}
