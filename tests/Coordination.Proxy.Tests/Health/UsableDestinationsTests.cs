using Coordination.Proxy.Tests.Balancing;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.Health;

public sealed class UsableDestinationsTests
{
    private static readonly UsableDestinations Policy = new();

    [Theory]
    [InlineData(0.0, 4, 1, 3)]
    [InlineData(0.5, 4, 2, 2)]
    [InlineData(0.5, 4, 3, 4)]
    [InlineData(0.0, 4, 4, 4)]
    [InlineData(0.0, 4, 0, 4)]
    public void Unhealthy_instances_get_no_requests_above_the_panic_threshold(double panic, int all, int ill, int usable)
    {
        var destinations = Enumerable.Range(0, all).Select(number => Destinations.Make($"d{number}")).ToArray();
        for (var i = 0; i < ill; i++)
        {
            destinations[i].Health.Passive = i % 2 == 0 ? DestinationHealth.Unhealthy : DestinationHealth.Healthy;
            destinations[i].Health.Active = i % 2 == 1 ? DestinationHealth.Unhealthy : DestinationHealth.Unknown;
        }

        var config = new ClusterConfig { ClusterId = "a", Metadata = ClusterPolicy.Write(new ServicePolicy { Panic = panic }) };

        Assert.Equal(usable, Policy.GetAvailalableDestinations(config, destinations).Count);
    }

    [Fact]
    public void Only_an_instance_that_joins_healthy_ones_waits_for_its_first_probe()
    {
        var policy = new ServicePolicy { Probe = Probe.Tcp, Panic = 0.9 };
        var config = new ClusterConfig { ClusterId = "a", Metadata = ClusterPolicy.Write(policy) };
        var (first, second, third) = (Destinations.Make("a"), Destinations.Make("b"), Destinations.Make("c"));
        Assert.Equal("ab", Select(first, second));

        first.Health.Active = DestinationHealth.Healthy;
        Assert.Equal("ab", Select(first, second, third));

        first.Health.Active = DestinationHealth.Unhealthy;
        Assert.Contains('c', Select(first, third));

        string Select(params DestinationState[] all) =>
            string.Concat(Policy.GetAvailalableDestinations(config, all).Select(static destination => destination.DestinationId));
    }

    [Theory]
    [InlineData("1", 5)]
    [InlineData("2", 3)]
    public void Instances_without_a_share_do_not_count_for_the_panic_threshold(string illVersion, int usable)
    {
        var destinations = "11122".Select((version, place) => Destinations.Make($"d{place}", version: $"{version}")).ToArray();
        foreach (var ill in destinations.Where(one => DestinationTraits.FindVersion(one) == illVersion).Take(2))
        {
            ill.Health.Passive = DestinationHealth.Unhealthy;
        }

        var policy = new ServicePolicy { Panic = illVersion == "1" ? 0.5 : 0.9 }.With(new RolloutSplit("a", "1", "2", 0));
        var config = new ClusterConfig { ClusterId = "a", Metadata = ClusterPolicy.Write(policy) };

        Assert.Equal(usable, Policy.GetAvailalableDestinations(config, destinations).Count);
    }
}
