using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>More clients than the process can open files for.</summary>
[Trait("Tier", "System")]
public sealed class OpenFilesTests(TestStore store) : IClassFixture<TestStore>
{
    private const int FilesMax = 600;
    private const int Users = 1_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Some_clients_are_refused_and_the_others_are_served()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has prlimit.");
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await Backend.StartAsync("crowded-1", async context =>
        {
            await release.Task;
            await context.Response.WriteAsync("served");
        });
        await store.Put("crowded", "1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var proxy = new ProxyProgram([store.Url.ToString()]) { Runner = ["prlimit", $"--nofile={FilesMax}:{FilesMax}"] };
        await proxy.Start();
        await proxy.UntilUsed("crowded", 1);

        // Nobody gets a response before all have connected.
        var users = Enumerable.Range(0, Users).Select(_ => AskAsync(proxy.Url.Port)).ToArray();
        await Eventually.Holds(() => users.Count(static user => user.IsCompleted) + backend.Requests >= Users);
        release.SetResult();
        var responses = await Task.WhenAll(users);

        var served = responses.Count(static response => response.EndsWith("served", StringComparison.Ordinal));
        Assert.InRange(served, FilesMax / 5, FilesMax / 2);
        Assert.EndsWith("served", await AskAsync(proxy.Url.Port), StringComparison.Ordinal);
        Assert.Contains("refusing connections on", proxy.Output, StringComparison.Ordinal);
        Assert.Equal(0, await proxy.Stop());
    }

    /// <summary>Returns the response; empty if the connection was refused.</summary>
    private static async Task<string> AskAsync(int port)
    {
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var received = new StringBuilder();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, port, Token);
            await client.SendAsync("GET /crowded/ HTTP/1.0\r\nHost: a\r\n\r\n"u8.ToArray(), Token);
            var buffer = new byte[1024];
            while (await client.ReceiveAsync(buffer, Token) is > 0 and var count)
            {
                received.Append(Encoding.ASCII.GetString(buffer, 0, count));
            }
        }
        catch (SocketException)
        {
            // The proxy has closed the connection.
        }

        return received.ToString();
    }
}
