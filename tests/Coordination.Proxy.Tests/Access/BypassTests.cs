using System.Net.Sockets;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Access;

/// <summary>Tests the lists of networks, and that no other way leads to what a route protects.</summary>
[Collection(nameof(GuardedSite))]
public sealed class BypassTests(GuardedSite site)
{
    private const string Host = "Host: app.test";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("10.1.2.3", 200)]
    [InlineData("::ffff:10.1.2.3", 200)]
    [InlineData("fd00::1", 200)]
    [InlineData("10.0.0.13", 403)]
    [InlineData("::ffff:10.0.0.13", 403)]
    [InlineData("192.0.2.1", 403)]
    [InlineData("10.1.2.3, 192.0.2.1", 403)]
    [InlineData("", 403)]
    public async Task Only_allowed_networks_may_use_a_route(string client, int status) =>
        Assert.Equal(status, (await site.Get("/admin/users", Host, $"X-Forwarded-For: {client}")).Status);

    [Theory]
    [InlineData(403, "/ADMIN/", "/%61dmin", "/x/../admin", "/x/%2e%2e/admin", "//admin", "/admin%2Fusers", "/%2Fadmin", "/%2561dmin")]
    [InlineData(403, "/admin;x/users", "/;x/admin", "/;a%2Fb/admin", "/admin\\users", "/admin%5Cusers", "/.%2Fadmin", "/admin%3Fx")]
    [InlineData(403, "/admin.", "/admin%20/users", "/admin/login/../users", "/alias/admin", "/alias//admin/users")]
    [InlineData(403, "//x/admin", "//u%5C@x/admin", "/\\u%5C@x/admin", "//u%5C@x\\admin", "/\\x\\admin", "/alias//x\\admin")]
    [InlineData(400, "/x/..%2Fadmin", "/x/..;/admin", "/admin/login/..%2Fusers", "/admin/login/%252e%252e/users", "/admin%2F..%2Fx")]
    [InlineData(200, "/", "/administrator", "/x/admin", "/a..b", "/a%2Fb", "/admin/login", "/alias/x", "//x/y/admin")]
    public async Task No_spelling_of_a_protected_path_passes_through_a_public_route(int status, params string[] paths)
    {
        foreach (var path in paths)
        {
            Assert.Equal((path, status), (path, (await site.Get(path, Host)).Status));
        }
    }

    [Fact]
    public async Task Another_host_or_method_does_not_reach_a_protected_path()
    {
        Assert.Equal(403, (await site.Get("/admin", "Host: www.app.test")).Status);
        Assert.Equal(403, (await site.Send("HEAD", "/admin", null, Host)).Status);
    }

    [Theory]
    [InlineData("/app", 404)]
    [InlineData("/declared", 404)]
    [InlineData("/broken", 503)]
    [InlineData("/broken/admin", 403)]
    [InlineData("/same-port", 503)]
    [InlineData("/HEALTH", 403)]
    [InlineData("/forgotten", 200)]
    public async Task A_protected_service_has_no_other_routes_and_a_route_without_its_rule_is_closed(string path, int status) =>
        Assert.Equal(status, (await site.Get(path)).Status);

    [Fact]
    public async Task Only_checked_requests_are_mirrored_to_a_protected_service()
    {
        Assert.Equal(200, (await site.Get("/public/unchecked")).Status);
        Assert.Equal(200, (await site.Get("/other-rule/unchecked")).Status);
        Assert.Equal(200, (await site.Get("/other-port/unchecked")).Status);
        Assert.Equal(403, (await site.Get("/copied/refused", "X-Forwarded-For: 192.0.2.1")).Status);
        Assert.Equal(200, (await site.Get("/copied/checked")).Status);

        Assert.Equal("/checked", await site.Copies.Reader.ReadAsync(Token));
        using var admin = new HttpClient { BaseAddress = site.Proxy.Admin };
        var metrics = await admin.GetStringAsync(new Uri("/metrics", UriKind.Relative), Token);
        Assert.Matches("mirrored_total.*outcome=\"protected\"", metrics);
        Assert.Matches("refusals_total.*cause=\"access\"", metrics);
    }

    [Fact]
    public async Task Instances_do_not_receive_the_forwarding_headers_of_clients()
    {
        string[] always = ["X-Real-IP", "x_real_ip", "X-Forwarded-Uri", "X_Forwarded_For", "X-Original-URI", "X-Rewrite-URL"];
        string[] untrusted = [.. always, "X-Forwarded-User", "X-Forwarded-Email", "X-Forwarded-Port", "Forwarded"];
        await using var direct = await TestProxy.StartAsync(site.Store.Url);
        var token = ("Authorization", $"Bearer {site.Issuer.Sign()}");
        await Eventually.Equal(200, () => direct.GetStatus("/email", null, token));

        string[] received =
        [
            await direct.GetAs("/forgotten", null, Forge(untrusted)),
            await direct.GetAs("/email", null, [token, .. Forge([.. untrusted, "Remote-User", "X-Auth-Request-User", "True-Client-IP"])]),
            await site.Proxy.GetAs("/", "app.test", [("X-Forwarded-For", "10.1.2.3"), .. Forge([.. always, "X-HTTP-Method-Override"])]),
        ];

        Assert.All(received, headers => Assert.DoesNotContain("forged", headers, StringComparison.Ordinal));
        Assert.Contains("X-Forwarded-Email: ada", received[1], StringComparison.Ordinal);
        Assert.Contains("X-Real-IP: 10.1.2.3", received[2], StringComparison.Ordinal);
        Assert.Contains("X-Real-IP: 10.0.0.1", (await site.Get("/forgotten", "X-Real-IP: 10.0.0.1")).Body, StringComparison.Ordinal);

        static (string, string)[] Forge(string[] names) => [.. names.Select(name => (name, "forged"))];
    }

    [Fact]
    public async Task A_client_cannot_suppress_the_credentials_that_were_checked()
    {
        var reply = await site.Get("/portal/x", "Cookie: session=200", "Connection: Cookie");

        Assert.Contains("Cookie: session=200", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tcp_connections_do_not_reach_a_protected_port_under_any_name()
    {
        var ports = site.Proxy.Services.GetRequiredService<TcpRelays>().All;

        var responses = await Task.WhenAll(ports.Select(port => Request(new Uri($"http://{port.EndPoint}"))));

        Assert.Equal([false, false, true], responses.Select(response => response.StartsWith("HTTP/1.1 200", StringComparison.Ordinal)));
        Assert.Contains((await site.Proxy.Report()).Refusals, refusal => refusal.Source == "--tcp");

        static async Task<string> Request(Uri port)
        {
            try
            {
                return await RawHttp.Get(port, "/admin");
            }
            catch (Exception reset) when (reset is IOException or SocketException or InvalidOperationException)
            {
                return string.Empty;
            }
        }
    }

    [Fact]
    public async Task The_rules_apply_after_a_restart_from_the_state_file_while_the_store_is_away()
    {
        var file = Path.GetTempFileName();
        new StateFile(file).Write(site.Proxy.Plan.Snapshot);

        await using (var proxy = await TestProxy.StartAsync(new Uri("http://127.0.0.1:1"), settings => settings.Proxy.StateFile = file))
        {
            Assert.Equal(
                (401, 404, 200), (await proxy.GetStatus("/api/x"), await proxy.GetStatus("/declared"), await proxy.GetStatus("/health")));

            // This proxy trusts no other one.
            Assert.Equal(403, await proxy.GetStatus("/admin", "app.test", ("X-Forwarded-For", "10.1.2.3")));
        }

        File.Delete(file);
    }

    [Fact]
    public async Task Without_its_document_a_proxy_with_document_routes_only_exposes_nothing()
    {
        await using var proxy = await TestProxy.StartAsync(
            site.Store.Url, settings => (settings.Proxy.ConfigurationName, settings.Proxy.DocumentRoutesOnly) = ("missing", true));

        Assert.NotEmpty(proxy.Plan.Clusters);
        Assert.Empty(proxy.Plan.Routes);
    }
}
