using System.Diagnostics;
using Coordination.Processes;
using Coordination.Processes.Links;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Tests a follower whose snapshot takes so long that the writes in the meantime do not fit the leader's memory.</summary>
[Trait("Tier", "Long")]
public sealed class SlowFollowerTests
{
    private const int Follower = 2;
    private const int StoreBytes = 80_000_000;
    private const int LinkBytesPerSecond = 50_000_000 / 8;
    private const int WrittenBytesPerSecond = 1_500_000;
    private const int ValueBytes = 100_000;

    private static readonly ServerCommand Server = new(CoordinatorExecutable.Find()) { Runner = ["env", "-u", "DOTNET_GCgen0size"] };
    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(90);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_follower_behind_a_slow_link_catches_up_with_one_snapshot_while_writes_continue()
    {
        var (links, hiddenPort) = (new LinkTable(3), ReservedPorts.Next());
        string[] flags = [$"--memory-limit-bytes={256 << 20}", "--election-timeout=3000"];
        await using var cluster = new ServerCluster(Server, 3)
        {
            FlagsOf = member => member == Follower ? [.. flags, $"--listen-peer-urls=http://127.0.0.1:{hiddenPort}"] : flags,
        };
        await using var relay = PeerRelay.Open(Follower, cluster.Ports[Follower].Peer, hiddenPort, links, static _ => 0);
        await cluster.StartAll(Token);
        await cluster.Stop(Follower, Token);
        using var writer = cluster.Ports[0].OpenChannel();
        var keys = 0;
        while (keys < StoreBytes / ValueBytes)
        {
            await PutAsync(writer, keys++);
        }

        links[0, Follower].Throttle(LinkBytesPerSecond);
        cluster.Start(Follower);
        var (watch, serving) = (Stopwatch.StartNew(), cluster.Serves(Follower, Token));
        for (var bytes = 0.0; !serving.IsCompletedSuccessfully && watch.Elapsed < CatchUpMax; bytes += ValueBytes)
        {
            await Pace.Take(TimeSpan.FromSeconds(Math.Max(0, (bytes / WrittenBytesPerSecond) - watch.Elapsed.TotalSeconds)), Token);
            await PutAsync(writer, keys++);
        }

        var snapshots = cluster[Follower].Output.AsSpan().Count("goes on from a snapshot of the leader");
        TestContext.Current.TestOutputHelper!.WriteLine($"{snapshots} snapshots in {watch.Elapsed.TotalSeconds:0} s, {keys} keys");
        Assert.True(serving.IsCompletedSuccessfully && snapshots == 1, string.Join("\n\n", Enumerable.Range(0, 3).Select(OutputOf)));
        using var reader = cluster.Ports[Follower].OpenChannel();
        var revision = await PutAsync(reader, keys);
        Assert.Equal(await HashAsync(writer, revision), await HashAsync(reader, revision));

        string OutputOf(int member) => cluster[member].Output;
    }

    private static async Task<long> PutAsync(GrpcChannel channel, int key)
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8($"a/{key}"), Value = SmallDisks.Noise(ValueBytes) };
        var response = await Eventually.Returns(
            () => new KV.KVClient(channel).PutAsync(put, cancellationToken: Token).ResponseAsync, static _ => true,
            options: SmallDisks.Unavailable);
        return response.Header.Revision;
    }

    private static async Task<uint> HashAsync(GrpcChannel channel, long revision)
    {
        await new EmbeddedNodes.PartitionClient(channel).RangeAsync("any");
        return (await new Maintenance.MaintenanceClient(channel).HashKVAsync(new() { Revision = revision }, cancellationToken: Token)).Hash;
    }
}
