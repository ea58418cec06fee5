using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Services;

public sealed class NamedPortTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Named_ports_are_stored_beside_the_main_one()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var registry = new ServiceRegistry(client.Root);
        var instance = new ServiceInstance { Service = "orders", Id = "a", Address = "10.0.0.7", Port = 80 };

        await registry.RegisterForLeaseAsync(With("gRPC", 5001), LeaseId.None, Cancelled);

        var stored = await client.KeyValues.GetAsync("services/orders/a", cancellationToken: Cancelled);
        Assert.Contains("\"port\":80,\"ports\":{\"gRPC\":5001}", stored.KeyValue!.Value.ToString(), StringComparison.Ordinal);
        Assert.Equal(5001, (await registry.FindInstanceAsync("orders", "a", Cancelled))!.Ports["grpc"]);
        await Assert.ThrowsAsync<ArgumentException>(() => registry.RegisterForLeaseAsync(With("a b", 1), LeaseId.None, Cancelled));
        await Assert.ThrowsAsync<ArgumentException>(() => registry.RegisterForLeaseAsync(With("web", 0), LeaseId.None, Cancelled));

        ServiceInstance With(string name, int port) => instance with { Ports = new Dictionary<string, int> { [name] = port } };
    }

    /// <summary>Earlier releases ignored the field, so it can have any value.</summary>
    [Theory]
    [InlineData("""{"web":"81","80/tcp":[1],"big":70000}""", "web=81")]
    [InlineData("[80,443]", "")]
    public async Task Invalid_ports_leave_the_instance_usable_and_are_kept_when_it_changes(string ports, string valid)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await client.KeyValues.PutAsync("services/orders/a", $$"""{"address":"h","ports":{{ports}}}""", cancellationToken: Cancelled);

        var changed = await new ServiceRegistry(client.Root).UpdateAsync("orders", "a", one => one with { Weight = 1 }, Cancelled);

        Assert.Equal(valid, string.Join(',', changed!.Ports.Select(static port => $"{port.Key}={port.Value}")));
        var stored = await client.KeyValues.GetAsync("services/orders/a", cancellationToken: Cancelled);
        Assert.Contains($"\"ports\":{ports},\"weight\":1", stored.KeyValue!.Value.ToString(), StringComparison.Ordinal);
    }
}
