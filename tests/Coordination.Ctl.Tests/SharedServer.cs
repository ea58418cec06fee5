namespace Coordination.Ctl.Tests;

/// <summary>A server that the tests of a class share. Each of them uses its own names.</summary>
public sealed class SharedServer : IAsyncLifetime
{
    private readonly ServerCluster _server = new(ServerCommand.Coordinator, size: 1);

    public string Url => _server.Urls[0];

    public async ValueTask InitializeAsync()
    {
        _server.Start(0);
        await _server.Serves(0, TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
