using System.Buffers.Binary;
using System.Net;
using Coordination.Client;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Tests.Load;

/// <summary>A range of 90 MB on the smallest member, as Kubernetes reads 2,000 large Secrets at its start.</summary>
[Trait("Tier", "System")]
public sealed class LargeRangeTests
{
    private const int Keys = 2_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_is_sent_whole_with_its_limit_count_and_revision()
    {
        var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
        await using var member = await LimitedMember.StartAsync(256 << 20);
        await using var client = member.Connect();
        await Parallel.ForAsync(0, Keys, new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = Token },
            async (number, token) => await client.KeyValues.PutAsync($"s/{number:0000}", ValueOf(number), cancellationToken: token));
        var revision = (await client.KeyValues.PutAsync("s/0007", "new", cancellationToken: Token)).Revision - 1;

        var all = await GetAsync("--limit=10000", $"--rev={revision}");
        Assert.Equal((revision + 1, Keys, Keys, false), (all.Header.Revision, all.Kvs.Count, all.Count, all.More));
        Assert.All(all.Kvs.Index(), static each => Assert.True(
            each.Item.Key.ToStringUtf8() == $"s/{each.Index:0000}" && each.Item.Value.Span.SequenceEqual(ValueOf(each.Index))));

        var page = await GetAsync("--limit=1999");
        Assert.Equal((Keys - 1, Keys, true, "new"), (page.Kvs.Count, page.Count, page.More, page.Kvs[7].Value.ToStringUtf8()));

        // The .NET client still gets a refusal, and reads less.
        var pages = await client.KeyValues.GetPagesAsync(KeyRange.Prefix("s/"), pageSize: 10_000, cancellationToken: Token)
            .Select(static one => one.KeyValues.Count).ToListAsync(Token);
        Assert.True(pages.Count > 1 && pages.Sum() == Keys);
        Assert.DoesNotContain("for lack of memory", member.Cluster[0].Output, StringComparison.Ordinal);

        await AssertCompactionIsReportedAsync(member, client);

        async Task<RangeResponse> GetAsync(params string[] flags)
        {
            var file = Path.GetTempFileName();
            try
            {
                string[] get = [etcdctl, "--endpoints", member.Cluster.Url, "--command-timeout=2m", "-wprotobuf", "get", "--prefix", "s/"];
                await ProgramRun.Expect("sh", ["-c", "exec \"$@\" > \"$0\"", file, .. get, .. flags], TimeSpan.FromMinutes(3), Token);
                return RangeResponse.Parser.ParseFrom(await File.ReadAllBytesAsync(file, Token));
            }
            finally
            {
                File.Delete(file);
            }
        }
    }

    /// <summary>Flow control holds the response back until the compaction has ended.</summary>
    private static async Task AssertCompactionIsReportedAsync(LimitedMember member, CoordinationClient client)
    {
        var range = new RangeRequest { Key = new Key("s/").ToByteString(), RangeEnd = new Key("s0").ToByteString() }.ToByteArray();
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{member.Cluster.Url}/etcdserverpb.KV/Range")
        {
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)range.Length, .. range])
            {
                Headers = { ContentType = new("application/grpc") },
            },
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        var revision = (await client.KeyValues.PutAsync("s/1999", "new", cancellationToken: Token)).Revision;
        using var channel = member.Cluster.Ports[0].OpenChannel();
        await new KV.KVClient(channel).CompactAsync(new() { Revision = revision, Physical = true }, cancellationToken: Token);

        var frame = await response.Content.ReadAsByteArrayAsync(Token);

        Assert.Equal(frame.Length - 5, BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(1)));
        Assert.InRange(RangeResponse.Parser.ParseFrom(frame.AsSpan(5)).Kvs.Count, 0, Keys - 1);
        Assert.Equal($"{(int)StatusCode.Unavailable}", response.TrailingHeaders.GetValues("grpc-status").Single());
    }

    private static byte[] ValueOf(int number)
    {
        var value = new byte[45_000];
        new Random(number).NextBytes(value);
        return value;
    }
}
