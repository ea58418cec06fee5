using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>A registry with the services <c>app</c> and <c>open</c>, in its own namespace of a shared store.</summary>
internal sealed class ProtectedSite(TestStore store, Backend backend) : IAsyncDisposable
{
    /// <summary>A rule that refuses the test's requests.</summary>
    public const string Office = """ "access": { "networks": "10.0.0.0/8" } """;

    /// <summary>A rule that admits them.</summary>
    public const string Local = """ "access": { "networks": "127.0.0.1" } """;

    public const string Public = """ "access": { "public": true } """;

    private readonly List<TestProxy> _proxies = [];

    public string Namespace { get; } = $"{Guid.NewGuid():N}/";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<ProtectedSite> CreateAsync(TestStore store, Backend? backend = null)
    {
        backend ??= await Backend.StartAsync("1");
        var site = new ProtectedSite(store, backend);
        await site.Put("services/app/1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await site.Put("services/open/1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        return site;
    }

    /// <summary>Returns the version of a document with one route, as a proxy reads it at a revision.</summary>
    public static Publication At(long revision, long last, long created, string access) => Publication.Of(
        new NamedVersion("config/proxy", new ConfigurationVersion(last, Document(access)))
        {
            Revision = revision,
            Last = last,
            CreateRevision = created,
        });

    /// <summary>Returns a document with one route for <c>/app</c>, and optionally more.</summary>
    public static string Document(string fields, string more = "") =>
        $$"""{ "routes": [ { "name": "main", "service": "app", "path": "/app", "strip": false, {{fields}} }, {{more}} ] }""";

    public Task Put(string key, Value value) => store.Client.KeyValues.PutAsync(Namespace + key, value, cancellationToken: Token);

    public Task Delete(string prefix) =>
        store.Client.KeyValues.DeleteRangeAsync(KeyRange.Prefix(Namespace + prefix), cancellationToken: Token);

    public async Task<string> Read(string key) =>
        (await store.Client.KeyValues.GetAsync(Namespace + key, cancellationToken: Token)).KeyValue?.Value.ToString() ?? string.Empty;

    public Task UntilMarked(string name = "proxy") => Eventually.Holds(async () => (await Read($"services/.protected-{name}")).Length > 0);

    public Task<long> Publish(string text, string name = "proxy") =>
        new ConfigurationDocument(store.Client.Root, $"{Namespace}config/{name}").PublishAsync(text, Token);

    /// <summary>Publishes a version, and waits until a proxy has applied or rejected it.</summary>
    public async Task Publish(string text, TestProxy proxy)
    {
        var version = await Publish(text);
        await proxy.Until(config => ProxyConfigSource.FindPlan(config) is { } plan
            && (plan.Snapshot.UnreadableDocument?.Version ?? plan.DocumentVersion) == version);
    }

    public async Task<TestProxy> StartProxy(Action<CoordinationProxyOptions>? configure = null)
    {
        _proxies.Add(await TestProxy.StartAsync(store.Url, settings =>
        {
            settings.Proxy.Namespace = Namespace;
            configure?.Invoke(settings.Proxy);
        }));
        return _proxies[^1];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }

        await backend.DisposeAsync();
    }
}
