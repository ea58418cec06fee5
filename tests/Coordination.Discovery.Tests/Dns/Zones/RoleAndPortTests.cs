using Coordination.Fixtures.Dns;
using static Coordination.Discovery.Tests.Dns.Zones.TestZone;

namespace Coordination.Discovery.Tests.Dns.Zones;

/// <summary>The names of leaders, followers and named ports.</summary>
public sealed class RoleAndPortTests
{
    private const string Leader = "leader.orders.service.coordination";

    private readonly TestZone _zone = With(
        Instance("orders", "10.0.0.1") with { LeaderToken = new FencingToken(5), Tags = ["Leader"] },
        Instance("orders", "10.0.0.2") with { LeaderToken = new FencingToken(8), IsDraining = true, Ports = Grpc(5002) },
        Instance("orders", "10.0.0.3") with { Election = "orders", Tags = ["blue"], Ports = Grpc(5003) },
        Instance("tagged", "10.0.0.4") with { Tags = ["leader"] });

    [Theory]
    [InlineData(Leader, "10.0.0.2")]
    [InlineData("follower.orders.service.coordination", "10.0.0.1 10.0.0.3")]
    [InlineData("blue.follower.orders.service.coordination", "10.0.0.3")]
    [InlineData("leader.tagged.service.coordination", "10.0.0.4")]
    [InlineData("follower.tagged.service.coordination", "")]
    public void Roles_are_tags_of_services_with_an_election(string name, string addresses) =>
        Assert.Equal(addresses, string.Join(' ', _zone.Ask(name).Answers.Order()));

    [Fact]
    public void A_critical_leader_does_not_bring_back_an_earlier_one()
    {
        _zone.Add(Instance("orders", "10.0.0.9") with { LeaderToken = new FencingToken(9), Health = InstanceHealth.Critical });

        Assert.Equal(ReplyCode.NoSuchName, _zone.Ask(Leader).Code);
    }

    [Fact]
    public void Names_that_differ_in_case_have_one_leader()
    {
        _zone.Add(Instance("Orders", "10.0.0.9") with { LeaderToken = new FencingToken(9) });

        Assert.Equal(["10.0.0.9"], _zone.Ask(Leader).Answers);
    }

    [Theory]
    [InlineData("_GRPC._tcp.orders.service.coordination", "5003")]
    [InlineData($"_grpc._tcp.{Leader}", "5002")]
    [InlineData("_other._tcp.orders.service.coordination", "80 80")]
    [InlineData("orders.service.coordination", "80 80")]
    public void A_port_name_selects_the_instances_that_have_it(string name, string ports) =>
        Assert.Equal(ports, string.Join(' ', _zone.Ask(name, RecordType.Service).Answers.Select(static record => record.Split(' ')[2])));

    private static Dictionary<string, int> Grpc(int port) => new() { ["grpc"] = port };
}
