using System.Diagnostics;
using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy;
using static Coordination.Proxy.Tests.Protection.ProtectedSite;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Tests that no version of the document with an error opens a protected service.</summary>
[Trait("Tier", "System")]
public sealed class RejectedVersionTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly string[] Mistakes =
    [
        $$""" "servce": "app", {{Office}} """, $$""" "service": "app", {{Office}}, {{Public}} """, """ "service": "app", "access": null """,
        $$""" "service": "app", {{Office}}, "ACCESS": null """, $$""" "service": "app", "service": "none", {{Office}} """,
        """ "service": "app", "access": { "deny": "10.0.0.1", "jwt": null } """, """ "service": "app", "acess": { "deny": "127.0.0.1" } """,
        $$""" "service": "app", "rate": { "limit": "often" }, {{Office}} """, $$""" "service": "app" {{Office}} """,
    ];

    [Fact]
    public async Task A_version_with_an_error_does_not_apply_and_closes_only_what_has_no_rule_yet()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        foreach (var mistake in Mistakes)
        {
            await site.Publish(With(mistake), proxy);
            Assert.Equal((mistake, 404, 200), (mistake, await proxy.GetStatus("/app/admin"), await proxy.GetStatus("/open")));
            await site.Publish("{}", proxy);
            Assert.Equal(200, await proxy.GetStatus("/app/admin"));
        }

        await site.Publish(With($$""" "service": "app", {{Office}} """, "/open"), proxy);
        await site.UntilMarked();
        foreach (var mistake in Mistakes)
        {
            await site.Publish(With(mistake), proxy);
            Assert.Equal((mistake, (200, 403, 404)), (mistake, await Probe(proxy)));
        }

        Assert.Equal((200, 403, 404), await Probe(await site.StartProxy()));

        static string With(string fields, string path = "/new") => Document(Public, $$"""
            { "name": "r", "path": "/app/admin", "strip": false, {{fields}} }, { "name": "s", "service": "open", "path": "{{path}}" }
            """);

        static async Task<(int, int, int)> Probe(TestProxy proxy) =>
            (await proxy.GetStatus("/app"), await proxy.GetStatus("/app/admin"), await proxy.GetStatus("/new"));
    }

    [Theory]
    [InlineData(""" "name": "main", "path": "/app", "access": { "networks": "10.0.0.1/8" } """, "]}")]
    [InlineData(""" "name": "new", "path": "/app", "hosts": "x.test", "access": { "networks": "10.0.0.0/8" } """, "], \"x\": 1 }")]
    [InlineData(""" "name": "new", "path": "/app/billing", "access": { "networks": "10.0.0.0/8" } """, "]")]
    [InlineData(""" "name": "new", "path": "/app/billing", "port": "wbe", "access": { "networks": "10.0.0.0/8" } """, "]")]
    [InlineData(""" "name": "staff", "path": "/app/billing", "access": { "networks": "10.0.0.0/8" } """, "]}")]
    [InlineData(""" "name": "new", "path": "/app/billing", "access" { "networks": "10.0.0.0/8" } """, "]}")]
    [InlineData(""" "name": "new", "path": "/app/billing", "access": { /* office */ "networks": "10.0.0.0/8" } """, "]")]
    public async Task A_rejected_rule_for_an_open_path_closes_a_service_that_has_other_rules(string fields, string end)
    {
        const string Staff = $$"""{ "name": "staff", "service": "app", "path": "/app", "strip": false, "hosts": "s.test", {{Office}} }""";
        const string Open = """{ "name": "other", "service": "open", "path": "/open" }""";
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public, $"{Staff}, {Open}"), proxy);
        Assert.Equal(200, await proxy.GetStatus("/app/billing"));

        await site.Publish(
            $$"""{ "routes": [ {{Staff}}, {{Open}}, // a comment{{'\n'}}{ "service": "app", "strip": false, {{fields}} } {{end}}""", proxy);

        Assert.Equal((503, 200), (await proxy.GetStatus("/app/billing"), await proxy.GetStatus("/open")));
    }

    [Theory]
    [InlineData("{'routes':[{'name':'r','service':'app','path':'admin/*','strip':false,RULE}]}", "app/admin")]
    [InlineData("{'routes':[{'name':'r','service':['app'],RULE}]}", "app")]
    [InlineData("{'routes':[{'name':'r','service' 'app',RULE}]}", "app")]
    [InlineData("{'routes':[{'name':'r','service':“app”,RULE}]}", "app")]
    [InlineData("{'routes':[{'name':'s','service':'open', {'name':'r','service':'app',RULE}]}", "app")]
    [InlineData("{'routes':[{'name':'s','service':'open'}],'services':{'networks':{'retries':1}}", "")]
    [InlineData("{'routes':[{'name':'s','service':'open','forward':'/new'}]}", "")]
    [InlineData("{'routes':[{'service':'app','path':'/a','strip':false,RULE}],'services':{'app':{'health':{'path':'/h'}}}", "app/a")]
    [InlineData("{'routes':[{'name':'r','service':'app','grpc':['a.B','a.C'],RULE}]", "app/a.B app/a.C")]
    [InlineData("{'routes':[{'name':'r','service':'app','grpc':['a.B'],'bodyMx':1,RULE}]}", "app/a.B")]
    [InlineData("{'routes':[{'name':'s','service':'open', // RULE\n}]", "")]
    [InlineData("{'accessRules':{'all':{'public':true}},'routes':[{'name':'r','service':'app','access':{'rule':'all'}}]", "")]
    [InlineData("{'accessRules':{'all':{'public':true}},'routes':[{'name':'r','service':'app','access':{'rule':'staff'}}]", "app")]
    [InlineData("{'routes':[{'name':'r','service':'app','mirror':{'service':'next'},RULE}]", "app")]
    [InlineData("{'routes':[{'name':'r','service':'app','requestHeaders':{'set':{'jwt':'x'}}}]", "")]
    [InlineData("{'routes':[{'name':'r','service':'app','access':{'jwt':{'claims':{'service':'other'}}}}]", "app")]
    [InlineData("{'routes':[{'service':'app','path':'/a','strip':false,RULE, {'service':'app','hosts':'x.test',RULE}]}", "app/a app")]
    [InlineData(@"'{\'routes\':[{\'service\':\'app\',\'access\':{\'networks\':\'::1\'}}]}'", "app")]
    public void A_broken_version_protects_what_it_was_meant_to(string text, string expected)
    {
        var version = new ConfigurationVersion(1, text.Replace('\'', '"').Replace("RULE", Office, StringComparison.Ordinal));

        var paths = Publication.Of(new NamedVersion("config/proxy", version)).Apply([]);

        Assert.Equal(expected, string.Join(' ', paths.Select(static path => path.Service + path.Path)));
    }

    [Fact]
    public void A_second_rejected_version_does_not_open_what_the_first_one_protects()
    {
        var known = Broken(2, "/billing").Apply(At(1, 1, 1, Public).Apply([]));

        known = Broken(3, "/admin").Apply(known);

        Assert.Equal(["/billing", "/admin"], known.Select(static path => path.Path));
        Assert.Equal(2, Broken(4, "/admin").Apply(known).Count);
        Assert.Empty(At(5, 5, 1, Public).Apply(known));

        static Publication Broken(long number, string path) => Publication.Of(At(number, number, 1, Public).Found with
        {
            Version = new ConfigurationVersion(number, $$"""{"routes":[{"service":"app","path":"{{path}}","strip":false,{{Office}}}]"""),
        });
    }

    [Theory]
    [InlineData(""" "access": { "deny": ["192.0.2.1"] } """, "")]
    [InlineData(Public, $$"""{ "name": "rpc", "service": "app", "grpc": "a.B", "grpcPort": "rpc", {{Office}} }""")]
    public async Task A_syntax_error_without_new_rules_closes_nothing(string fields, string more)
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(fields, more), proxy);

        await site.Publish(Document(fields, more)[..^1], proxy);

        Assert.Equal(200, await proxy.GetStatus("/app"));
    }

    [Theory]
    [InlineData("config/proxy")]
    [InlineData("proxy")]
    public async Task A_typo_under_the_same_number_or_in_the_other_place_keeps_the_last_accepted_version(string place)
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await Write("config/proxy", 1, Document(Local));
        await Write(place, 2, Document(Office));
        await Eventually.Equal(403, () => proxy.GetStatus("/app"));

        await Write("config/proxy", 2, "{");

        await proxy.Until(static config => ProxyConfigSource.FindPlan(config)?.Snapshot.UnreadableDocument is not null);
        Assert.Equal((403, 403), (await proxy.GetStatus("/app"), await (await site.StartProxy()).GetStatus("/app")));

        async Task Write(string document, int number, string text)
        {
            await site.Put($"{document}/versions/{number:d20}", text);
            await site.Put($"{document}/state", $$"""{"last":{{number}},"current":{{number}}}""");
        }
    }

    [Theory]
    [InlineData(""" "open": { "expose": false, "timout": "1s" } """)]
    [InlineData(""" "open": { "expose": false }, "open": { "retries": 1 } """)]
    [InlineData(""" "open": { "expose": false }, "OPEN ": { "expose": true } """)]
    [InlineData(""" "open": { "expose": false, "expose": true } """)]
    public void A_mistake_in_the_settings_of_a_hidden_service_does_not_expose_it(string services)
    {
        string[] texts = [$$"""{{Document(Office)[..^1]}}, "services": { {{services}} } }""", $$"""{ "services": { {{services}} } }"""];

        Assert.All(texts, static text => Assert.False(ProxyDocument.Read(new StoredDocument(1, text)).Services["open"].Expose));
    }

    [Fact]
    public async Task An_upgrade_does_not_return_to_the_weaker_rule_before_a_version_with_an_error()
    {
        await using var site = await CreateAsync(store);
        await site.Publish(Document(Local));
        await site.Publish(Document(Office, "7")[..^1] + """, "services": { "open": { "expose": false } } }""");

        var proxy = await site.StartProxy();

        Assert.Equal((503, 404), (await proxy.GetStatus("/app"), await proxy.GetStatus("/open")));
    }
}
