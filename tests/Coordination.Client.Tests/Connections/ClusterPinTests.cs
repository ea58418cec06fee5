namespace Coordination.Client.Tests.Connections;

public sealed class ClusterPinTests
{
    /// <summary>Each step is one of three endpoints and its cluster: in lower case without a leader, and a dash for a failure.</summary>
    [Theory]
    [InlineData("a member without a leader decides nothing", "1y 2- 3X", "X")]
    [InlineData("another cluster during an outage", "1X 1- 2Y 3Y 1- 2Y 3Y", "X")]
    [InlineData("a restore", "1X 1Y 2Y 3Y 1Y", "Y")]
    [InlineData("a restore without the endpoint in use", "1X 2x 1- 2Y 3- 1- 2Y", "Y")]
    [InlineData("a restore beside another cluster", "1X 1Y 2Z 3Z 1Y 2Z", "Y")]
    [InlineData("a restore with a member that is left over", "1X 2X 1x 2Y 3Y 1x 2Y", "Y")]
    [InlineData("a restore, member by member", "1X 2X 1y 2X 1Y 2- 3Y 1Y", "Y")]
    [InlineData("the old cluster returns after a restore", "1X 2X 1Y 2- 3- 1Y 1- 2X 3X 1- 2X", "Y")]
    [InlineData("a reused address during an election", "1X 1Y 2x 3- 1Y", "X")]
    [InlineData("a reused address after an outage", "1X 2- 3- 1Y", "X")]
    [InlineData("a reused address before an outage", "1X 1Y 2X 1Y 2- 3- 1Y", "X")]
    public void A_client_accepts_only_the_successor_of_its_cluster(string situation, string steps, string expected)
    {
        var pin = new ClusterPin(endpointCount: 3);

        foreach (var step in steps.Split(' '))
        {
            pin.Observe(new Uri($"http://n{step[0]}"), step[1] == '-' ? null : step[1..].ToUpperInvariant(), char.IsUpper(step[1]));
        }

        Assert.Equal((situation, expected), (situation, pin.Id));
    }
}
