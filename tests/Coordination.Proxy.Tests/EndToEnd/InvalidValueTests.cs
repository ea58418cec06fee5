namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Tests that invalid values in a registry do not affect valid ones.</summary>
[Trait("Tier", "System")]
public sealed class InvalidValueTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    private static readonly string Huge = new('x', 300_000);
    private static readonly byte[] NoUnicode = [(byte)'"', 0xC3, 0x28, (byte)'"'];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TestStore Store => shared.Store;

    private TestProxy Proxy => shared.Proxy;

    public static TheoryData<string> Instances =>
    [
        "", "null", "[]", "7", "{", "{}", "{}{}", new string('[', 5_000),
        """{"address":null}""",
        """{"address":["127.0.0.1"]}""",
        """{"address":"\ud800"}""",
        """{"address":"127.0.0.1","port":1e99}""",
        """{"address":"127.0.0.1","port":-1,"weight":-7}""",
        """{"address":"127.0.0.1","port":70000}""",
        """{"address":"127.0.0.1","port":1,"address":"there","port":2}""",
        """{"address":"127.0.0.1","port":1,"tags":[null],"zone":"\u0000","version":""}""",
        """{"address":"127.0.0.1","port":1,"metadata":{"proxy.path":null,"proxy.host":null}}""",
        """{"address":"127.0.0.1","port":1,"metadata":{"\ud800":"\udfff"}}""",
        """{"address":"127.0.0.1","port":1,"metadata":null,"status":7}""",
        """{"address":"127.0.0.1","port":1,"metadata":{"proxy.path":"/~(a|b)/:x/[controller]","proxy.host":"a.b:99999"}}""",
        """{"address":"a b/c","port":1}""",
        """{"address":"http://127.0.0.1","port":1}""",
        """{"address":"fe80::1%eth0","port":1}""",
        $$"""{"address":"{{Huge}}","port":1}""",
        $$$"""{"address":"127.0.0.1","port":1,"metadata":{"proxy.host":"{{{Huge}}}","proxy.order":"{{{Huge}}}"}}""",
    ];

    public static TheoryData<string> Documents =>
    [
        "", "null", "[]", "{", new string('[', 5_000),
        """{"\ud800":1}""",
        """{"services":{"\ud800":{}}}""",
        """{"services":{"good":null,"x":{"split":[null]},"y":{"concurrency":null,"health":null}}}""",
        """{"routes":[null,7,{}]}""",
        """{"routes":[{"name":"n","service":"good","hosts":[null]}]}""",
        """{"routes":[{"name":"n","service":"good","path":"/x","methods":[null],"grpc":[null]}]}""",
        """{"routes":[{"name":"n","service":"good","headers":{"a":null}}]}""",
        """{"routes":[{"name":"n","service":"good","path":"/x","requestHeaders":{"set":{"a":null},"remove":[null]}}]}""",
        """{"routes":[{"name":"n","service":"good","path":"/x"}],"routes":[{"name":"n","service":"good","path":"/y"}]}""",
    ];

    [Theory]
    [MemberData(nameof(Instances))]
    public async Task Invalid_registrations_do_not_affect_other_services(string invalid)
    {
        await Store.Put("invalid", "1", invalid);
        await Store.Client.KeyValues.PutAsync("services/invalid/2", NoUnicode, cancellationToken: Token);
        var later = $"later-{Guid.NewGuid():N}";
        await Store.Put(later, "1", shared.Registration);
        await Proxy.UntilDestinations(later, 1);

        Assert.Equal("shared-1 /", await Proxy.Get($"/{later}/"));
    }

    [Fact]
    public async Task Unusual_service_names_do_not_affect_other_services()
    {
        string[] names =
        [
            " ", "..", "{x}", "%2f", "a\nb", "\0", "ünï", "日本", "\u202e", "*", "a|b", "~", "[area]", "\ud800",
            new string('n', 10_000),
        ];
        foreach (var name in names)
        {
            await Store.Put(name, name, shared.Registration);
        }

        await Store.Put("plain", "1", shared.Registration);
        await Proxy.UntilDestinations("plain", 1);

        Assert.Equal("shared-1 /", await Proxy.Get("/plain/"));
        Assert.Equal("shared-1 /", await Proxy.Get("/ünï/"));
    }

    [Theory]
    [MemberData(nameof(Documents))]
    public async Task An_invalid_document_does_not_prevent_the_next_one(string invalid)
    {
        await Store.Put("good", "1", shared.Registration);
        await Store.Put("other", "1", shared.Registration);
        await Proxy.UntilDestinations("other", 1);
        var document = new ConfigurationDocument(Store.Client.Root, SharedProxy.DocumentName);

        var number = await document.PublishAsync(invalid, Token);
        await Eventually.Holds(
            () => (Proxy.Plan.Snapshot.UnreadableDocument?.Version ?? Proxy.Plan.Snapshot.Document?.Version) == number);
        Assert.Equal("shared-1 /", await Proxy.Get("/other/"));

        var next = $"next-{number}";
        await document.PublishAsync($$"""{"routes":[{"name":"{{next}}","service":"good","path":"/{{next}}"}]}""", Token);
        await Proxy.Until(config => config.Routes.Any(route => route.RouteId == $"document/{next}"));
        Assert.Equal("shared-1 /", await Proxy.Get($"/{next}/"));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("7")]
    [InlineData("""{"last":1,"current":1,"gray":{"version":1}}""")]
    public async Task An_invalid_document_state_does_not_prevent_the_next_one(string invalid)
    {
        await Store.Put("good", "1", shared.Registration);
        var name = $"document-{Guid.NewGuid():N}";
        await Store.Client.KeyValues.PutAsync($"{name}/state", invalid, cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(Store.Url, settings => settings.Proxy.ConfigurationName = name);

        await Store.Client.KeyValues.PutAsync(
            $"{name}/versions/00000000000000000001", """{"routes":[{"name":"next","service":"good","path":"/next"}]}""",
            cancellationToken: Token);
        await Store.Client.KeyValues.PutAsync($"{name}/state", """{"last":1,"current":1}""", cancellationToken: Token);
        await proxy.Until(config => config.Routes.Any(route => route.RouteId == "document/next"));

        Assert.Equal("shared-1 /", await proxy.Get("/next/"));
    }
}
