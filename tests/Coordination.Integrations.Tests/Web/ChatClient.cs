using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.Integrations.Tests.Web.WebInstance;

namespace Coordination.Integrations.Tests.Web;

/// <summary>A SignalR client that collects the texts which it receives.</summary>
internal sealed class ChatClient(HubConnection connection) : IAsyncDisposable
{
    private readonly Channel<string> _received = Channel.CreateUnbounded<string>();

    public HubConnection Connection => connection;

    public string Id { get; private set; } = string.Empty;

    public static async Task<ChatClient> Connect(WebInstance instance, string user = "nobody", bool usesMessagePack = false)
    {
        var builder = new HubConnectionBuilder().WithUrl(new Uri(instance.Http.BaseAddress!, $"/chat?user={user}"))
            .AddJsonProtocol(static json => json.PayloadSerializerOptions.TypeInfoResolver = new DefaultJsonTypeInfoResolver());
        var client = new ChatClient((usesMessagePack ? builder.AddMessagePackProtocol() : builder).Build());
        client.Connection.On<string>("say", text => client._received.Writer.TryWrite(text));
        await client.Connection.StartAsync(Token);
        client.Id = await client.Read();
        return client;
    }

    public Task<string> Read() => _received.Reader.ReadAsync(Token).AsTask().WaitAsync(Patience, Token);

    /// <summary>Returns the texts before the text "end".</summary>
    public async Task<List<string>> ReadToEnd()
    {
        List<string> texts = [];
        for (var text = await Read(); text != "end"; text = await Read())
        {
            texts.Add(text);
        }

        return texts;
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
