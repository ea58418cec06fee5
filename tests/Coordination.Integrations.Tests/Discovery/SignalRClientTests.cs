using System.Net.WebSockets;
using System.Text.Json.Serialization.Metadata;
using Coordination.Integrations.Tests.Web;
using Coordination.ServiceDiscovery;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Integrations.Tests.Discovery;

/// <summary>SignalR negotiates in one request and connects in another, and both must reach the same instance.</summary>
[Trait("Tier", "System")]
public sealed class SignalRClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.ServerSentEvents)]
    public async Task A_client_with_a_key_connects_by_the_name_of_the_service(HttpTransportType transport)
    {
        await using var store = await Store.Start();
        await using var first = await StartHub(store);
        await using var second = await StartHub(store);
        await using var application = new Application(store.Client);
        var handlers = application.Handlers;

        for (var client = 0; client < 6; client++)
        {
            var key = Guid.NewGuid().ToString();
            await using var connection = new HubConnectionBuilder().AddJsonProtocol(UseReflection)
                .WithUrl(new Uri("http://chat/hub"), transport, options =>
                {
                    options.Headers[InstanceHeaders.Key] = key;
                    options.HttpMessageHandlerFactory = _ => handlers.CreateHandler();
                    options.WebSocketFactory = async (context, token) =>
                    {
                        var socket = new ClientWebSocket();
                        socket.Options.SetRequestHeader(InstanceHeaders.Key, key);
                        await socket.ConnectAsync(context.Uri, new HttpMessageInvoker(handlers.CreateHandler()), token);
                        return socket;
                    };
                }).Build();

            await connection.StartAsync(Token);

            Assert.Equal(HubConnectionState.Connected, connection.State);
        }
    }

    private static void UseReflection(JsonHubProtocolOptions json) =>
        json.PayloadSerializerOptions.TypeInfoResolver = new DefaultJsonTypeInfoResolver();

    private static async Task<WebApplication> StartHub(Store store)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSignalR().AddJsonProtocol(UseReflection);
        var host = builder.Build();
        host.MapHub<ChatHub>("/hub");
        await host.StartAsync(Token);
        await new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(
            new() { Service = "chat", Address = "127.0.0.1", Port = new Uri(host.Urls.Single()).Port }, LeaseId.None, Token);
        return host;
    }
}
