using Coordination.Client;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Load;

/// <summary>TLS takes a buffer of 32 KiB for each connection that is being read.</summary>
[Trait("Tier", "System")]
public sealed class SecuredBurstTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_smallest_member_survives_simultaneous_large_writes_of_500_clients()
    {
        await using var member = await LimitedMember.StartAsync(256 << 20, isSecured: true);
        var request = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFrom(new byte[20_000]) };
        GrpcChannel[] channels = [.. Enumerable.Range(0, 500).Select(_ => member.Cluster.Ports[0].OpenChannel(member.Cluster.ClientTls))];
        try
        {
            await Parallel.ForEachAsync(channels, Token, async (channel, _) => Assert.Equal(StatusCode.OK, await PutAsync(channel)));

            var results = await Task.WhenAll(channels.SelectMany(static channel => Enumerable.Repeat(channel, 30)).Select(PutAsync));

            // Most calls are refused, and connections with many refused requests can be closed.
            Assert.Contains(StatusCode.OK, results);
            await using var late = member.Connect();
            await using var held = await late.Locks.AcquireAsync("late", cancellationToken: Token);
            Assert.False(held.IsLost);
        }
        finally
        {
            Array.ForEach(channels, static channel => channel.Dispose());
        }

        async Task<StatusCode> PutAsync(GrpcChannel channel)
        {
            try
            {
                await new KV.KVClient(channel).PutAsync(request, cancellationToken: Token);
                return StatusCode.OK;
            }
            catch (RpcException refused)
            {
                return refused.StatusCode;
            }
        }
    }
}
