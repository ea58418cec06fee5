using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Coordination.Client;
using static Coordination.Ctl.Tests.Applications.SharedCluster;

namespace Coordination.Ctl.Tests.Applications;

public sealed class CredentialTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_password_is_retired_only_after_its_last_client_has_left()
    {
        var first = await cluster.Run("app add shop");
        await using var old = Connect(first);
        var held = await old.Locks.AcquireAsync("shop", cancellationToken: Token);

        await using var renewed = Connect(await cluster.Run("app rotate shop"));

        Assert.Matches(
            @"shop is used by 127.0.0.1 \(connected\).\nNo client has used shop.2", await cluster.Fail("app retire shop --idle=0s"));
        var waiting = renewed.Locks.AcquireAsync("shop", cancellationToken: Token);
        await held.PutAsync("shop/a", "old", cancellationToken: Token);
        await held.DisposeAsync();
        await old.DisposeAsync();
        await using var next = await waiting;
        Assert.Equal("Retired from shop: shop.", await cluster.Run("app retire shop --idle=0s --wait=50s"));
        await next.PutAsync("shop/a", "new", cancellationToken: Token);
        Assert.Contains("authentication failed", await ErrorsAsync(first, "get shop/a"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_application_keeps_its_identity_without_its_first_credential()
    {
        await using var first = Connect(await cluster.Run("app add blog --no-defaults write blog/*"));
        await using var other = Connect(await cluster.Run("app add other --no-defaults"));
        var lease = (await first.Leases.GrantAsync(Hour, cancellationToken: Token)).Id;
        await cluster.Run("role add legacy");
        await cluster.Run("user grant-role blog legacy");
        await using var second = Connect(await cluster.Run("app rotate blog"));
        await cluster.Run("user revoke-role blog.2 legacy");
        Assert.Matches(@"(?s)127.0.0.1 \(recently\).*A member has started less than 1h", await cluster.Fail("app retire blog --idle=1h"));

        await cluster.Run("app retire blog --force");

        await second.Leases.RenewAsync(lease, Token);
        await Assert.ThrowsAsync<RequestRefusedException>(() => other.Leases.RevokeAsync(lease, Token));
        Assert.Contains("no credential left", await cluster.Fail("app retire blog blog.2 --force"), StringComparison.Ordinal);
        Assert.Contains("was not created for", await cluster.Fail("app retire blog other --force"), StringComparison.Ordinal);
        Assert.Contains("'blog' exists", await cluster.Fail("app add blog"), StringComparison.Ordinal);
        Assert.Equal(cluster.Url, await cluster.Run("app add blog --update"));
        await cluster.Run("app grant blog role backup account web/blog");
        Assert.Contains(BackupRole.Name, await cluster.Run("user get blog.2"), StringComparison.Ordinal);
        Assert.Matches("^blog\tno\t.*\nblog.2\tyes\t127.0.0.1\t", await cluster.Run("app credentials blog"));
        Assert.Contains("blog.2 is used by 127.0.0.1", await ErrorsAsync(cluster.RootUrl, "app remove blog"), StringComparison.Ordinal);
        Assert.DoesNotContain("blog", await cluster.Run("user list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_team_sees_only_its_own_usage_and_is_named_before_it_loses_access()
    {
        var setting = await cluster.Run("app add team --no-defaults lock team");
        await cluster.Run("app add rival --no-defaults --no-password");
        await using var rotated = Connect(await cluster.Run("app rotate team"));
        await rotated.Leases.GrantAsync(Hour, cancellationToken: Token);

        Assert.Contains("\nleases\t1\t10000\t0\n", await CtlProgram.Run(setting, "app", "show", "team"), StringComparison.Ordinal);
        Assert.Contains("team.2\tyes\t127.0.0.1", await CtlProgram.Run(setting, "app", "credentials", "team"), StringComparison.Ordinal);
        Assert.Contains("permission denied", await ErrorsAsync(setting, "app rotate team"), StringComparison.Ordinal);
        Assert.Contains("has no password", await cluster.Fail("app rotate rival"), StringComparison.Ordinal);

        using var http = new HttpClient { BaseAddress = new Uri(cluster.Url) };
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(new Uri(setting).UserInfo)));
        var listed = JsonNode.Parse(await http.GetStringAsync("/v1/applications", Token))!["applications"]!.AsArray();
        Assert.Equal("team", $"{Assert.Single(listed)!["name"]}");
        using var foreign = await http.GetAsync("/v1/applications?application=rival", Token);
        Assert.Equal(HttpStatusCode.Forbidden, foreign.StatusCode);

        foreach (var line in (string[])["user passwd team --interactive=false", "app revoke team lock team", "user delete team"])
        {
            Assert.Contains("team is used by 127.0.0.1", await ErrorsAsync(cluster.RootUrl, line), StringComparison.Ordinal);
        }
    }

    private static async Task<string> ErrorsAsync(string setting, string line) =>
        (await CtlProgram.Try(CtlProgram.Path, setting, line.Split(' '), input: "new\n")).Errors;
}
