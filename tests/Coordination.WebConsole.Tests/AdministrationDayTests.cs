namespace Coordination.WebConsole.Tests;

/// <summary>An operator's work after the cause of a problem is found, in one tab.</summary>
[Trait("Tier", "Long")]
public sealed class AdministrationDayTests(ConsoleServer server)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Operator_rolls_back_requeues_adds_a_user_and_signs_in_as_that_user()
    {
        var folder = Directory.CreateTempSubdirectory("audit-");
        try
        {
            await using var node = await CoordinatorNode.StartEmbeddedAsync(
                options => options with { AuditLogOutputs = [Path.Combine(folder.FullName, "audit.log")] }, null, Cancelled);
            await using var client = new CoordinationClient(node.ClientUrl.ToString());
            await client.KeyValues.PutAsync("app/web/title", "Shop", cancellationToken: Cancelled);
            await using var page = await server.OpenAsync("config/web", node.ClientUrl);

            await RollBackAsync(page, client);
            await RequeueAsync(page, client);
            await TurnUsersOnAsync(page);
            await AddReaderAsync(page);
            await page.PressAsync("Sign out");
            await page.FillAsync("input[autocomplete=username]", "ada");
            await page.FillAsync("input[autocomplete=current-password]", "pw");
            await page.PressAsync("Sign in");

            await page.WaitForTextAsync(".entry", "title");
            Assert.EndsWith("/ui/keys?prefix=app%2Fweb%2F", page.Tab.Url, StringComparison.Ordinal);
            await page.FollowAsync("events");
            await page.WaitForTextAsync("td", "app/web/title");
            Assert.Empty(page.Errors);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task RollBackAsync(ConsolePage page, CoordinationClient client)
    {
        var document = new ConfigurationDocument(client.Root, "config/web");
        await document.PublishAsync("good", Cancelled);
        await document.PublishAsync("bad", Cancelled);
        await page.WaitForTextAsync("Version 2, in force");
        await page.WaitForTextAsync("td[data-label=Published]", " ago");
        await page.WaitForTextAsync("td[data-label=User]", "no user");

        await page.PressAsync("Roll back to it");
        await page.PressAsync("Roll back");

        await page.WaitForTextAsync("Version 1, in force");
        Assert.Equal("good", (await document.FindAsync(cancellationToken: Cancelled))?.Content.ToString());
    }

    private static async Task RequeueAsync(ConsolePage page, CoordinationClient client)
    {
        await client.KeyValues.When()
            .Then([.. Enumerable.Range(1, 30).Select(static number => Operation.Put($"queues/mail/dead/{number:d20}", "letter"))])
            .CommitAsync(Cancelled);
        await page.FollowAsync("queues/mail");

        await page.PressAsync("Requeue all");
        await page.WaitForTextAsync(".mud-dialog", "Requeue 30 dead letters?");
        await page.PressAsync("Requeue them");

        await page.WaitForTextAsync("No message has failed too often.");
        using var queue = new DistributedQueue(client.Root, "queues/mail");
        Assert.Equal(new QueueCounts(30, 0, 0, 0), await queue.GetCountsAsync(Cancelled));
    }

    private static async Task TurnUsersOnAsync(ConsolePage page)
    {
        await page.FollowAsync("users");
        await AnswerAsync(page, "Turn users on", "Turn on", "one", "two");
        await page.WaitForMessageAsync("The passwords differ. Nothing was changed.");
        await AnswerAsync(page, "Turn users on", "Turn on", "one", "one");
        await page.WaitForTextAsync("button", "Sign out");
        await page.WaitForTextAsync("td[data-label=User]", "root");
    }

    private static async Task AddReaderAsync(ConsolePage page)
    {
        await AnswerAsync(page, "New role", "Add", "web");
        await page.WaitForTextAsync("td[data-label=Role]", "web");
        await AnswerAsync(page, "Add permission", "Add", "app/web/");
        await page.WaitForTextAsync("td", "read app/web/");
        await AnswerAsync(page, "New user", "Add", "ada", "pw");
        await page.WaitForTextAsync("td[data-label=User]", "ada");
        await page.Tab.EvaluateExpressionAsync("document.querySelector('tbody tr .row-actions button').click()");
        await page.WaitForTextAsync(".mud-dialog", "Add a role to ada");
        await FillDialogAsync(page, "Add", "web");
        await page.WaitForMessageAsync("ada has the role web.");
    }

    private static async Task AnswerAsync(ConsolePage page, string button, string action, params string[] texts)
    {
        await page.PressAsync(button);
        await FillDialogAsync(page, action, texts);
    }

    private static async Task FillDialogAsync(ConsolePage page, string action, params string[] texts)
    {
        for (var field = 0; field < texts.Length; field++)
        {
            await page.FillAsync($"#fields > :nth-child({field + 1}) input", texts[field]);
        }

        await page.PressAsync(action);
        await page.WaitUntilAsync("document.querySelector('.mud-dialog') === null");
    }
}
