using Coordination.Fixtures.Dns;
using static Coordination.Discovery.Tests.Dns.Zones.TestZone;

namespace Coordination.Discovery.Tests.Dns.Zones;

/// <summary>The forms of names that programs use with Consul.</summary>
public sealed class ConsulNameTests
{
    private readonly TestZone _zone = new TestZone(new DnsOptions { Domain = "consul" }).Add(
        Instance("web", "10.0.0.7") with { Tags = ["blue"] },
        new ConsulNode("m1", "10.0.0.1", new() { ["rack"] = "r1" }).ToInstance(ConsulNode.Servers, "m1:8500") with { Lease = new(7) },
        new ConsulNode("m1", "10.0.0.9").ToInstance(ConsulNode.Others, "m1"),
        new ConsulNode("db.example.org", "10.0.0.2").ToInstance(ConsulNode.Others, "db"));

    [Theory]
    [InlineData("web.service.dc1.consul", RecordType.Address, "10.0.0.7")]
    [InlineData("blue.WEB.service.DC1.consul", RecordType.Address, "10.0.0.7")]
    [InlineData("0a000007.addr.dc1.consul", RecordType.Address, "10.0.0.7")]
    [InlineData("_web._tcp.consul", RecordType.Service, "1 25600 80 0a000007.addr.consul")]
    [InlineData("_web._blue.dc1.consul", RecordType.Service, "1 25600 80 0a000007.addr.consul")]
    [InlineData("consul.service.consul", RecordType.Address, "10.0.0.1")]
    [InlineData("M1.node.consul", RecordType.Address, "10.0.0.1")]
    [InlineData("m1.node.dc1.consul", RecordType.Text, "rack=r1")]
    [InlineData("db.example.org.node.consul", RecordType.Address, "10.0.0.2")]
    public void A_name_is_found(string name, RecordType type, string expected) => Assert.Equal([expected], _zone.Ask(name, type).Answers);

    [Theory]
    [InlineData("dc1.consul", ReplyCode.NoError)]
    [InlineData("node.consul", ReplyCode.NoError)]
    [InlineData("org.node.consul", ReplyCode.NoError)]
    [InlineData("_tcp.consul", ReplyCode.NoError)]
    [InlineData("m2.node.consul", ReplyCode.NoSuchName)]
    [InlineData("web.service.dc2.consul", ReplyCode.NoSuchName)]
    [InlineData("_web._red.consul", ReplyCode.NoSuchName)]
    public void Other_names_have_no_records(string name, ReplyCode code)
    {
        var reply = _zone.Ask(name);
        Assert.Equal((code, 0), (reply.Code, reply.Answers.Count));
    }

    [Fact]
    public void A_zone_with_the_name_of_the_datacenter_stays_a_zone()
    {
        _zone.Add(Instance("web", "10.0.0.8") with { Zone = "dc1" });
        Assert.Equal(["10.0.0.8"], _zone.Ask("web.service.dc1.consul").Answers);
    }

    [Fact]
    public void An_alias_in_the_own_domain_has_its_addresses()
    {
        _zone.Add(Instance("shop", "old.service.consul"), Instance("old", "m1.node.consul"), Instance("loop", "loop.service.consul"));

        Assert.Equal(
            ["shop.service.consul old.service.consul", "old.service.consul m1.node.consul", "m1.node.consul 10.0.0.1"],
            _zone.Ask("shop.service.consul").Records.Select(static record => $"{record.Name} {record.Data}"));
        Assert.Equal(ReplyCode.ServerFailure, _zone.Ask("loop.service.consul").Code);
    }
}
