using Coordination.Formats;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tls;
using Coordination.Rollouts;
using Coordination.Server;

namespace Coordination.Proxy.Tests.Rollouts;

/// <summary>A store with TLS and users, which have the permissions that docs/operations/rollouts.md names.</summary>
[Trait("Tier", "System")]
public sealed class SecuredRolloutTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_good_version_completes_with_the_requests_of_proxies_that_never_ran_together()
    {
        using var authority = new TestAuthority();
        var server = authority.Issue("server", "127.0.0.1");
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                ListenClientUrls = [new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { CertificateFile = server.CertificateFile, KeyFile = server.KeyFile },
                PasswordHashCost = 4,
            },
            null, Token);
        var trust = new TlsFiles { AuthorityFile = authority.AuthorityFile };
        await using var root = Connect("root");
        await EnableUsersAsync(node.ClientUrl, authority);
        await using var old = await Backend.StartAsync("old");
        await using var next = await Backend.StartAsync("new");
        await new TestRollout(root, "orders").RegisterAsync("1", old.Port);
        await new TestRollout(root, "orders").RegisterAsync("2", next.Port);
        await using var deployer = Connect("deployer");
        var rollout = new TestRollout(deployer, "orders");

        // The margin keeps a busy machine from making one version slower.
        await rollout.StartAsync(new RolloutSettings([50, 60], 1, 20, 0.1, 1_000_000));
        await using (var first = await StartProxyAsync())
        {
            await SendAsync(first, () => next.Requests == 19);
            await Eventually.Holds(async () => await rollout.ReadCountsAsync() is [{ New.Requests: 19 }]);
            await first.Stop();
        }

        await using var second = await StartProxyAsync();
        await Eventually.Holds(async () => (await rollout.ReadCountsAsync()).Length == 2);
        Assert.StartsWith("Too few", (await rollout.ReadAsync()).Describe(await rollout.ReadCountsAsync()), StringComparison.Ordinal);
        await SendAsync(second, () => next.Requests >= 20 && old.Requests >= 20);
        await rollout.UntilPercent(second, 60);

        var ended = await rollout.SendUntil(() => second.Get("/orders"), static current => !current.IsRunning);
        Assert.Equal(RolloutState.Completed, ended.State);
        await rollout.UntilPercent(second, 100);
        Assert.All(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => second.Get("/orders/"))), text => Assert.Equal("new /", text));

        static async Task SendAsync(TestProxy proxy, Func<bool> isEnough)
        {
            while (!isEnough())
            {
                await proxy.Get("/orders");
            }
        }

        CoordinationClient Connect(string user) => new(new CoordinationClientOptions
        {
            Endpoints = { node.ClientUrl },
            UserName = user,
            Password = "secret",
            Tls = new ClientTls("coordinators", trust).Options,
        });

        Task<TestProxy> StartProxyAsync() => TestProxy.StartAsync(node.ClientUrl, settings =>
            (settings.Proxy.CoordinatorTls, settings.Proxy.UserName, settings.Proxy.Password) = (trust, "proxy", "secret"));
    }

    private static async Task EnableUsersAsync(Uri url, TestAuthority authority)
    {
        string[] commands =
        [
            "role add proxy", "role grant-permission proxy read --prefix=true services/",
            "role grant-permission proxy read --prefix=true config/proxy/", "role grant-permission proxy read --prefix=true proxy/",
            "role grant-permission proxy readwrite --prefix=true services-", "user add proxy:secret", "user grant-role proxy proxy",
            "role add deployer", "role grant-permission deployer readwrite services-rollouts/orders",
            "role grant-permission deployer readwrite --prefix=true services-rollouts-counts/orders/", "user add deployer:secret",
            "user grant-role deployer deployer", "user add root:secret", "user grant-role root root", "auth enable",
        ];
        var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
        foreach (var command in commands)
        {
            await ProgramRun.Expect(
                etcdctl,
                [
                    $"--endpoints=https://{url.Authority}", $"--cacert={authority.AuthorityFile}", "--dial-timeout=20s",
                    "--command-timeout=20s", .. command.Split(' '),
                ],
                TimeSpan.FromMinutes(1), Token);
        }
    }
}
