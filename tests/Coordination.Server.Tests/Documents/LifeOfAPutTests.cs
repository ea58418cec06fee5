using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Server.Tests.Documents;

/// <summary>Compares docs/internals/life-of-a-put.md with the methods that one put runs.</summary>
[Trait("Tier", "System")]
public sealed class LifeOfAPutTests
{
    /// <summary>Namespaces between the connection and the queue of the replica. Every class there that the put awaits has a row.</summary>
    private static readonly string[] RoomsOfThePath =
    [
        "Coordination.Api.Calls", "Coordination.Api.Etcd", "Coordination.Api.Unary", "Coordination.Api.Requests",
        "Coordination.Api.Requests.Space", "Coordination.Partitioning.Routing", "Coordination.Partitioning.Stores",
    ];

    [Fact]
    public async Task The_page_names_the_methods_that_a_put_runs_in_their_order_and_leaves_out_no_class_before_the_replica()
    {
        var steps = CalledMethods.ReadPage("docs/internals/life-of-a-put.md");
        var called = await CalledMethods.RecordAsync(static async channel =>
        {
            var request = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFromUtf8("b") };
            await new KV.KVClient(channel).PutAsync(request, cancellationToken: TestContext.Current.CancellationToken);
        });

        called.AssertOrder(steps);
        Assert.Empty(called.AwaitedBetween(steps[0], steps[^1], RoomsOfThePath).Except(steps.Select(static step => step.Split('.')[0])));
    }
}
