using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Server;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.Proxy.Tests.Protection.ProtectedSite;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Tests the proxies that do not use the document with the rule.</summary>
public sealed class OtherProxyTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("prxy")]
    [InlineData("")]
    public async Task A_proxy_with_another_document_name_has_no_way_to_the_service_even_without_a_mark(string name)
    {
        await using var site = await CreateAsync(store);
        await site.Publish(Document(Office));

        var proxy = await site.StartProxy(options =>
        {
            options.ConfigurationName = name;
            options.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, 0), "app"));
        });

        Assert.Equal((404, 200), (await proxy.GetStatus("/app"), await proxy.GetStatus("/open")));
        var port = proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint;
        var failure = await Record.ExceptionAsync(() => proxy.Client.GetAsync(new Uri($"http://{port}/app"), Token));
        Assert.True(failure is HttpRequestException or System.Net.Sockets.SocketException, $"{failure}");
        Assert.Empty(await site.Read("services/.protected-prxy"));
    }

    [Fact]
    public async Task A_proxy_that_may_no_longer_read_its_document_closes_the_protected_services_until_it_reads_one()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Local), proxy);

        proxy.Services.GetRequiredService<RegistryView>().DenyDocument();

        await Eventually.Equal(503, () => proxy.GetStatus("/app"));
        Assert.Equal(200, await proxy.GetStatus("/open"));
        Assert.True(StoredState.Of(proxy.Plan.Snapshot).ToSnapshot().IsDocumentDenied);
        await site.Publish(Document(Local), proxy);
        await Eventually.Equal(200, () => proxy.GetStatus("/app"));
    }

    [Fact]
    public async Task Another_document_needs_its_own_rule_for_each_protected_path_until_the_mark_is_reset()
    {
        await using var site = await CreateAsync(store);
        await site.Publish(Document(""" "access": { "forward": { "service": "auth", "headers": "X-User" } } """), "edge");
        var edge = await site.StartProxy(options => options.ConfigurationName = "edge");
        await site.UntilMarked("edge");
        await edge.Stop();
        var proxy = await site.StartProxy();
        Assert.Equal(404, await proxy.GetStatus("/app"));

        await site.Publish(Document(Local), proxy);
        Assert.Equal(200, await proxy.GetStatus("/app"));
        Assert.Equal(["X-User"], RoutePolicy.Of(proxy.Plan.Routes.Single(route => route.ClusterId == "app")).Protection!.IdentityHeaders);

        await site.Delete("services/.protected-edge");
        await proxy.Until(_ => proxy.Plan.Snapshot.Protection.Get("", "edge").KeyRevision == 0);
        await site.Publish(Document(Public, $$"""{ "name": "x", "service": "app", "path": "/x", "strip": false, {{Office}} }"""), proxy);
        Assert.Equal(503, await proxy.GetStatus("/app"));

        await site.Put("services/.protected-edge", """{"paths":[]}""");
        await Eventually.Equal(200, () => proxy.GetStatus("/app"));
    }

    [Theory]
    [InlineData("", """ "path": "/app", "hosts": "preview.test" """)]
    [InlineData("", """ "path": "/app", "methods": "POST" """)]
    [InlineData(""" "port": "web", """, """ "path": "/metrics", "port": "metrics" """)]
    public async Task A_rule_for_another_host_method_or_port_does_not_replace_that_of_another_document(string open, string restricted)
    {
        var backend = await Backend.StartAsync("1");
        await using var site = await CreateAsync(store, backend);
        await site.Put(
            "services/app/1", $$$"""{"address":"127.0.0.1","port":{{{backend.Port}}},"ports":{"web":{{{backend.Port}}},"metrics":1}}""");
        var document = Document(open + Public, $$"""{ "name": "x", "service": "app", "strip": false, {{restricted}}, {{Office}} }""");
        var proxy = await site.StartProxy();
        await site.Publish(document, proxy);
        await site.Publish(Document(Office), "edge");
        await site.StartProxy(options => options.ConfigurationName = "edge");

        await Eventually.Equal(503, () => proxy.GetStatus("/app"));

        // Two documents that agree may both have the public route. Only a route for the same port ends the earlier rule.
        await site.Publish(Document(Public), "edge");
        await Eventually.Holds(() => proxy.Plan.Snapshot.Protection.Get("", "edge").Stored.Paths.Count == 0);
        await site.Publish(document, "edge");
        await Eventually.Equal(200, () => proxy.GetStatus("/app"));
    }

    [Theory]
    [InlineData(""" "path": "/app", "port": "web" """)]
    [InlineData(""" "path": "/app/api" """)]
    public async Task A_deny_list_does_not_replace_the_rule_of_another_document(string route)
    {
        var backend = await Backend.StartAsync("1");
        await using var site = await CreateAsync(store, backend);
        await site.Put("services/app/1", $$$"""{"address":"127.0.0.1","port":{{{backend.Port}}},"ports":{"web":{{{backend.Port}}}}}""");
        await site.Publish(Document(Office));
        await site.Publish(
            $$"""{ "routes": [ { "name": "r", "service": "app", "strip": false, {{route}}, "access": { "deny": "192.0.2.1" } } ] }""",
            "edge");

        var edge = await site.StartProxy(options => options.ConfigurationName = "edge");

        Assert.Equal(503, await edge.GetStatus("/app/api"));
    }

    [Fact]
    public async Task A_version_that_no_proxy_saw_before_a_rejected_one_is_remembered()
    {
        await using var site = await CreateAsync(store);
        await site.Publish(Document(Office));
        await site.Publish("""{ "routes": [""");
        var proxy = await site.StartProxy();
        await site.UntilMarked();

        await site.Publish("{}", proxy);

        Assert.Equal(404, await proxy.GetStatus("/app"));
    }

    [Fact]
    public async Task A_change_that_no_proxy_saw_before_a_rejected_version_binds_all_proxies()
    {
        var denyList = Document(""" "access": { "deny": "192.0.2.1" } """);
        await using var site = await CreateAsync(store);
        await site.Publish(denyList, "edge");
        await site.Publish(denyList);
        var stopped = await site.StartProxy();
        await site.UntilMarked();
        await stopped.Stop();
        await site.Publish(Document(Local));
        await site.Publish(Document(Local)[..^1]);

        var edge = await site.StartProxy(options => options.ConfigurationName = "edge");

        Assert.Equal(503, await edge.GetStatus("/app"));
        Assert.Equal(200, await (await site.StartProxy()).GetStatus("/app"));
    }

    [Fact]
    public async Task A_lost_rule_outlasts_later_marks_until_one_declares_its_service()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        const string Other = """{"service":"open","port":"","path":"","revision":5}""";

        await Mark("""{"revision":9,"paths":[{"service":"app","port":"","path":"","revision":9}]}""");
        await Mark($$"""{"revision":5,"paths":[{{Other}}]}""");
        await Mark($$"""{"revision":12,"paths":[{{Other}}],"declared":["open"]}""");
        Assert.Equal(404, await proxy.GetStatus("/app"));

        await Mark($$"""{"revision":13,"paths":[{{Other}}],"declared":["app","open"]}""");
        Assert.Equal(200, await proxy.GetStatus("/app"));

        async Task Mark(string json)
        {
            var before = proxy.Plan.Snapshot.Protection.Get("", "edge").KeyRevision;
            await site.Put("services/.protected-edge", json);
            await proxy.Until(config => ProxyConfigSource.FindPlan(config)?.Snapshot.Protection.Get("", "edge").KeyRevision > before);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_instances_of_another_registry_need_a_rule_if_that_registry_protects_them(bool isSite)
    {
        await using var west = await CreateAsync(store, await Backend.StartAsync("west"));
        await using var east = await CreateAsync(store, await Backend.StartAsync("east"));
        await west.Publish(Document(Office), "edge");
        await west.StartProxy(options => options.ConfigurationName = "edge");
        await west.UntilMarked("edge");
        await east.Publish("""{ "routes": [ { "name": "far", "service": "app@west", "path": "/far" } ] }""");
        var proxy = await east.StartProxy(
            options => options.Registries.Add(new RegistryOptions { Name = "west", Namespace = west.Namespace, IsSite = isSite }));
        await proxy.UntilDestinations("open@west", 1);
        Assert.Equal(("east /x", 503), (await proxy.Get("/app/x"), await proxy.GetStatus("/far/app")));

        await east.Delete("services/");
        await proxy.UntilDestinations("app", 0);
        await east.Publish("{}", proxy);
        Assert.Equal((503, "west /x"), (await proxy.GetStatus("/app/x"), await proxy.Get("/open/x")));

        await east.Publish(Document(Local).Replace("\"app\"", isSite ? "\"app\"" : "\"app@west\"", StringComparison.Ordinal), proxy);
        Assert.Equal("west /app/x", await proxy.Get("/app/x"));
    }

    [Fact]
    public async Task A_rule_for_the_instances_of_a_site_is_not_bypassed_by_a_failover()
    {
        await using var west = await CreateAsync(store, await Backend.StartAsync("west"));
        await using var east = await CreateAsync(store);
        await east.Delete("services/");
        await east.Publish($$"""{ "routes": [ { "name": "far", "service": "app@west", "path": "/far", {{Office}} } ] }""");

        var proxy = await east.StartProxy(
            options => options.Registries.Add(new RegistryOptions { Name = "west", Namespace = west.Namespace, IsSite = true }));

        await Eventually.Equal(200, () => proxy.GetStatus("/open/x"));
        Assert.Equal((403, 404), (await proxy.GetStatus("/far/x"), await proxy.GetStatus("/app/x")));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_proxy_that_may_only_read_the_registry_closes_the_service_and_a_missing_permission_is_reported()
    {
        await using var node = await CoordinatorNode.StartEmbeddedAsync(options => options with { PasswordHashCost = 4 }, null, Token);
        await using var backend = await Backend.StartAsync("1");
        await Run(
            $$"""put services/app/1 {"address":"127.0.0.1","port":{{backend.Port}}}""", "role add reader", "role add proxy",
            "role grant-permission reader read --prefix=true services/", "role grant-permission proxy read config/proxy/ services0",
            "user add reader:secret", "user add proxy:secret", "user add root:secret", "user grant-role reader reader",
            "user grant-role proxy proxy", "user grant-role root root", "auth enable");
        await using var root = new CoordinationClient(
            new CoordinationClientOptions { Endpoints = { node.ClientUrl }, UserName = "root", Password = "secret" });
        await using var owner = await Start("proxy");
        await using var reader = await Start("reader");
        await Eventually.Equal(200, () => reader.GetStatus("/app"));

        var document = new ConfigurationDocument(root.Root, "config/proxy");
        await document.PublishAsync(Document(Local), Token);
        await owner.Until(_ => owner.Plan.Refusals.Any(one => one.Reason.Contains("services/.protected-proxy", StringComparison.Ordinal)));
        await Eventually.Equal(200, () => owner.GetStatus("/app"));

        await Run("--user=root:secret role grant-permission proxy readwrite services/.protected-proxy");
        await document.PublishAsync(Document(Office), Token);
        await reader.Until(config => config.Routes.Count == 0);
        await owner.Until(_ => owner.Plan.Refusals.Count == 0);

        Task<TestProxy> Start(string user) => TestProxy.StartAsync(node.ClientUrl, settings =>
            (settings.Proxy.UserName, settings.Proxy.Password, settings.Proxy.StartupWait) = (user, "secret", TimeSpan.FromSeconds(0.1)));

        async Task Run(params string[] commands)
        {
            var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
            string[] flags = [$"--endpoints={node.ClientUrl.Authority}", "--dial-timeout=20s", "--command-timeout=20s"];
            foreach (var command in commands)
            {
                await ProgramRun.Expect(etcdctl, [.. flags, .. command.Split(' ')], TimeSpan.FromMinutes(1), Token);
            }
        }
    }
}
