namespace Coordination.Proxy.Tests.EndToEnd;

[Trait("Tier", "System")]
public sealed class StopLimitTests
{
    /// <summary>The limit is the drain time and ten seconds. The rest is for a busy machine.</summary>
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_program_whose_output_nobody_reads_can_end()
    {
        var folder = Directory.CreateTempSubdirectory("stop-limit-");
        var output = new UnreadOutput(folder);
        await using var store = new TestStore();
        await store.InitializeAsync();
        await using (var proxy = new ProxyProgram([store.Url.ToString()], "--drain-time", "0s") { Runner = output.Runner })
        {
            await proxy.Start();
            await output.Fill(TestContext.Current.CancellationToken);

            await proxy.Stop().WaitAsync(EndMax, TestContext.Current.CancellationToken);
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_stopping_program_is_not_ready_before_it_closes_its_ports()
    {
        var token = TestContext.Current.CancellationToken;
        await using var store = new TestStore();
        await store.InitializeAsync();
        await using var proxy = new ProxyProgram([store.Url.ToString()], "--stop-delay", "10m");
        await proxy.Start();
        using var client = new HttpClient { DefaultRequestHeaders = { ConnectionClose = true } };
        await Eventually.Equal(200, () => GetStatusAsync(new Uri(proxy.Admin, "/readyz")));

        var stopping = proxy.Stop();

        await Eventually.Equal(503, () => GetStatusAsync(new Uri(proxy.Admin, "/readyz")));
        Assert.Equal(404, await GetStatusAsync(proxy.Url));

        // A second signal ends the delay.
        var codes = await Task.WhenAll(stopping, proxy.Stop()).WaitAsync(EndMax, token);
        Assert.Equal([0, 0], codes);

        async Task<int> GetStatusAsync(Uri url)
        {
            using var response = await client.GetAsync(url, token);
            return (int)response.StatusCode;
        }
    }
}
