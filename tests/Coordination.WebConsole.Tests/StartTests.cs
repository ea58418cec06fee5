using System.Collections.Concurrent;

namespace Coordination.WebConsole.Tests;

/// <summary>How the console starts in a browser.</summary>
public sealed class StartTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task State_of_the_cluster_is_shown_before_the_program_which_leaves_out_the_editor()
    {
        await server.Client.KeyValues.PutAsync($"queues/at-start/dead/{1:d20}", "letter", cancellationToken: Cancelled);
        await server.Client.KeyValues.PutAsync("queues/at-start/tail", "1", cancellationToken: Cancelled);
        await using var page = await server.OpenAsync("jobs");
        page.IsReusable = false;
        var requests = new ConcurrentQueue<string>();
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await page.Tab.SetRequestInterceptionAsync(true);
        page.Tab.Request += (_, sent) => _ = ContinueAsync(sent.Request);

        var opening = page.GoToAsync(new Uri(server.Url, "/ui/leases"));

        // The earlier page must be gone before the test looks at the tab.
        await Task.WhenAny(held.Task, opening);
        await page.WaitForTextAsync(".starting", "1 member. The leader is ");
        await page.WaitForTextAsync(".starting .bad", "at-start (1)");
        released.SetResult();
        await opening;
        Assert.Contains(requests, static request => request.Contains("MudBlazor.", StringComparison.Ordinal));
        Assert.DoesNotContain(requests, static request =>
            request.Contains("YamlDotNet", StringComparison.Ordinal) || request.EndsWith("editor.js", StringComparison.Ordinal));

        async Task ContinueAsync(PuppeteerSharp.IRequest request)
        {
            requests.Enqueue(request.Url);
            if (request.Url.Contains("/_framework/", StringComparison.Ordinal))
            {
                held.TrySetResult();
                await released.Task;
            }

            await request.ContinueAsync();
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Seven_visible_windows_all_follow_changes()
    {
        await server.Client.KeyValues.PutAsync("windows/key", "before", cancellationToken: Cancelled);
        await using var first = await server.OpenAsync("jobs");
        first.IsReusable = false;
        List<ConsolePage> windows = [];
        for (var number = 0; number < 7; number++)
        {
            var window = number == 0 ? first : new ConsolePage(first.Tab.BrowserContext, await first.Tab.BrowserContext.NewPageAsync());

            // This keeps a tab visible behind others.
            await window.Tab.Client.SendAsync("Emulation.setFocusEmulationEnabled", new { enabled = true });
            await window.GoToAsync(new Uri(server.Url, "/ui/key?name=windows/key"));
            await window.WaitForTextAsync("pre.value", "before");
            windows.Add(window);
        }

        await server.Client.KeyValues.PutAsync("windows/key", "after", cancellationToken: Cancelled);

        foreach (var window in windows)
        {
            Assert.False(await window.Tab.EvaluateExpressionAsync<bool>("document.hidden"));
            await window.WaitForTextAsync("pre.value", "after");
        }
    }
}
