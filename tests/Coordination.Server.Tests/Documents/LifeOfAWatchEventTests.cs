using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Server.Tests.Documents;

/// <summary>Compares docs/internals/life-of-a-watch-event.md with the methods that run from a put to the response of a watch.</summary>
[Trait("Tier", "Long")]
public sealed class LifeOfAWatchEventTests
{
    [Fact]
    public async Task The_page_names_the_methods_that_an_event_runs_in_their_order()
    {
        var steps = CalledMethods.ReadPage("docs/internals/life-of-a-watch-event.md");
        var called = await CalledMethods.RecordAsync(static async channel =>
        {
            var token = TestContext.Current.CancellationToken;
            var key = ByteString.CopyFromUtf8("a");
            using var watch = new Watch.WatchClient(channel).Watch(cancellationToken: token);
            await watch.RequestStream.WriteAsync(
                new WatchRequest { CreateRequest = new WatchCreateRequest { Key = key } }, token);
            Assert.True(await watch.ResponseStream.MoveNext(token));
            await new KV.KVClient(channel).PutAsync(new PutRequest { Key = key }, cancellationToken: token);
            Assert.True(await watch.ResponseStream.MoveNext(token));
            Assert.Single(watch.ResponseStream.Current.Events);
        });

        called.AssertOrder(steps);
    }
}
