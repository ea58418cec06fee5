namespace Coordination.WebConsole.Tests;

[Trait("Tier", "Long")]
public sealed class JobTests(ConsoleServer server)
{
    private const string Name = "büro <b>1%";
    private const string Section = $"[data-job='{Name}']";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_job_that_has_not_run_is_paused_requested_and_resumed()
    {
        await server.Client.KeyValues.PutAsync($"jobs/{Name}/last", "2026-01-31T02:00:00Z", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("jobs");

        await page.ClickAsync($"{Section} button", "Pause");
        await page.WaitForTextAsync($"{Section} .mud-chip", "paused");
        await page.ClickAsync($"{Section} button", "Run now");
        await page.PressAsync("Start a run");
        await page.WaitForTextAsync($"{Section} .mud-chip", "run requested");
        await page.ClickAsync($"{Section} button", "Resume");
        await page.WaitForTextAsync($"{Section} button", "Pause");

        var keys = await server.Client.KeyValues.GetRangeAsync(Client.KeyRange.Prefix($"jobs/{Name}/"), cancellationToken: Cancelled);
        Assert.Equal([$"jobs/{Name}/last", $"jobs/{Name}/requested"], keys.KeyValues.Select(static key => key.Key.ToString()));
    }
}
