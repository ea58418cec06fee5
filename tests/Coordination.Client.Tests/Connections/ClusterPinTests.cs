namespace Coordination.Client.Tests.Connections;

public sealed class ClusterPinTests
{
    /// <summary>
    /// Each step is one of three endpoints and its cluster: in lower case without a leader, and a dash for a failure. The time of the
    /// cluster's restore can follow, or B for a second bootstrap. An equals sign begins a list of the members, and a tilde a list
    /// whose URLs the client cannot use. A member has the number of its endpoint as its id. An at sign leads an endpoint to member 1.
    /// </summary>
    [Theory]
    [InlineData("a member without a leader decides nothing", "1y 2- 3X", "X")]
    [InlineData("another cluster during an outage", "1X 1- 2Y 3Y 1- 2Y 3Y", "X")]
    [InlineData("a wipe", "1X 1Y 2Y 3Y 1Y", "Y")]
    [InlineData("a restore without the endpoint in use", "1X 2x 1- 2Y5 3- 1- 2Y5", "Y5")]
    [InlineData("a wipe beside another cluster", "1X 1Y 2Z 3Z 1Y 2Z", "Y")]
    [InlineData("a wipe with a member that is left over", "1X 2X 1x 2Y 3Y 1x 2Y", "Y")]
    [InlineData("a wipe, member by member", "1X 2X 1y 2X 1Y 2- 3Y 1Y", "Y")]
    [InlineData("the old cluster returns after a restore", "1X 2X 1Y5 2- 3- 1Y5 1- 2X 3X 1- 2X", "Y5")]
    [InlineData("a reused address during an election", "1X 1Y 2x 3- 1Y", "X")]
    [InlineData("a reused address after an outage", "1X 2- 3- 1Y", "X")]
    [InlineData("a reused address before an outage", "1X 1Y 2X 1Y 2- 3- 1Y", "X")]
    [InlineData("a restore on a machine that was down at the start", "1X 2- 3X 1- 2Y5 3- 1- 2Y5", "Y5")]
    [InlineData("a second restore on another machine", "1X 1Y5 2- 3- 1Y5 1- 2Z6 3- 1- 2Z6", "Z6")]
    [InlineData("a restore whose old members stop late", "1X 2X 2Y5 1X 2Y5 1X 1- 2Y5 3- 1- 2Y5", "Y5")]
    [InlineData("another cluster that was restored earlier", "1X6 1- 2Y5 3- 1- 2Y5", "X6")]
    [InlineData("another restored cluster that ran beside it", "1X 2Y5 1X 1- 2Y5 3- 1- 2Y5", "X")]
    [InlineData("another cluster that ran beside it is restored", "1X 2Y 1X 1- 2Y5 3- 1- 2Y5", "X")]
    [InlineData("a restore with the same id", "1X 2X 3X5", "X5")]
    [InlineData("a restore with the same id that gets no leader", "1X 2x5 1X", "X")]
    [InlineData("old members with the same id return", "1X 2X 3X 3X5 3- 1X 2X 3- 1X 2X", "X5")]
    [InlineData("members of an earlier restore return", "1X5 2X5 3X6 3- 1X5 2X5 3- 1X5", "X6")]
    [InlineData("a wipe with the same id after a restore", "1X5 2X5 1X 2X 3- 1X", "X")]
    [InlineData("another cluster at the address of a removed member", "=123 1X 2X 3X =12 3X 3Y 1- 2- 3Y", "X")]
    [InlineData("a test restore at the address of a removed member", "=123 1X 3X =12 3Y5 1- 2- 3Y5", "X")]
    [InlineData("a test restore at an address that was outdated from the start", "1X =12 3Y5 1- 2- 3Y5", "X")]
    [InlineData("a test restore with the same id on a retired machine", "=123 1X 3X =12 3X5 1- 2- 3X5", "X")]
    [InlineData("a retired founder that starts again without data", "=123 1X 3X =12 3XB 1- 2- 3XB", "X")]
    [InlineData("a wipe with the same id", "=123 1X 2X 1XB 2XB 3- 1XB", "XB")]
    [InlineData("the founder alone starts without data during an outage", "=123 1X 1XB 2- 3- 1XB", "X")]
    [InlineData("a wiped cluster grows to a majority", "=123 1X 1XB 2- 3- 1XB 2XB", "XB")]
    [InlineData("the cluster returns after an accidental wipe", "=123 1X 1XB 2XB 3- 1XB =123 1X 2X 3X", "X")]
    [InlineData("old data replace an accidental wipe", "=123 1X 1XB 2XB 3- 1XB =12 1- 2- 3X5", "X5")]
    [InlineData("a restore is repeated on another machine", "=123 1X 1Y5 2- 3- 1Y5 =1 1- 2Z6 3- 1- 2Z6", "Z6")]
    [InlineData("a test restore after the successor has grown", "=123 1X 1Y5 2- 3- 1Y5 =1 =145 1- 2Z6 3- 1- 2Z6", "Y5")]
    [InlineData("a restore on a member that was down at the start", "1X =123 3Y5 1- 2- 3Y5", "Y5")]
    [InlineData("a restore behind a DNS name of the cluster", "1X @3 =12 3Y5 1- 2- 3Y5", "Y5")]
    [InlineData("host names, and a new cluster at a removed member", "1X 2X 3X ~123 ~12 3Y 1- 2- 3Y", "X")]
    [InlineData("host names, and a new cluster at most removed members", "1X 2X 3X ~123 ~1 2Y 3Y 1- 2Y", "X")]
    [InlineData("host names, and a test restore at a removed member", "1X 2X 3X ~123 ~12 3Y5 1- 2- 3Y5", "X")]
    [InlineData("host names, and a test restore at an outdated address", "1X 2X ~12 3X5 1- 2- 3X5", "X")]
    [InlineData("host names, and a test restore while the only listed member restarts", "1X ~145 3Y5 1- 2- 3Y5", "X")]
    [InlineData("host names, and a new cluster at the last listed member", "1X 2X 3X ~123 ~345 3Y 1- 2- 3Y", "X")]
    [InlineData("host names, and a test restore at the last listed member", "1X 2X 3X ~123 ~345 3X5 1- 2- 3X5", "X")]
    [InlineData("host names, and a restore after one replacement", "1X 2X 3X ~123 ~234 3Y5 1- 2- 3Y5", "Y5")]
    [InlineData("a wipe of a small cluster with a second name", "1X @3 =1 1Y 2- 3- 1Y", "Y")]
    [InlineData("a restore behind a DNS name, beside addresses that never responded", "1X ~145 1X5", "X5")]
    [InlineData("a new cluster at the only endpoint that has responded", "1X ~145 1Y 2- 3- 1Y", "X")]
    [InlineData("no list, and a new cluster at one member's address", "1X 2X 3X 3Y 1- 2- 3Y", "X")]
    [InlineData("a wipe at an address that has a member again", "=123 3X =12 =123 3Y 1Y 2- 3Y", "Y")]
    public void A_client_accepts_only_the_successor_of_its_cluster(string situation, string steps, string expected)
    {
        var pin = new ClusterPin(endpointCount: 3);

        foreach (var step in steps.Split(' '))
        {
            switch (step)
            {
                case ['=' or '~', .. var members]:
                    members.Where(_ => step[0] == '=').ToList().ForEach(member => pin.Locate($"{member}", AddressOf(member)));
                    pin.SetMembers([.. members.Select(char.ToString)]);
                    break;
                case ['@', var alias]:
                    pin.Observe(AddressOf(alias), Read("X"), hasLeader: true, member: "1");
                    break;
                default:
                    pin.Observe(AddressOf(step[0]), step[1] == '-' ? null : Read(step[1..]), char.IsUpper(step[1]), step[..1]);
                    break;
            }
        }

        Assert.Equal((situation, $"{Read(expected)}"), (situation, pin.Name));

        static Uri AddressOf(char endpoint) => new($"http://n{endpoint}");

        static ClusterName Read(string text) => text.ToUpperInvariant() switch
        {
            [var id, 'B'] => ClusterName.OfBootstrap(id, 2),
            [var id, var time] => ClusterName.OfRestore(id, (ulong)(time - '0')),
            var id => ClusterName.OfBootstrap(id[0], 1),
        };
    }

    [Fact]
    public void A_client_asks_its_endpoints_again_when_an_unknown_member_joins_or_a_known_one_leaves()
    {
        var pin = new ClusterPin(endpointCount: 3);
        pin.Locate("3", new Uri("http://n3"));

        bool[] searches = [pin.SetMembers(["1"]), pin.SetMembers(["1", "2"]), pin.SetMembers(["1", "2"]), pin.SetMembers(["2", "3"])];

        Assert.Equal([false, true, false, false], searches);
        Assert.True(pin.SetMembers(["2"]));
    }

    [Fact]
    public void A_client_that_knows_only_the_id_completes_the_name()
    {
        var (pin, address, name) = (new ClusterPin(endpointCount: 3), new Uri("http://n1"), ClusterName.OfBootstrap(0x2a, 7));
        pin.StartWith("2a");

        Assert.True(pin.Observe(address, name, hasLeader: true));
        Assert.False(pin.Observe(address, name, hasLeader: true));
        Assert.Equal("2a;bootstrap=7", pin.Name);
    }
}
