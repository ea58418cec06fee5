using System.Diagnostics;
using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy;
using static Coordination.Proxy.Tests.Protection.ProtectedSite;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Tests that no change, deletion or data loss opens a protected service.</summary>
[Trait("Tier", "System")]
public sealed class DocumentChangeTests(TestStore store) : IClassFixture<TestStore>
{
    [Fact]
    public async Task A_public_route_does_not_hide_a_rule_by_its_order()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();

        await site.Publish(
            Document(Office, $$"""{ "name": "old", "service": "app", "path": "/app", "strip": false, "order": -1, {{Public}} }"""), proxy);

        Assert.Equal(503, await proxy.GetStatus("/app"));
    }

    [Theory]
    [InlineData("'hosts': '*.a.test'", "'hosts': 'admin.a.test'", true)]
    [InlineData("", "'hosts': 'admin.a.test'", true)]
    [InlineData("", "'methods': 'POST'", true)]
    [InlineData("", "'headers': { 'x-admin': '1' }", true)]
    [InlineData("'hosts': 'a.test'", "'hosts': 'a.test:8443'", true)]
    [InlineData("'hosts': 'a.test:8080'", "'hosts': 'a.test:8443'", false)]
    [InlineData("'hosts': 'www.a.test'", "'hosts': '*.a.test'", false)]
    [InlineData("'methods': 'GET'", "", false)]
    public void Only_a_narrower_public_route_may_have_a_lower_order(string open, string restricted, bool isClosed)
    {
        var text = Document(
            $"{Public}, 'order': -1, {open}",
            $"{{ 'name': 'r', 'service': 'app', 'path': '/app', 'strip': false, {Office}, {restricted} }}");

        var document = ProxyDocument.Read(new StoredDocument(1, text.Replace('\'', '"')));

        Assert.Equal([isClosed, false], document.Routes.Select(static route => route.Rules.Protection!.IsClosed));
    }

    [Theory]
    [InlineData(Public, false)]
    [InlineData(Local, false)]
    [InlineData(Public, true)]
    public async Task A_state_file_does_not_hide_a_later_restriction_when_the_history_is_too_long(string earlier, bool isHidden)
    {
        await using var site = await CreateAsync(store);
        var file = Path.GetTempFileName();
        var stopped = await site.StartProxy();
        await site.Publish(Document(earlier), stopped);
        new StateFile(file).Write(stopped.Plan.Snapshot);
        await stopped.Stop();
        await site.Publish(isHidden ? """{ "services": { "app": { "expose": false } } }""" : Document(Office));
        for (var i = 0; i < 20; i++)
        {
            await site.Publish("""{ "routes": [""");
        }

        var restarted = await site.StartProxy(options => options.StateFile = file);

        await Eventually.Equal(503, () => restarted.GetStatus("/app"));
        await site.Publish("{", restarted);
        Assert.Equal(503, await restarted.GetStatus("/app"));
        var reset = await store.Client.KeyValues.PutAsync(
            $"{site.Namespace}services/.protected-proxy", """{"paths":[]}""", cancellationToken: TestContext.Current.CancellationToken);
        await Eventually.Holds(() => restarted.Plan.Snapshot.Protection.Get(string.Empty, "proxy").KeyRevision >= reset.Revision);
        Assert.Equal(503, await restarted.GetStatus("/app"));
        await restarted.Stop();
        File.Delete(file);
    }

    [Fact]
    public async Task A_proxy_without_a_document_ignores_the_one_in_its_state_file()
    {
        await using var site = await CreateAsync(store);
        var file = Path.GetTempFileName();
        var stopped = await site.StartProxy();
        await site.Publish(Document(Local), stopped);
        new StateFile(file).Write(stopped.Plan.Snapshot);

        var restarted = await site.StartProxy(options => (options.StateFile, options.ConfigurationName) = (file, string.Empty));

        Assert.Equal(404, await restarted.GetStatus("/app"));
        await restarted.Stop();
        File.Delete(file);
    }

    /// <summary>If the first request created the endpoints, a concurrent change of a rule could be lost.</summary>
    [Fact]
    public async Task The_endpoints_follow_the_document_before_the_first_request()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        var endpoints = ((EndpointDataSource)proxy.Services.GetRequiredService<IProxyStateLookup>()).GetChangeToken();

        await site.Publish(Document(Office), proxy);

        Assert.True(endpoints.HasChanged);
    }

    [Fact]
    public void A_return_to_the_old_place_changes_a_rule_only_with_its_next_version()
    {
        var newer = At(10, 2, 9, Office);
        var known = KnownProtection.None.With(string.Empty, "proxy", newer with { Found = newer.Found with { OldPlaceRevision = 40 } });

        Assert.True(IsClosedAfter(At(40, 1, 40, Local)));
        Assert.False(IsClosedAfter(At(41, 2, 40, Local)));

        bool IsClosedAfter(Publication old)
        {
            var found = old.Found with { IsAtOldPlace = true, OldPlaceRevision = old.Found.Revision };
            known = known.With(string.Empty, "proxy", old with { Found = found });
            return new ProtectionPlanner(old.Document, "proxy", known, []).Document.Routes.Single().Rules.Protection!.IsClosed;
        }
    }

    [Fact]
    public void A_dropped_identity_header_is_removed_until_the_mark_is_reset()
    {
        var first = At(1, 1, 1, """ "access": { "forward": { "service": "auth", "headers": ["X-User"] } } """);
        var typo = At(2, 2, 1, """ "access": { "forward": { "service": "auth", "headers": ["X-Usr"] } } """);
        var known = KnownProtection.None.With(string.Empty, "proxy", first).With(string.Empty, "proxy", typo);
        var mark = known.Get(string.Empty, "proxy");
        var reset = mark.With(new KeyValue("services/.protected-proxy", """{"paths":[]}""", 3, 3, 1, default));

        Assert.Equal(("X-Usr X-User", false), Plan(mark));
        Assert.Equal(("X-Usr", true), Plan(reset));

        (string Removed, bool IsMirrored) Plan(KnownMark one)
        {
            var document = new ProtectionPlanner(typo.Document, "proxy", new([one]), []).Document;
            var removed = string.Join(' ', document.Routes.Single().Rules.Protection!.IdentityHeaders);
            return (removed, document.Services["app"].MirrorAccess is not null);
        }
    }

    [Fact]
    public void A_list_of_paths_in_a_restricted_route_is_an_error()
    {
        var text = Document(Public, $$"""{ "name": "r", "service": "app", "path": "/app/a,/app/b", "strip": false, {{Office}} }""");

        Assert.Contains("looks like a list", ProxyDocument.Read(new StoredDocument(1, text)).Rejection, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("path")]
    [InlineData("port")]
    [InlineData("grpc")]
    public void Null_outside_a_rule_is_accepted_as_in_earlier_releases(string field)
    {
        var text = Document(Office, $$"""{ "name": "r", "service": "open", "headers": { "a": "b" }, "{{field}}": null, {{Public}} }""");

        Assert.Null(ProxyDocument.Read(new StoredDocument(1, text)).Rejection);
    }

    [Fact]
    public async Task A_starting_proxy_waits_for_the_store_before_it_uses_the_rules_of_its_state_file()
    {
        await using var site = await CreateAsync(store);
        var file = Path.GetTempFileName();
        var stopped = await site.StartProxy();
        await site.Publish(Document(Public), stopped);
        new StateFile(file).Write(stopped.Plan.Snapshot);
        var version = await site.Publish(Document(Office));
        var start = Stopwatch.StartNew();

        var restarted = await site.StartProxy(options => options.StateFile = file);

        // An overloaded store can miss the limit.
        Assert.True(restarted.Plan.DocumentVersion == version || start.Elapsed >= TimeSpan.FromSeconds(5));
        await restarted.Stop();
        File.Delete(file);
    }

    [Fact]
    public void A_deny_list_is_no_alternative_to_a_rule()
    {
        const string Text = $$"""
            { "routes": [ { "name": "a", "service": "app", "hosts": "a.test", {{Office}} },
                          { "name": "b", "service": "app", "hosts": "b.test", "path": "/hook", "access": { "deny": "192.0.2.1" } } ] }
            """;

        Assert.Equal("route b", Assert.Single(ProxyDocument.Read(new StoredDocument(1, Text)).Refusals).Subject);
    }

    [Fact]
    public async Task A_new_rule_resets_the_TCP_connections_to_its_port()
    {
        var token = TestContext.Current.CancellationToken;
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy(static options => options.TcpRoutes.Add(new TcpRoute(new(IPAddress.Loopback, 0), "app")));
        var url = new Uri($"http://{proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint}/app");
        using var keptAlive = new HttpClient();
        await keptAlive.GetStringAsync(url, token);

        await site.Publish(Document(Office), proxy);

        await Eventually.Holds(async () => await Record.ExceptionAsync(() => keptAlive.GetStringAsync(url, token)) is HttpRequestException);
    }

    [Fact]
    public void A_gray_release_after_a_restore_does_not_replace_the_lost_rule()
    {
        var restored = At(10, 1, 10, Public);
        var known = restored.Apply(At(50, 2, 10, Office).Apply([]));

        known = Publication.Of(restored.Found with { Revision = 60, Last = 2 }).Apply(known);

        Assert.Single(known);
        Assert.Empty(At(61, 3, 10, Public).Apply(known));
    }

    [Fact]
    public async Task Only_an_explicit_declaration_ends_the_protection()
    {
        await using var site = await CreateAsync(store);
        await site.Publish(Document(Office));
        var proxy = await site.StartProxy();
        await site.UntilMarked();

        await site.Delete("config/");
        await Eventually.Equal(404, () => proxy.GetStatus("/app"));
        Assert.Equal(404, await (await site.StartProxy()).GetStatus("/app"));
        await site.Publish(Document(""), proxy);
        Assert.Equal(503, await proxy.GetStatus("/app"));
        await site.Publish("""{ "services": { "app": { "expose": true } } }""", proxy);
        Assert.Equal(200, await proxy.GetStatus("/app"));
    }

    [Fact]
    public async Task A_rule_that_a_restore_has_lost_closes_the_service_on_restarted_and_new_proxies()
    {
        await using var site = await CreateAsync(store);
        var file = Path.GetTempFileName();
        await site.Publish(Document(Local));
        var backup = await site.Read("config/proxy/state");
        await site.Publish(Document(Office));
        var before = await site.StartProxy();
        await site.UntilMarked();
        new StateFile(file).Write(before.Plan.Snapshot);
        await before.Stop();

        await site.Put("config/proxy/state", backup);
        await site.Delete("services/.protected-");
        var restarted = await site.StartProxy(options => options.StateFile = file);
        await site.UntilMarked();
        var started = await site.StartProxy();

        Assert.Equal(503, await started.GetStatus("/app"));
        await Eventually.Equal(503, () => restarted.GetStatus("/app"));
        Assert.Contains("lost in a restore", Assert.Single(restarted.Plan.Refusals).Reason, StringComparison.Ordinal);
        await site.Publish(Document(Local), restarted);
        Assert.Equal(200, await restarted.GetStatus("/app"));
        await restarted.Stop();
        File.Delete(file);
    }

    [Theory]
    [InlineData(10, 1, 10, true)] // A restore that keeps the revisions.
    [InlineData(900, 1, 10, true)] // A restore that raises them.
    [InlineData(2, 1, 2, true)] // An empty store.
    [InlineData(60, 5, 10, false)] // A rollback.
    [InlineData(60, 1, 60, false)] // A document that was deleted and published again.
    public void Only_a_later_change_of_the_document_replaces_a_rule(long revision, long last, long created, bool isKept)
    {
        var known = At(50, 5, 10, Office).Apply([]);

        known = At(revision, last, created, Public).Apply(known);

        Assert.Equal(isKept ? 1 : 0, known.Count);
        Assert.Equal(known, At(revision, last, created, Public).Apply(known));
        Assert.Equal(known.Count, At(revision + 1_000, last, created, Public).Apply(known).Count);
        Assert.Empty(At(revision + 1, last + 1, created, Public).Apply(known));
    }

    [Fact]
    public void The_stored_hash_of_a_rule_is_the_same_in_every_release() =>
        Assert.Equal("6834631b6f9fe210c7fcb4eb", Assert.Single(At(1, 1, 1, Office).Apply([])).Hash);
}
