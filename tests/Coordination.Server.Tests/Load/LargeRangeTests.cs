using Coordination.Client;
using Coordination.Processes;
using Coordination.Protocol.Etcd;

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

    private static byte[] ValueOf(int number)
    {
        var value = new byte[45_000];
        new Random(number).NextBytes(value);
        return value;
    }
}
