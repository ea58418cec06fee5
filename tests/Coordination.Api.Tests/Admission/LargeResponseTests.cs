using System.Buffers;
using System.IO.Pipelines;
using Coordination.Api.Unary;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Api.Tests.Admission;

[Collection(ClusterCollection.Name)]
public sealed class LargeResponseTests(SharedCluster shared)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_range_that_is_sent_in_parts_has_the_usual_encoding()
    {
        var range = new RangeResponse { Header = new ResponseHeader { Revision = 7 }, More = true, Count = 99 };
        foreach (var (key, value) in new[] { (1, 0), (1, 1_000_000), (70_000, 0), (9, 40_000), (9, 40_000), (1, 65_536) })
        {
            range.Kvs.Add(new KeyValue { Key = BytesOf(key), Value = BytesOf(value), ModRevision = 3, Lease = key - 9 });
        }

        var expected = range.ToByteArray();
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        using var call = new CallMemory(new ClientMemory(static _ => 0, TimeSpan.Zero, TimeProvider.System, NullLogger.Instance), 1);
        var writing = new LargeResponseWriter(pipe.Writer, call).WriteAsync(range, expected.Length);
        List<byte> sent = [];
        while (sent.Count < expected.Length)
        {
            var part = (await pipe.Reader.ReadAsync(Token)).Buffer;
            Assert.InRange(part.Length, 1, 140_000);
            sent.AddRange(part.ToArray());
            pipe.Reader.AdvanceTo(part.End);
        }

        await writing;
        Assert.True(expected.SequenceEqual(sent));
    }

    [Fact]
    public async Task A_forwarded_read_needs_memory_and_returns_it_when_it_was_sent()
    {
        var cluster = await shared.StartedAsync();
        var (asking, owner) = (cluster["n1"], cluster["n2"]);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("forwarded-large"), Value = BytesOf(1_000_000) };
        using var channel = GrpcChannel.ForAddress(owner.ClientUrl);
        await new KV.KVClient(channel).PutAsync(put, cancellationToken: Token);
        var memory = owner.Services.GetRequiredService<ClientMemory>();
        var request = PartitionCallCodec.Encode(PartitionCallKind.Range, new RangeRequest { Key = put.Key });

        Assert.Equal(put.Value, PartitionCallCodec.Decode(await AskAsync(), RangeResponse.Parser).Kvs[0].Value);
        await Eventually.Holds(() => memory.UsedBytes < put.Value.Length);

        // With a margin, because the capacity follows the heap of this process.
        using var others = new Reservation(memory, MemoryUse.Message);
        Assert.True(others.TryResize(memory.LimitOf(MemoryUse.Result) / 10 * 11));
        Assert.Equal(PartitionCallCodec.Answer(Partitioning.Requests.Refusals.TooManyRequests), (await AskAsync()).ToArray());

        // The member's own clients also learn the cause.
        using var rest = new Reservation(memory, MemoryUse.Copy);
        Assert.True(rest.TryResize(memory.Capacity));
        var refused = await Assert.ThrowsAsync<Grpc.Core.RpcException>(
            () => new KV.KVClient(channel).PutAsync(put, cancellationToken: Token).ResponseAsync);
        Assert.Equal("etcdserver: too many requests", refused.Status.Detail);
        Assert.Equal("too many connections, calls and watches are open", refused.Trailers.GetValue("coordination-cause"));

        Task<ReadOnlyMemory<byte>> AskAsync() => Eventually.Returns(
            async () => (await asking.Foundation.Replicas.CallAsync(owner.MemberId, 0, request, Token)).Answer,
            static answer => !answer.IsEmpty);
    }

    private static ByteString BytesOf(int length) =>
        ByteString.CopyFrom([.. Enumerable.Range(0, length).Select(static i => (byte)(i % 251))]);
}
