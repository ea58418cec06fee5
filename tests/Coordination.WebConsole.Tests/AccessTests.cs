using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Coordination.WebConsole.Tests;

/// <summary>Who may use the console, and where.</summary>
public sealed class AccessTests(ConsoleServer server)
{
    private static readonly HttpClient Http = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_link_of_coordctl_signs_its_user_in()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await CallAsync(node, "kv/put", $$"""{"key":"{{Encode("a")}}","value":"{{Encode("blue")}}"}""");
        await AddRootAsync(node);
        await CallAsync(node, "auth/enable", "{}");

        await using var page = await server.OpenAsync("key?name=a#sign-in=long-secret:root", node.ClientUrl);

        await page.WaitForTextAsync(".value", "blue");
    }

    [Fact]
    public async Task Users_sign_in_and_see_what_they_may_do()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await CallAsync(node, "kv/put", $$"""{"key":"{{Encode("config/a")}}","value":"{{Encode("blue")}}"}""");
        var range = $"\"key\":\"{Encode("config/")}\",\"range_end\":\"{Encode("config0")}\"";
        await CallAsync(node, "auth/role/add", """{"name":"readers"}""");
        await CallAsync(node, "auth/role/grant", $$$"""{"name":"readers","perm":{"permType":"READ",{{{range}}}}}""");
        await CallAsync(node, "auth/user/add", """{"name":"alice","password":"secret"}""");
        await CallAsync(node, "auth/user/grant", """{"user":"alice","role":"readers"}""");
        await AddRootAsync(node);
        await CallAsync(node, "auth/enable", "{}");

        await using var page = await server.OpenAsync("key?name=config/a", node.ClientUrl);
        await SignInAsync(page, "alice", "wrong");
        await page.WaitForTextAsync("The name or the password is wrong.");
        await SignInAsync(page, "alice", "secret");
        await page.WaitForTextAsync(".value", "blue");
        Assert.Equal(0, await CountAsync(page, "Edit"));

        // A tab that is loaded again continues the session, with the same permissions.
        await page.GoToAsync(new Uri(node.ClientUrl, "/ui/key?name=config/a"));
        await page.WaitForTextAsync(".value", "blue");
        Assert.Equal(0, await CountAsync(page, "Edit"));
        await page.GoToAsync(new Uri(node.ClientUrl, "/ui/services"));
        await page.WaitForTextAsync("You have no permission to read what this page shows.");
        await page.FollowAsync(string.Empty);
        await page.WaitForTextAsync(
            "[data-concern]", "Not checked, because the user may not read them: services, jobs, queues, locks, proxies.");

        await page.GoToAsync(new Uri(node.ClientUrl, "/ui/key?name=config/a"));
        await page.PressAsync("Sign out");
        await SignInAsync(page, "root", "long-secret");
        await page.WaitForTextAsync("button", "Edit");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_administrator_sees_which_application_has_used_up_a_budget()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        var budget = Encode("coordination/grants/budget leases=1");
        await CallAsync(node, "auth/role/add", """{"name":"coordination:app:shop"}""");
        await CallAsync(node, "auth/role/grant", $$$"""{"name":"coordination:app:shop","perm":{"key":"{{{budget}}}"}}""");
        await CallAsync(node, "auth/user/add", """{"name":"shop","password":"secret"}""");
        await CallAsync(node, "auth/user/grant", """{"user":"shop","role":"coordination:app:shop"}""");
        await AddRootAsync(node);
        await CallAsync(node, "auth/enable", "{}");
        await CallAsync(node, "lease/grant", """{"TTL":3600}""", "shop:secret");

        await using var page = await server.OpenAsync("applications", node.ClientUrl);
        await SignInAsync(page, "root", "long-secret");

        await page.WaitForTextAsync("td[data-label=Leases]", "1 of 1");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Text_is_saved_after_the_session_has_ended_but_not_shown_to_another_user()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        await AddRootAsync(node);
        await CallAsync(node, "auth/user/add", """{"name":"alice","password":"secret"}""");
        await CallAsync(node, "auth/user/grant", """{"user":"alice","role":"root"}""");
        await CallAsync(node, "auth/enable", "{}");
        await using var page = await server.OpenAsync("key?name=draft", node.ClientUrl);
        await SignInAsync(page, "alice", "secret");

        await TypeUntilSessionEndsAsync("Create", "first");
        await SignInAsync(page, "alice", "secret");
        await page.PressAsync("Save");
        await page.WaitForTextAsync("pre.value", "first");

        await TypeUntilSessionEndsAsync("Edit", "second");
        await SignInAsync(page, "root", "long-secret");
        await page.WaitForTextAsync("pre.value", "first");
        Assert.Null(await page.Tab.QuerySelectorAsync("textarea"));

        // A new password ends the tokens of a user. The page notices it when it saves, if its watch has not ended before.
        async Task TypeUntilSessionEndsAsync(string button, string text)
        {
            await page.PressAsync(button);
            await page.FillAsync("textarea", text);
            await CallAsync(node, "auth/user/changepw", """{"name":"alice","password":"secret"}""", "root:long-secret");
            await page.Tab.EvaluateExpressionAsync(
                "[...document.querySelectorAll('button')].find(button => button.textContent.trim() === 'Save').click()");
            await page.WaitForTextAsync("The session of alice has ended.");
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task History_of_a_key_names_the_authors_from_the_audit_log()
    {
        var folder = Directory.CreateTempSubdirectory("audit-");
        try
        {
            await using var node = await CoordinatorNode.StartEmbeddedAsync(
                options => options with { AuditLogOutputs = [Path.Combine(folder.FullName, "audit.log")] }, null, Cancelled);
            await AddRootAsync(node);
            await CallAsync(node, "auth/user/add", """{"name":"alice","password":"secret"}""");
            await CallAsync(node, "auth/user/grant", """{"user":"alice","role":"root"}""");
            await CallAsync(node, "auth/enable", "{}");
            await PutAsync(node, "alice:secret", "blue");

            await using var page = await server.OpenAsync("key?name=authored", node.ClientUrl);
            await SignInAsync(page, "root", "long-secret");
            await page.PressAsync("Show the history");
            await page.WaitForTextAsync("td[data-label=User]", "alice");

            // The sign-in above has the same revision as the change of alice, and does not become its author.
            await PutAsync(node, "root:long-secret", "green");
            await page.WaitForTextAsync("td[data-label=User]", "root");
            await page.WaitForTextAsync("td[data-label=User]", "alice");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Authors_are_shown_whichever_member_they_used()
    {
        var folder = Directory.CreateTempSubdirectory("audit-");
        var nodes = await StartClusterAsync(folder);
        try
        {
            await using var page = await server.OpenAsync("key?name=authored", nodes[0].ClientUrl);
            await ConsoleServer.ChangeAsync(nodes[1].ClientUrl, "/v3/kv/put", new { key = Encode("authored"), value = Encode("blue") });
            await page.PressAsync("Show the history");
            await page.WaitForTextAsync("td[data-label=User]", "no user");
            await page.WaitForTextAsync("td[data-label=Address]", "127.0.0.1:");

            await ConsoleServer.ChangeAsync(nodes[2].ClientUrl, "/v3/kv/put", new { key = Encode("authored"), value = Encode("green") });
            await page.WaitForTextAsync("Some authors are unknown, because the audit log of n3 could not be read.");
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Other_sites_cannot_show_the_console_and_a_flag_turns_it_off()
    {
        await using var without = await CoordinatorNode.StartEmbeddedAsync(
            static options => options with { HasConsole = false }, null, Cancelled);

        using var page = await Http.GetAsync(new Uri(server.Url, "/ui/services/a.b"), Cancelled);
        using var missing = await Http.GetAsync(new Uri(server.Url, "/ui/_framework/missing.js"), Cancelled);
        using var off = await Http.GetAsync(new Uri(without.ClientUrl, "/ui/"), Cancelled);

        var policy = Assert.Single(page.Headers.GetValues("Content-Security-Policy"));
        Assert.Contains("frame-ancestors 'none'", policy, StringComparison.Ordinal);
        Assert.Contains("<base href=\"/ui/\"", await page.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
        Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.NotFound), (missing.StatusCode, off.StatusCode));
    }

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static async Task AddRootAsync(CoordinatorNode node)
    {
        await CallAsync(node, "auth/user/add", """{"name":"root","password":"long-secret"}""");
        await CallAsync(node, "auth/user/grant", """{"user":"root","role":"root"}""");
    }

    /// <summary>Starts three members, of which the last one has no audit log.</summary>
    private static async Task<CoordinatorNode[]> StartClusterAsync(DirectoryInfo folder)
    {
        var members = Enumerable.Range(1, 3).ToDictionary(
            static number => $"n{number}", static _ => (IReadOnlyList<Uri>)[LoopbackPorts.Find().PeerUrl]);
        return await Task.WhenAll(members.Select(member => CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                Name = member.Key,
                InitialCluster = members,
                InitialAdvertisePeerUrls = member.Value,
                ListenPeerUrls = member.Value,
                AuditLogOutputs = member.Key == "n3" ? [] : [Path.Combine(folder.FullName, member.Key)],
            },
            null,
            Cancelled)));
    }

    private static Task PutAsync(CoordinatorNode node, string user, string value) =>
        CallAsync(node, "kv/put", $$"""{"key":"{{Encode("authored")}}","value":"{{Encode(value)}}"}""", user);

    private static async Task CallAsync(CoordinatorNode node, string path, string body, string? user = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.ClientUrl, $"/v3/{path}"));
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.Authorization = user is null ? null : new AuthenticationHeaderValue("Basic", Encode(user));
        using var response = await Http.SendAsync(request, Cancelled);
        Assert.True(response.IsSuccessStatusCode, $"{path}: {await response.Content.ReadAsStringAsync(Cancelled)}");
    }

    private static async Task SignInAsync(ConsolePage page, string name, string password)
    {
        await page.FillAsync("input[autocomplete=username]", name);
        await page.FillAsync("input[autocomplete=current-password]", password);
        await page.PressAsync("Sign in");
    }

    private static Task<int> CountAsync(ConsolePage page, string button) => page.Tab.EvaluateFunctionAsync<int>(
        "text => [...document.querySelectorAll('button')].filter(element => element.innerText.trim().toLowerCase() === text).length",
        button.ToLowerInvariant());
}
