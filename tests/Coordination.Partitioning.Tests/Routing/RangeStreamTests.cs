using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Partitioning.Tests.Routing;

public sealed class RangeStreamTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_messages_of_a_stream_add_up_to_the_response_of_a_range(bool hasPartition)
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var (client, keys) = (node.Client, new KV.KVClient(channel));
        if (hasPartition)
        {
            await client.CreateAsync("b/");
        }

        await Task.WhenAll(Enumerable.Range(0, 75).Select(number => client.PutAsync($"{"abc"[number % 3]}/{number}")));
        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("a"), RangeEnd = ByteString.CopyFrom(0) };
        RangeRequest[] requests =
        [
            all, new(all) { CountOnly = true }, new(all) { KeysOnly = true }, new() { Key = ByteString.CopyFromUtf8("a/0") },
            new() { Key = ByteString.CopyFromUtf8("missing") }, new(all) { RangeEnd = ByteString.CopyFromUtf8("b"), Revision = 20 },
            .. ((int[])[1, 10, 25, 26, 74, 75, 76]).Select(limit => new RangeRequest(all) { Limit = limit }),
        ];
        foreach (var request in requests)
        {
            var messages = await StreamAsync(request);
            var whole = new RangeResponse();
            messages.ForEach(whole.MergeFrom);

            Assert.Equal(await keys.RangeAsync(request, cancellationToken: Token), whole);
            Assert.All(messages.SkipLast(1), static message => Assert.Equal(new RangeResponse { Kvs = { message.Kvs } }, message));
        }

        Assert.InRange((await StreamAsync(all)).Count, 3, 10);
        RangeRequest[] unsupported = [new(all) { SortOrder = RangeRequest.Types.SortOrder.Descend }, new(all) { MinModRevision = 1 }];
        foreach (var refused in unsupported)
        {
            Assert.Equal(StatusCode.Unimplemented, (await Assert.ThrowsAsync<RpcException>(() => StreamAsync(refused))).StatusCode);
        }

        async Task<List<RangeResponse>> StreamAsync(RangeRequest request)
        {
            using var stream = keys.RangeStream(request, cancellationToken: Token);
            return await stream.ResponseStream.ReadAllAsync(Token).Select(static message => message.RangeResponse).ToListAsync(Token);
        }
    }
}
