using System.Net.WebSockets;
using System.Text;

namespace Coordination.Proxy.Tests.Protocols;

/// <summary>WebSocket endpoints that return each message.</summary>
internal static class EchoSocket
{
    private const int MessageBytesMax = 1024;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static Task<Backend> StartBackendAsync(string name) => Backend.StartAsync(name, async context =>
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var buffer = new byte[MessageBytesMax];
        while (true)
        {
            var message = await socket.ReceiveAsync(buffer, context.RequestAborted);
            if (message.MessageType == WebSocketMessageType.Close)
            {
                await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "done", context.RequestAborted);
                return;
            }

            await socket.SendAsync(buffer.AsMemory(0, message.Count), message.MessageType, message.EndOfMessage, context.RequestAborted);
        }
    });

    public static async Task<string> Ask(ClientWebSocket socket, string text)
    {
        await socket.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, Token);
        var buffer = new byte[MessageBytesMax];
        var answer = await socket.ReceiveAsync(buffer, Token);
        return Encoding.UTF8.GetString(buffer, 0, answer.Count);
    }
}
