using Coordination.Client.Tests.Servers;
using Coordination.Fixtures;
using Google.Protobuf;

namespace Coordination.Client.Tests.Connections;

[Trait("Tier", "System")]
public sealed class SlowLinkTests
{
    private const int Keys = 900;
    private const int ValueBytes = 2_000;

    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task A_prefix_of_two_megabytes_is_read_at_two_megabits_per_second_without_starting_over()
    {
        await using var server = await FakeServer.Start();
        var value = ByteString.CopyFrom(new byte[ValueBytes]);
        List<Etcd.KeyValue> stored =
            [.. Enumerable.Range(0, Keys).Select(i => new Etcd.KeyValue { Key = ByteString.CopyFromUtf8($"s/{i:000}"), Value = value })];
        server.KeyValues.OnRange = (request, _) =>
        {
            var rest = stored.FindAll(key => key.Key.Span.SequenceCompareTo(request.Key.Span) >= 0);
            return Task.FromResult(new Etcd.RangeResponse
            {
                Header = new() { Revision = 1 },
                Kvs = { rest.Take((int)request.Limit) },
                More = rest.Count > request.Limit,
            });
        };
        await using var relay = BreakableRelay.Start(server.Url);
        relay.Transmit = static (bytes, stop) => Pace.Take(TimeSpan.FromSeconds(bytes / 250_000.0), stop);
        await using var client = new CoordinationClient(FakeServer.Options(relay.Url));

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        limit.CancelAfter(TimeSpan.FromMinutes(1));
        var first = await PrefixFeed.FollowAsync(client.Root, "s/", limit.Token).FirstAsync(limit.Token);

        Assert.Equal(Keys, first.Keys.Count);
        Assert.InRange(relay.Delivered, 0, 3 * Keys * ValueBytes);
        TestContext.Current.TestOutputHelper?.WriteLine($"{relay.Delivered} bytes in {server.KeyValues.Ranges} reads");
    }
}
