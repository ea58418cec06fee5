using System.Net;
using System.Runtime.CompilerServices;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Server;
using Coordination.Server.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Sites;

/// <summary>The other site has its own authority and users. The test advances the proxy's clock to shorten the timeouts.</summary>
[Trait("Tier", "System")]
public sealed class BrokenLinkTests(TestStore east) : IClassFixture<TestStore>
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_copy_is_stale_without_the_link_and_equal_again_after_a_compaction()
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.IssueServer();
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                ListenClientUrls = [new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { CertificateFile = certificate.CertificateFile, KeyFile = certificate.KeyFile },
            },
            null, Token);
        await AddUsersAsync(node.ClientUrl, authority);
        await using var west = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { node.ClientUrl },
            Tls = authority.ClientOptions(),
            UserName = "root",
            Password = "r",
        });
        await using var backend = await Backend.StartAsync("any");
        var instance = $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""";
        await east.Put("local", "1", instance);
        await west.KeyValues.PutAsync("services/old/1", instance, cancellationToken: Token);

        // The proxy starts and serves its site without the link.
        var (port, consul) = (ReservedPorts.Next(), ReservedPorts.Next());
        var starting = TestProxy.StartAsync(
            east.Url,
            settings =>
            {
                var list = $"west=https://127.0.0.1:{port},west.site=true,west.user=east,west.password=e,"
                    + $"west.ca={authority.CertificateFile}";
                Assert.Null(RegistryList.Parse(list, out var registries));
                ProxySetting.Replace(settings.Proxy.Registries, registries);
                settings.Proxy.ConsulListen = [new IPEndPoint(IPAddress.Loopback, consul)];
                (settings.Proxy.StaleKeep, settings.Proxy.StartupWait) = (TimeSpan.FromDays(1), TimeSpan.FromDays(1));
            },
            _time);
        await Until(() => starting.IsCompleted);
        await using var proxy = await starting;
        Assert.Equal("any /", await proxy.Get("/local/"));
        Assert.Equal(404, await proxy.GetStatus("/old/"));
        var copy = proxy.Services.GetRequiredService<RegistryView>().CopyOf("west");
        var applied = proxy.Services.GetRequiredService<AppliedConfig>();

        await using (var link = new InterruptibleRelay(node.ClientUrl.Port, port))
        {
            await Until(() => applied.Plan.Snapshot.Services.ContainsKey("old@west"));
            link.Cut();
            await Until(() => copy.Current.StaleSince is not null && applied.Plan.Snapshot.Registries["west"].StaleSince is not null);
        }

        Assert.Equal("any /", await proxy.Get("/old/"));
        var report = await proxy.Report();
        Assert.Equal([SiteStatus.Active, SiteStatus.Stale], report.Registries.Select(static registry => registry.Site));
        var reasons = report.Services.Single(static service => service.Name == "old@west").Instances[0].Reasons;
        Assert.StartsWith("It is stale", reasons[0], StringComparison.Ordinal);
        var metrics = await proxy.Client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token);
        Assert.Equal(["west"], proxy.Services.GetRequiredService<ProblemView>().Report([]).StaleSites);
        Assert.Contains("coordination_proxy_site_stale{site=\"west\"} 1", metrics, StringComparison.Ordinal);
        var health = new Uri($"http://127.0.0.1:{consul}/v1/health/service/old?dc=west");
        using (var stale = await proxy.Client.GetAsync(health, Token))
        {
            Assert.Equal(["false"], stale.EnsureSuccessStatusCode().Headers.GetValues("X-Consul-KnownLeader"));
        }

        await west.KeyValues.DeleteAsync("services/old/1", cancellationToken: Token);
        await west.KeyValues.CompactAsync((await west.KeyValues.PutAsync("services/new/1", instance, null, Token)).Revision, Token);
        await using (new InterruptibleRelay(node.ClientUrl.Port, port))
        {
            await Until(() => copy.Current.StaleSince is null);
            Assert.Equal(["new@west"], copy.Current.Services.Keys);
        }

        await Until(() => copy.Current.StaleSince is not null);
        _time.Advance(TimeSpan.FromDays(1));
        await Until(() => !applied.Plan.Snapshot.Services.ContainsKey("new@west"));
        Assert.NotEqual(200, await proxy.GetStatus("/new/"));
        using var gone = await proxy.Client.GetAsync(health, Token);
        Assert.Equal(HttpStatusCode.InternalServerError, gone.StatusCode);
    }

    private static async Task AddUsersAsync(Uri url, TestCertificateAuthority authority)
    {
        string[] commands =
        [
            "role add reader", "role grant-permission reader read --prefix=true services/", "user add east:e",
            "user grant-role east reader", "user add root:r", "user grant-role root root", "auth enable",
        ];
        string[] flags = [$"--endpoints={url}", $"--cacert={authority.CertificateFile}", "--dial-timeout=30s", "--command-timeout=30s"];
        var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
        foreach (var command in commands)
        {
            await ProgramRun.Expect(etcdctl, [.. flags, .. command.Split(' ')], TimeSpan.FromMinutes(1), Token);
        }
    }

    /// <summary>Waits while the clock runs several times faster than the real one.</summary>
    private Task Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Eventually.Holds(
            () =>
            {
                _time.Advance(TimeSpan.FromMilliseconds(condition() ? 0 : 250));
                return condition();
            },
            source: text);
}
