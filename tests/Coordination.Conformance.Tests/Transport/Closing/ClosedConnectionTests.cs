using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets;

namespace Coordination.Conformance.Tests.Transport.Closing;

/// <summary>Clients without credentials can leave no connection open in the server, and cannot keep it from ending.</summary>
public sealed class ClosedConnectionTests
{
    private const int Clients = 100;
    private const int FilesMax = 600;

    /// <summary>A record of application data that no key has encrypted.</summary>
    private static readonly byte[] InvalidRecord = [0x17, 3, 3, 0, 32, .. Enumerable.Repeat((byte)0x5A, 32)];

    /// <summary>The first bytes of a TLS handshake, of which the rest never comes.</summary>
    private static readonly byte[] BeginOfHandshake = [0x16, 3, 1, 1, 0, 1, 0, 0, 0xFC, 3, 3];

    /// <summary>etcd waits 5 seconds and two election timeouts for pending requests.</summary>
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(20);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, OnEveryLoneServer]
    public async Task Invalid_records_leave_no_socket_open_and_the_server_can_end(IConformanceTarget target)
    {
        await using var server = await TlsServer.Start(target);
        var before = server.CountSockets();

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => SendInvalidRecord(server)));

        await Eventually.Holds(() => server.CountSockets() <= before);
        var end = await server.Terminate(EndMax);
        TestContext.Current.SendDiagnosticMessage("{0} ended after {1} ms", target, end.TotalMilliseconds);
    }

    [Theory, OnEveryLoneServer]
    public async Task Clients_cannot_take_the_files_that_the_store_needs(IConformanceTarget target)
    {
        await using var server = await TlsServer.Start(target, "sh", "-c", $"""ulimit -n {FilesMax} && exec "$0" "$@" """);
        var before = server.CountSockets();
        List<Socket> open = [];
        try
        {
            while (open.Count < FilesMax)
            {
                open.Add(await server.Connect());
            }

            // Enough for new files of the log and of the store.
            await PutLarge(server, count: 100);
        }
        finally
        {
            open.ForEach(static connection => connection.Dispose());
        }

        // Until the server has noticed the closes, it is at its limit and refuses new connections.
        await Eventually.Holds(() => server.CountSockets() <= before);
        var (_, stream) = await server.ConnectSecurely();
        await stream.DisposeAsync();
    }

    [Theory, OnEveryLoneServer]
    [Trait("Tier", "Long")]
    public async Task Open_connections_do_not_keep_the_server_from_ending(IConformanceTarget target)
    {
        await using var server = await TlsServer.Start(target);
        using var watch = new Connection(server.Channel).Watch();
        await watch.Watch(Bytes.Of("k"));
        List<IDisposable> open = [];
        try
        {
            for (var i = 0; i < 10; i++)
            {
                open.Add(await server.Connect());
                open.Add(await BeginHandshake(server));
                open.Add((await server.ConnectSecurely()).Stream);
                open.Add(await CloseHalf(server));
                open.Add(await BeginRequest(server));
            }

            open.Add(await StopReading(server));

            var end = await server.Terminate(EndMax);
            TestContext.Current.SendDiagnosticMessage("{0} ended after {1} ms", target, end.TotalMilliseconds);
        }
        finally
        {
            open.ForEach(static connection => connection.Dispose());
        }
    }

    private static async Task SendInvalidRecord(TlsServer server)
    {
        var (socket, stream) = await server.ConnectSecurely();
        await using var connection = stream;
        await socket.SendAsync(InvalidRecord, Stop);
        socket.Shutdown(SocketShutdown.Send);
    }

    private static async Task<Socket> BeginHandshake(TlsServer server)
    {
        var socket = await server.Connect();
        await socket.SendAsync(BeginOfHandshake, Stop);
        return socket;
    }

    private static async Task<SslStream> CloseHalf(TlsServer server)
    {
        var (socket, stream) = await server.ConnectSecurely();
        await stream.WriteAsync("GET /health HTTP/1.1\r\n"u8.ToArray(), Stop);
        socket.Shutdown(SocketShutdown.Send);
        return stream;
    }

    private static async Task<SslStream> BeginRequest(TlsServer server)
    {
        var (_, stream) = await server.ConnectSecurely();
        await stream.WriteAsync("POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{"u8.ToArray(), Stop);
        return stream;
    }

    /// <summary>Requests more than the buffers of both ends can hold, and reads nothing.</summary>
    private static async Task<SslStream> StopReading(TlsServer server)
    {
        await PutLarge(server, count: 16);
        var (_, stream) = await server.ConnectSecurely();
        var body = """{"key":"bGFyZ2Uv","range_end":"bGFyZ2Uw"}""";
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes($"POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Length: {body.Length}\r\n\r\n{body}"), Stop);
        await stream.ReadExactlyAsync(new byte[1], Stop);
        return stream;
    }

    private static async Task PutLarge(TlsServer server, int count)
    {
        var keys = new KV.KVClient(server.Channel);
        for (var i = 0; i < count; i++)
        {
            await keys.PutAsync(
                new PutRequest { Key = Bytes.Of($"large/{i}"), Value = Google.Protobuf.ByteString.CopyFrom(new byte[1 << 20]) },
                cancellationToken: Stop);
        }
    }
}
