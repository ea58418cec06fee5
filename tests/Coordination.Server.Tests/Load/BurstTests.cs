using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Coordination.EmbeddedNodes.Http2;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Server.Tests.Listening.Frames;
using Google.Protobuf;

namespace Coordination.Server.Tests.Load;

/// <summary>Kestrel takes memory for a stream before a member can refuse its call, and keeps it after the call.</summary>
[Trait("Tier", "System")]
public sealed class BurstTests : IAsyncDisposable
{
    private const string Value = "the value";
    private const int OpenedTogether = 100;

    /// <summary>The tests' setting of .NET for the size of the youngest generation would take a third of the limit.</summary>
    private static readonly ServerCommand Server = ServerCommand.Coordinator with { Runner = ["env", "-u", "DOTNET_GCgen0size"] };

    private static readonly ByteString Key = ByteString.CopyFromUtf8("a");

    private readonly ServerCluster _cluster;
    private readonly List<RawHttp2Client> _clients = [];
    private Task? _starting;
    private int _limitMebibytes = 256;

    public BurstTests() => _cluster = new(Server, 1) { FlagsOf = _ => [$"--memory-limit-bytes={_limitMebibytes << 20}"] };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IPEndPoint Address => new(IPAddress.Loopback, new Uri(_cluster.Url).Port);

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _cluster[0].Output.Split('\n').TakeLast(3)));
        await Task.WhenAll(_clients.Select(static client => client.DisposeAsync().AsTask()));
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(40, 2_000, 40)]
    [InlineData(40, 2_000, 1)]
    [InlineData(600, 100, 600)]
    [InlineData(600, 100, 20)]
    [InlineData(1_800, 15, 1_800)]
    public async Task Each_call_gets_its_result_or_a_refusal(int connections, int calls, int together) =>
        Assert.All(await SendAsync(connections, calls, hasBody: true, together), static response => Assert.True(response.IsOk));

    [Theory]
    [InlineData(40, 45, 20_000)]
    [InlineData(300, 100, 10_000)]
    [InlineData(1_000, 15, 4_000)]
    public async Task Each_write_gets_its_result_or_a_refusal(int connections, int calls, int bytes) =>
        Assert.All(await SendAsync(connections, calls, hasBody: true, valueBytes: bytes), static response => Assert.True(response.IsOk));

    [Theory]
    [InlineData(3_500, 0)]
    [InlineData(6_000, 4_000)]
    public async Task More_connections_than_fit_are_closed_and_the_others_are_served(int connections, int bytes)
    {
        var responses = await SendAsync(connections, calls: 15, hasBody: true, valueBytes: bytes);

        Assert.Contains(responses, static response => response.EndsConnection);
        Assert.Contains(responses, static response => response.IsOk);
    }

    [Fact]
    public async Task A_member_survives_thousands_of_clients_that_connect_and_send_at_the_same_time()
    {
        await SendAsync(connections: 1, calls: 1, hasBody: true);
        int[] ids = [.. Enumerable.Range(0, 15).Select(static i => (2 * i) + 1)];
        var burst = Encode(ids, [.. ids], valueBytes: 0);

        var served = await Task.WhenAll(Enumerable.Range(0, 6_000).Select(async _ =>
        {
            try
            {
                await using var client = await RawHttp2Client.OpenAsync(Address);
                await client.SendAsync(burst);
                return (await client.ReadResponsesAsync(ids)).Values.Any(static response => response.IsOk);
            }
            catch (Exception closed) when (closed is IOException or SocketException)
            {
                return false;
            }
        }));

        Assert.Contains(true, served);
        await SendAsync(connections: 1, calls: 1, hasBody: true);
    }

    [Theory]
    [InlineData(256, 40, 2_000)]
    [InlineData(256, 600, 100)]
    [InlineData(256, 1_800, 15)]
    [InlineData(768, 40, 8_000)]
    public async Task Connections_are_closed_before_their_unfinished_requests_fill_the_heap(int mebibytes, int connections, int calls)
    {
        _limitMebibytes = mebibytes;

        Assert.Contains(await SendAsync(connections, calls, hasBody: false), static response => response.EndsConnection);
    }

    [Fact]
    public async Task Refused_requests_close_no_connection_while_the_heap_has_room() =>
        Assert.DoesNotContain(await SendAsync(connections: 5, calls: 2_000, hasBody: false), static response => response.EndsConnection);

    [Fact]
    public async Task Ordinary_bursts_are_served_and_again_after_an_overload_whose_connections_stay_open()
    {
        Assert.True(await IsServedAsync(connections: 100));
        await SendAsync(connections: 600, calls: 100, hasBody: true, together: 20);

        await Eventually.Holds(() => IsServedAsync(connections: 20));

        async Task<bool> IsServedAsync(int connections) => (await SendAsync(connections, calls: 100, hasBody: true, together: 5))
            .All(static response => response.Body.Contains(Value, StringComparison.Ordinal));
    }

    /// <summary>Returns the responses, and checks that another client keeps its stream of renewals.</summary>
    private async Task<List<RawResponse>> SendAsync(
        int connections, int calls, bool hasBody, int together = int.MaxValue, int valueBytes = 0)
    {
        await (_starting ??= _cluster.StartAll(Token));
        using var channel = _cluster.Ports[0].OpenChannel();
        var leases = new Lease.LeaseClient(channel);
        var lease = (await leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, cancellationToken: Token)).ID;
        await new KV.KVClient(channel).PutAsync(
            new PutRequest { Key = Key, Value = ByteString.CopyFromUtf8(Value), Lease = lease }, cancellationToken: Token);
        using var renewals = leases.LeaseKeepAlive(cancellationToken: Token);
        await RenewAsync();

        List<RawHttp2Client> clients = [];
        while (clients.Count < connections)
        {
            // The first frame shows that the member has admitted or closed a connection.
            var count = Math.Min(OpenedTogether, connections - clients.Count);
            clients.AddRange(await Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
            {
                var client = await RawHttp2Client.OpenAsync(Address);
                await client.ReadFrameAsync();
                return client;
            })));
        }

        _clients.AddRange(clients);
        int[] ids = [.. Enumerable.Range(0, calls).Select(static i => (2 * i) + 1)];

        // An admitted call without a body is never answered, so the last call of each connection has one.
        var complete = hasBody ? ids : [ids[^1]];
        var burst = Encode(ids, [.. complete], valueBytes);
        List<RawResponse> responses = [];
        foreach (var group in clients.Chunk(together))
        {
            // If the member has closed a connection, its responses say so.
            await Task.WhenAll(group.Select(client => client.SendAsync(burst))).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            responses.AddRange((await Task.WhenAll(group.Select(client => client.ReadResponsesAsync(complete))))
                .SelectMany(static each => each.Values));
        }

        await RenewAsync();
        return responses;

        async Task RenewAsync()
        {
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, Token);
            Assert.True(await renewals.ResponseStream.MoveNext(Token));
        }
    }

    /// <summary>Encodes puts of a size, or reads if it is 0.</summary>
    private static byte[] Encode(int[] ids, HashSet<int> complete, int valueBytes)
    {
        var headers = new HpackEncoder().Post($"/etcdserverpb.KV/{(valueBytes == 0 ? "Range" : "Put")}")
            .Field(Literal.NotIndexed, ":authority", "localhost").Field(Literal.NotIndexed, "content-type", "application/grpc").Block;
        var request = valueBytes == 0 ? new RangeRequest { Key = Key }.ToByteArray()
            : new PutRequest { Key = ByteString.CopyFromUtf8("b"), Value = ByteString.CopyFrom(new byte[valueBytes]) }.ToByteArray();
        byte[] message = [0, 0, 0, 0, 0, .. request];
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), request.Length);
        var parts = message.Chunk(16 << 10).ToArray();
        List<Frame> frames = [Frame.WindowUpdate(0, 1 << 30)];
        foreach (var id in ids)
        {
            frames.Add(Frame.Headers(id, headers, Frame.EndHeaders));
            if (complete.Contains(id))
            {
                frames.AddRange([.. parts[..^1].Select(part => Frame.Data(id, part, flags: 0)), Frame.Data(id, parts[^1])]);
            }
        }

        return [.. frames.SelectMany(static frame => frame.ToBytes())];
    }
}
