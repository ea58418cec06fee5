using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.Admin;

public sealed class RotationTests
{
    private static readonly SplitShare[] Shares = [new("1", null, 100), new("2", null, 0)];

    [Fact]
    public void Healthy_instances_without_requests_have_a_reason()
    {
        DestinationState[] all = [Create("1", 100), Create("1", 0), Create("2", 100), Create("3", 100)];
        var rotation = new Rotation(Shares, all);

        Assert.Equal([true, false, false, false], all.Select(rotation.Contains));
        Assert.Equal(
            [null, "Its weight is 0.", "Its share of the split is 0 %.", "No share of the split names version 3."],
            all.Select(rotation.FindReason));
    }

    [Fact]
    public void They_get_requests_if_there_are_no_others()
    {
        DestinationState[] all = [Create("2", 0), Create("3", 0)];

        Assert.All(all, destination => Assert.True(new Rotation(Shares, all).Contains(destination)));
    }

    private static DestinationState Create(string version, int weight) => new($"{version}-{weight}", new DestinationModel(
        new DestinationConfig
        {
            Address = "http://127.0.0.1/",
            Metadata = DestinationTraits.Write(
                new ServiceInstance { Service = "orders", Id = "a", Address = "127.0.0.1", Version = version, Weight = weight }),
        }));
}
