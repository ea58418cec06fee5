using Coordination.Processes;

namespace Coordination.Integrations.Tests;

/// <summary>An empty coordinator with a client. It is a process of its own, so that the tests also run on older frameworks.</summary>
public sealed class Store : IAsyncLifetime
{
    private readonly ServerCluster _server;

    public Store()
        : this([])
    {
    }

    private Store(string[] flags)
    {
        _server = new(new ServerCommand(CoordinatorExecutable.Find()), size: 1) { FlagsOf = _ => ["--unsafe-no-fsync", .. flags] };
        Client = new CoordinationClient(Endpoint);
    }

    public Uri Url => _server.Ports[0].ClientUrl;

    public string Endpoint => Url.ToString();

    public CoordinationClient Client { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts a store for one test.</summary>
    public static async Task<Store> Start(params string[] flags)
    {
        var store = new Store(flags);
        await store.InitializeAsync();
        return store;
    }

    public Task Stop() => _server.Stop(0, Token);

    /// <summary>Starts the server again, with its address and its data.</summary>
    public Task Restart() => _server.StartAll(Token);

    public async ValueTask InitializeAsync() => await _server.StartAll(Token);

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _server.DisposeAsync();
    }
}
