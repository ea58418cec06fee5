using System.Net;
using Coordination.Processes;

namespace Coordination.Server.Tests.Logging;

[Trait("Tier", "System")]
public sealed class BlockedLogTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>The replica logs each write as slow.</summary>
    [Fact]
    public async Task A_node_serves_while_nobody_reads_its_log()
    {
        var folder = Directory.CreateTempSubdirectory("blocked-log-");
        var output = new UnreadOutput(folder);
        await using (var cluster = new ServerCluster(ServerCommand.Coordinator with { Runner = output.Runner }, size: 1)
        {
            FlagsOf = static _ => ["--warning-apply-duration=1us"],
        })
        {
            await cluster.StartAll(Stop);
            await output.Fill(Stop);
            using var client = new HttpClient { BaseAddress = new Uri(cluster.Url), Timeout = TimeSpan.FromSeconds(30) };

            for (var i = 0; i < 50; i++)
            {
                using var put = new StringContent("""{"key":"YQ==","value":"Yg=="}""");
                using var response = await client.PostAsync(new Uri("/v3/kv/put", UriKind.Relative), put, Stop);
                Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            }
        }

        folder.Delete(recursive: true);
    }
}
