namespace Coordination.Discovery.Tests.Dns.Zones;

public sealed class ServiceRecordsTests
{
    [Fact]
    public void The_named_ports_of_an_instance_share_its_tags_and_text()
    {
        var instance = new ServiceInstance
        {
            Service = "web",
            Address = "10.0.0.1",
            Port = 80,
            Tags = ["blue"],
            Metadata = new Dictionary<string, string> { ["a"] = "b" },
            Ports = new Dictionary<string, int> { ["grpc"] = 81 },
        };

        var service = ServiceRecords.Find([instance], domain: [0])!;

        var (main, named) = (service.Instances.Single(), service.AtPort("grpc"u8).Instances.Single());
        Assert.Equal((80, 81), (main.Port, named.Port));
        Assert.Same(main.Tags, named.Tags);
        Assert.Same(main.Text, named.Text);
    }
}
