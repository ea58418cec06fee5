using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Server;

namespace Coordination.Api.Tests.Json;

/// <summary>A node, asked by plain HTTP; and by the library, to see the same from the other side.</summary>
internal sealed class HttpApi : HttpCalls, IAsyncDisposable
{
    private readonly SingleNode _node;

    private HttpApi(SingleNode node)
    {
        _node = node;
        Client = new CoordinationClient(Url.ToString());
    }

    public override Uri Url => _node.Node.ClientUrl;

    public CoordinationClient Client { get; private set; }

    public CoordinatorNode Node => _node.Node;

    public static async Task<HttpApi> StartAsync(Func<NodeOptions, NodeOptions>? configure = null) =>
        new(await SingleNode.StartAsync(configure));

    public async Task RestartAsync()
    {
        await Client.DisposeAsync();
        await _node.RestartAsync();
        Client = new CoordinationClient(Url.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _node.DisposeAsync();
    }
}
