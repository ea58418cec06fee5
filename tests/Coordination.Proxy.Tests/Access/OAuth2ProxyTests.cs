using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Access;

/// <summary>
/// Runs the recipe of docs/reference/proxy-access.md with the oauth2-proxy in OAUTH2_PROXY_EXECUTABLE, and signs in with Chromium.
/// </summary>
[Trait("Tier", "System")]
public sealed partial class OAuth2ProxyTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_browser_signs_in_and_returns_to_its_page()
    {
        var recipe = Recipe().Match(await File.ReadAllTextAsync(Page(), Token));
        using var issuer = new TestIssuer();
        await using var provider = await Backend.StartAsync("provider", context => RespondAsProviderAsync(context, issuer));
        issuer.Name = $"http://{provider.HostText}";
        await using var wiki = await Backend.StartAsync("wiki", static context => context.Response.WriteAsync(
            $"{context.Request.Headers["X-Auth-Request-Email"]} reads {context.Request.Path}{context.Request.QueryString}"));
        var port = ReservedPorts.Next();
        await store.Put("wiki", "1", $$"""{"address":"127.0.0.1","port":{{wiki.Port}}}""");
        await store.Put("oauth2-proxy", "1", $$"""{"address":"127.0.0.1","port":{{port}}}""");
        await new ConfigurationDocument(store.Client.Root, "config/proxy").PublishAsync(
            recipe.Groups["document"].Value.Replace("wiki.example.org", "127.0.0.1", StringComparison.Ordinal), Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        Assert.Empty(proxy.Plan.Refusals);
        using var signIn = Process.Start(
            Environment.GetEnvironmentVariable("OAUTH2_PROXY_EXECUTABLE") ?? "oauth2-proxy",
            [
                .. recipe.Groups["flags"].Value.Split([' ', '\\', '\n'], StringSplitOptions.RemoveEmptyEntries),
                $"--http-address=127.0.0.1:{port}", $"--oidc-issuer-url={issuer.Name}", "--client-id=shop",
                "--client-secret=secret", $"--cookie-secret={new string('a', 32)}", "--email-domain=*", "--cookie-secure=false",
            ]);
        var profile = Directory.CreateTempSubdirectory("chromium-");
        try
        {
            await Eventually.Equal(401, () => proxy.GetStatus("/oauth2/auth"));
            Assert.Equal(401, await proxy.GetStatus("/", null, ("Accept", "application/json"), ("X-Auth-Request-Email", "eve@a.test")));
            Assert.Equal(0, wiki.Requests);

            using var browser = Process.Start(new ProcessStartInfo(
                "chromium",
                [
                    "--headless", "--no-sandbox", "--disable-background-networking", $"--user-data-dir={profile.FullName}",
                    "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1", "--dump-dom", $"{proxy.Client.BaseAddress}pages/7?a=b",
                ])
            {
                RedirectStandardOutput = true,
            })!;
            Assert.Contains("ada@a.test reads /pages/7?a=b", await browser.StandardOutput.ReadToEndAsync(Token), StringComparison.Ordinal);
            await browser.WaitForExitAsync(Token);
        }
        finally
        {
            signIn.Kill();
            profile.Delete(recursive: true);
        }
    }

    /// <summary>An OpenID provider that signs everyone in as the same user.</summary>
    private static Task RespondAsProviderAsync(HttpContext context, TestIssuer issuer)
    {
        var query = context.Request.Query;
        if (context.Request.Path == "/authorize")
        {
            context.Response.Redirect($"{query["redirect_uri"]}?code=1&state={Uri.EscapeDataString(query["state"]!)}");
            return Task.CompletedTask;
        }

        var token = issuer.Sign("""{"email":"ada@a.test","email_verified":true}""", """{"alg":"RS256","kid":"rsa"}""");
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(context.Request.Path.Value switch
        {
            "/keys" => issuer.KeySet,
            "/token" => $$"""{ "access_token": "a", "token_type": "Bearer", "expires_in": 3600, "id_token": "{{token}}" }""",
            _ => $$"""
                { "issuer": "{{issuer.Name}}", "authorization_endpoint": "{{issuer.Name}}/authorize",
                  "token_endpoint": "{{issuer.Name}}/token", "jwks_uri": "{{issuer.Name}}/keys" }
                """,
        });
    }

    private static string Page([CallerFilePath] string path = "") =>
        Path.Combine(Path.GetDirectoryName(path)!, "..", "..", "..", "docs", "reference", "proxy-access.md");

    [GeneratedRegex("```sh\noauth2-proxy (?<flags>[^`]+)```.*?```json\n(?<document>[^`]+)```", RegexOptions.Singleline)]
    private static partial Regex Recipe();
}
