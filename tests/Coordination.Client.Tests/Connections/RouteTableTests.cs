using Coordination.Client.Tests.Servers;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Client.Tests.Connections;

public sealed class RouteTableTests : IDisposable
{
    private readonly Endpoint _first = new(new Uri("http://first"), FakeServer.Options());
    private readonly Endpoint _second = new(new Uri("http://second"), FakeServer.Options());

    [Fact]
    public void A_key_belongs_to_the_partition_with_the_longest_prefix()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            string[] prefixes = [.. Enumerable.Range(0, random.Next(12)).Select(_ => Draw()).Prepend(string.Empty).Distinct()];
            var table = RouteTable.Of(prefixes.Select((prefix, id) => (_first, Claim(id, prefix, term: 1))));

            Assert.All(Enumerable.Range(0, 20).Select(_ => Draw()), key => Assert.Equal(
                prefixes.Where(prefix => key.StartsWith(prefix, StringComparison.Ordinal)).MaxBy(static prefix => prefix.Length),
                prefixes[table.Find(key).Partition]));
        }

        string Draw() => new(random.GetItems<char>("ab\u00ff", random.Next(5)));
    }

    [Fact]
    public void The_latest_term_wins_and_a_failed_endpoint_leads_nothing()
    {
        var table = RouteTable.Of(
        [
            (_first, Claim(1, "a/", term: 3)), (_second, Claim(1, "a/", term: 2)),
            (_first, Claim(2, "b/", term: 0)), (_second, Claim(2, "b/", term: 1)),
            (_first, Claim(3, "c/", term: 0)),
        ]);

        Assert.Equal([new(1, _first), new(2, _second), new(3, null), new Route(0, null)], Find(table));
        Assert.Equal([new(1, null), new(2, _second), new(3, null), new Route(0, null)], Find(table.Without(_first)));

        static Route[] Find(RouteTable table) => [table.Find("a/1"), table.Find("b/1"), table.Find("c/1"), table.Find("d/1")];
    }

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    private static PartitionRoute Claim(int partition, string prefix, ulong term) =>
        new() { PartitionId = (uint)partition, Prefix = ByteString.CopyFromUtf8(prefix), LeaderTerm = term };
}
