using System.Net;
using Coordination.EmbeddedNodes;
using Coordination.Processes;

namespace Coordination.Server.Tests.Hosting;

[Trait("Tier", "System")]
[Trait("Tier", "Long")]
public sealed class StopLimitTests
{
    /// <summary>The limit is 20 seconds and two election timeouts. The rest is for a busy machine.</summary>
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(40);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>The program writes to its log when it stops, and this write never ends.</summary>
    [Fact]
    public async Task A_program_that_hangs_while_it_stops_is_ended()
    {
        var folder = Directory.CreateTempSubdirectory("stop-limit-");
        var output = new UnreadOutput(folder);
        var ports = LoopbackPorts.Find();
        await using (var program = ServerProcess.Start(
            ServerCommand.Coordinator with { Runner = output.Runner }, ports, folder,
            ["--heartbeat-interval=10", "--election-timeout=100"]))
        {
            using var client = new HttpClient { BaseAddress = ports.ClientUrl };
            await Eventually.Holds(() => IsHealthyAsync(client));
            await output.Fill(Stop);

            Signal.Send(program.FindId()!.Value, Signal.Terminate);

            Assert.NotEqual(0, await program.Exit(Stop).WaitAsync(EndMax, Stop));
        }

        folder.Delete(recursive: true);
    }

    private static async Task<bool> IsHealthyAsync(HttpClient client)
    {
        try
        {
            using var response = await client.GetAsync(new Uri("/health", UriKind.Relative), Stop);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            // The program does not listen yet.
            return false;
        }
    }
}
