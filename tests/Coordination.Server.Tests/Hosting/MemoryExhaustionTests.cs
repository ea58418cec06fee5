using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>A server whose memory ends must not continue with state that the failed step left behind.</summary>
[Trait("Tier", "System")]
public sealed class MemoryExhaustionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("memory-exhaustion-").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_ends_when_its_memory_is_exhausted_and_starts_again_with_its_data()
    {
        // A heap of 20 MiB is sufficient to serve, but not for the cache that the flag asks for, which grows with reads.
        var heap = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "1400000" };
        await using (var small = NodeProgram.StartNode(_folder, heap, "--store-memory-bytes=1000000000"))
        {
            await small.Ready;
            using var channel = GrpcChannel.ForAddress(small.ClientUrl());
            var keys = new KV.KVClient(channel);
            await keys.PutAsync(Put("small", 10), cancellationToken: Stop);

            var exit = small.ExitAsync();
            for (var i = 0; !exit.IsCompleted; i++)
            {
                try
                {
                    await keys.PutAsync(Put($"large/{i}", 15_000), cancellationToken: Stop);
                    var earlier = new RangeRequest { Key = ByteString.CopyFromUtf8($"large/{i / 2}") };
                    await keys.RangeAsync(earlier, cancellationToken: Stop);
                }
                catch (RpcException)
                {
                    // The server refuses the request, or has ended.
                }
            }

            Assert.Equal(1, await exit);
            Assert.Contains("no memory left", small.Errors, StringComparison.Ordinal);
        }

        await using var again = NodeProgram.StartNode(_folder);
        await again.Ready;
        using var second = GrpcChannel.ForAddress(again.ClientUrl());
        var range = new RangeRequest { Key = ByteString.CopyFromUtf8("small") };
        Assert.Equal(1, (await new KV.KVClient(second).RangeAsync(range, cancellationToken: Stop)).Count);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static PutRequest Put(string key, int valueBytes) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[valueBytes]) };
}
