using System.Net.WebSockets;
using System.Text;
using Coordination.AspNetCore;
using Coordination.Processes;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.Integrations.Tests.Web.WebInstance;

namespace Coordination.Integrations.Tests.Web;

/// <summary>Real SignalR clients on two instances. The first instance sends.</summary>
[Collection(nameof(SharedStore))]
public sealed class BackplaneTests(Store store) : IAsyncLifetime
{
    private readonly string _space = NewNamespace();
    private WebInstance _first = null!;
    private WebInstance _second = null!;

    public async ValueTask InitializeAsync() =>
        (_first, _second) = (await Start(store.Endpoint, _space), await Start(store.Endpoint, _space));

    public async ValueTask DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
    }

    [Fact]
    public async Task Each_message_reaches_exactly_its_recipients()
    {
        await using var ann = await ChatClient.Connect(_first, "ann");
        await using var remoteAnn = await ChatClient.Connect(_second, "ann", usesMessagePack: true);
        await using var bob = await ChatClient.Connect(_second, "bob");
        await using var otherApplication = await Start(store.Endpoint, NewNamespace());
        await using var stranger = await ChatClient.Connect(otherApplication, "ann");
        var (clients, groups) = (_first.Hub.Clients, _first.Hub.Groups);
        await groups.AddToGroupAsync(ann.Id, "a/b", Token);
        await groups.AddToGroupAsync(bob.Id, "a/b", Token);
        await groups.AddToGroupAsync(remoteAnn.Id, "a", Token);

        await clients.All.SendAsync("say", "all", Token);
        await clients.AllExcept(bob.Id).SendAsync("say", "not bob", Token);
        await clients.Client(bob.Id).SendAsync("say", "client", Token);
        await clients.Clients(ann.Id, bob.Id, bob.Id).SendAsync("say", "clients", Token);
        await clients.Group("a/b").SendAsync("say", "group", Token);
        await clients.GroupExcept("a/b", bob.Id).SendAsync("say", "others", Token);
        await clients.User("ann").SendAsync("say", "user", Token);
        await clients.Users("bob", "a").SendAsync("say", "users", Token);
        await groups.RemoveFromGroupAsync(bob.Id, "a/b", Token);
        await clients.Groups("a", "a/b").SendAsync("say", "groups", Token);
        await clients.All.SendAsync("say", "end", Token);
        await otherApplication.Hub.Clients.All.SendAsync("say", "end", Token);

        Assert.Equal(["all", "not bob", "clients", "group", "others", "user", "groups"], await ann.ReadToEnd());
        Assert.Equal(["all", "not bob", "user", "groups"], await remoteAnn.ReadToEnd());
        Assert.Equal(["all", "client", "clients", "group", "users"], await bob.ReadToEnd());
        Assert.Empty(await stranger.ReadToEnd());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_client_returns_a_result_or_an_error_or_disconnects(bool isRemote, bool usesMessagePack)
    {
        await using var client = await ChatClient.Connect(isRemote ? _second : _first, usesMessagePack: usesMessagePack);
        TaskCompletionSource asked = new(), closed = new();
        client.Connection.On("double", static (int number) => number < 0 ? throw new InvalidOperationException("negative") : 2 * number);
        client.Connection.On("wait", async () =>
        {
            asked.SetResult();
            await closed.Task;
            return 0;
        });
        var proxy = _first.Hub.Clients.Client(client.Id);

        Assert.Equal(42, await proxy.InvokeAsync<int>("double", 21, Token));
        Assert.Equal("negative", (await Assert.ThrowsAsync<HubException>(() => proxy.InvokeAsync<int>("double", -1, Token))).Message);
        await Assert.ThrowsAsync<HubException>(() => proxy.InvokeAsync<int[]>("double", 1, Token));

        var waiting = proxy.InvokeAsync<int>("wait", Token);
        await asked.Task.WaitAsync(Patience, Token);
        var stopping = client.Connection.StopAsync(Token);
        await Assert.ThrowsAsync<IOException>(() => waiting.WaitAsync(Patience, Token));
        closed.SetResult();
        await stopping;
    }

    [Fact]
    public async Task Calls_for_a_connection_that_no_instance_has_fail()
    {
        await using var instance = await Start(store.Endpoint, _space, static services =>
            services.Configure<CoordinationBackplaneOptions>(static options => options.AckTimeout = TimeSpan.FromMilliseconds(1)));

        var failure = await Assert.ThrowsAsync<IOException>(() => instance.Hub.Groups.AddToGroupAsync("gone", "group", Token));
        Assert.Contains("'gone'", failure.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(() => instance.Hub.Clients.Client("gone").InvokeAsync<int>("double", Token));
    }

    [Fact]
    public async Task A_message_that_is_too_large_or_a_foreign_value_harms_no_other_message()
    {
        await using var client = await ChatClient.Connect(_second);
        await store.Client.KeyValues.PutAsync($"{_space}signalr/{typeof(ChatHub)}/foreign", "\u0001 no batch of ours", null, Token);

        var before = _first.Hub.Clients.All.SendAsync("say", "before", Token);
        var large = _first.Hub.Clients.All.SendAsync("say", new string('x', 900_000), Token);
        await Task.WhenAll(before, _first.Hub.Clients.All.SendAsync("say", "end", Token));

        await Assert.ThrowsAsync<RequestRefusedException>(() => large);
        Assert.Equal(["before"], await client.ReadToEnd());
    }

    [Fact]
    public async Task Batches_of_the_first_format_stay_readable()
    {
        await using var client = await ChatClient.Connect(_second, "ann");
        var message = "{\"type\":1,\"target\":\"say\",\"arguments\":[\"old\"]}\u001e"u8.ToArray();

        // The version, the number of the batch, "send to users", one user, one excluded connection, no id, and one message.
        byte[] batch = [1, 7, 0, 0, 0, 0, 0, 0, 0, 4, 1, 3, .. "ann"u8, 1, 1, .. "x"u8, 0, 1, 4, .. "json"u8, (byte)message.Length];
        await store.Client.KeyValues.PutAsync($"{_space}signalr/{typeof(ChatHub)}/other", (byte[])[.. batch, .. message], null, Token);

        Assert.Equal("old", await client.Read());
    }

    [Fact]
    public async Task A_message_whose_response_is_lost_arrives_once()
    {
        var responses = new LostResponses();
        using var channel = GrpcChannel.ForAddress(store.Endpoint);
        await using var lossy = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new Uri(store.Endpoint) },
            Namespace = _space,
            CallInvokers = _ => channel.Intercept(responses),
        });
        await using var sender = await Start(store.Endpoint, _space, services => services.AddSingleton(lossy));
        await using var client = await ChatClient.Connect(_second);

        foreach (var text in (string[])["same", "same", "end"])
        {
            responses.IsNextLost = true;
            await sender.Hub.Clients.All.SendAsync("say", text, Token);
            Assert.False(responses.IsNextLost);
        }

        Assert.Equal(["same", "same"], await client.ReadToEnd());
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_client_that_does_not_read_delays_no_other_and_is_closed()
    {
        await using var client = await ChatClient.Connect(_second);
        using var stuck = new ClientWebSocket();
        await stuck.ConnectAsync(new UriBuilder(_second.Http.BaseAddress!) { Scheme = "ws", Path = "/chat", Query = "user=x" }.Uri, Token);
        await stuck.SendAsync("{\"protocol\":\"json\",\"version\":1}\u001e"u8.ToArray(), WebSocketMessageType.Text, true, Token);
        Assert.True(await ReadUntil(stuck, "say"));

        // The large messages fill the buffers of the connection.
        await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => _first.Hub.Clients.User("x").SendAsync("say", new string('x', 200_000))));
        string[] texts = [.. Enumerable.Range(0, 1000).Select(static i => $"{i}")];
        await Task.WhenAll(texts.Append("end").Select(text => _first.Hub.Clients.All.SendAsync("say", text, Token)));
        Assert.Equal(texts, await client.ReadToEnd());

        await Task.WhenAll(Enumerable.Range(0, 9001).Select(_ => _first.Hub.Clients.User("x").SendAsync("say", "more", Token)));
        await _first.Hub.Clients.All.SendAsync("say", "end", Token);
        Assert.Empty(await client.ReadToEnd());
        Assert.False(await ReadUntil(stuck, "more").WaitAsync(Patience, Token));
    }

    /// <summary>Returns false if the connection ends before the text.</summary>
    private static async Task<bool> ReadUntil(WebSocket socket, string text)
    {
        var buffer = new byte[64 * 1024];
        try
        {
            while (await socket.ReceiveAsync(buffer, Token) is { CloseStatus: null } read)
            {
                if (Encoding.UTF8.GetString(buffer, 0, read.Count).Contains(text, StringComparison.Ordinal))
                {
                    return true;
                }
            }
        }
        catch (WebSocketException)
        {
            // The server has not waited for the end of the closing handshake.
        }

        return false;
    }
}
