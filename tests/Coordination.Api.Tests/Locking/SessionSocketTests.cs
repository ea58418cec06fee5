using System.Net;
using System.Net.WebSockets;
using Coordination.Api.Locking;
using Coordination.Api.Tests.Locking.Simulation;
using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using static Coordination.Api.Tests.Requests.ShortRequests;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Tests.Locking;

/// <summary>The WebSocket of a real member, with .NET's own WebSocket client.</summary>
public sealed class SessionSocketTests
{
    private static readonly SessionHello Ada = new() { User = "ada", Password = "ada-secret" };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_session_signs_in_learns_the_members_and_resumes_its_lock_with_a_token()
    {
        await using var node = await GuardedNode.StartAsync();
        await node.Leases.LeaseGrantAsync(new() { ID = 7, TTL = 3600 }, await node.SignInAsync("ada"), cancellationToken: Cancelled);
        var entry = new AcquireOperation { Key = Key("a/7"), LeaseId = 7, Queue = Key("a/"), Permits = 1 };
        using var first = await ConnectAsync(node);
        var state = (await AskAsync(first, new() { Hello = Ada })).Session;
        var granted = (await AskAsync(first, new() { Operations = { new LockOperation { Number = 1, Acquire = entry } } })).Events[0];

        using var second = await ConnectAsync(node);
        await AskAsync(second, new() { Hello = new() { Token = state.Token } });
        (entry.FencingToken, entry.IsGranted) = (granted.FencingToken, true);
        await SendAsync(second, new() { Operations = { new LockOperation { Number = 1, Acquire = entry } } });
        var resumed = await ReadUntilAsync(second, static response => response.Events.Count > 0);
        await SendAsync(second, new() { Operations = { new LockOperation { Number = 2, Confirm = new() { Operation = 1 } } } });
        var confirmed = await ReadUntilAsync(second, static response => response.Events.Count > 0);

        Assert.Equal(node.Node.ClientUrl, new Uri(Assert.Single(Assert.Single(state.Members).ClientUrls)));
        Assert.Equal([Kind.Granted, Kind.Granted, Kind.Confirmed], [granted.Kind, resumed.Events[0].Kind, confirmed.Events[0].Kind]);
    }

    [Fact]
    public async Task A_session_grants_and_revokes_leases_with_the_permissions_of_its_user()
    {
        await using var node = await GuardedNode.StartAsync();
        var root = await node.SignInAsync("root");
        await node.Leases.LeaseGrantAsync(new() { ID = 7, TTL = 3600 }, root, cancellationToken: Cancelled);
        await node.Keys.PutAsync(new() { Key = Key("secret"), Lease = 7 }, root, cancellationToken: Cancelled);
        using var socket = await ConnectAsync(node);
        Assert.True((await AskAsync(socket, new() { Hello = Ada })).Session.GrantsLeases);

        var granted = await RunAsync(new() { Number = 1, Grant = new() { Ttl = 60 } });
        var taken = await RunAsync(new() { Number = 2, Grant = new() { Ttl = 60, LeaseId = 7 } });
        var foreign = await RunAsync(new() { Number = 3, Revoke = new() { LeaseId = 7 } });
        var revoked = await RunAsync(new() { Number = 4, Revoke = new() { LeaseId = granted.LeaseId } });
        var renewed = await RunAsync(new() { Number = 5, Renew = new() { LeaseId = granted.LeaseId } });

        Assert.Equal((Kind.Renewed, 60L, Kind.Renewed, 0L), (granted.Kind, granted.Ttl, revoked.Kind, renewed.Ttl));
        Assert.Equal((StatusCode.FailedPrecondition, StatusCode.PermissionDenied), ((StatusCode)taken.Code, (StatusCode)foreign.Code));

        async Task<LockEvent> RunAsync(LockOperation operation) => (await AskAsync(socket, new() { Operations = { operation } })).Events[0];
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_session_gets_new_tokens_until_its_user_is_deleted_or_has_a_new_password(bool deletes)
    {
        await using var node = await GuardedNode.StartAsync();
        var (root, old) = (await node.SignInAsync("root"), (await node.SignInAsync("ada")).GetValue("token")!);
        using var socket = await ConnectAsync(node);
        await AskAsync(socket, new() { Hello = new() { Token = old } });
        await SendAsync(socket, new());
        var renewed = (await ReadUntilAsync(socket, static response => response.Session is not null)).Session.Token;
        await node.PutAsync("a", new() { { "token", renewed } });

        await (deletes
            ? node.Auth.UserDeleteAsync(new() { Name = "ada" }, root, cancellationToken: Cancelled).ResponseAsync
            : (Task)node.Auth.UserChangePasswordAsync(new() { Name = "ada", Password = "new" }, root, cancellationToken: Cancelled)
                .ResponseAsync);

        await SendAsync(socket, new());
        Assert.NotEqual(old, renewed);
        Assert.Equal(EtcdErrors.AccessWithdrawn, await ReadEndAsync(socket));
        using var resumed = await ConnectAsync(node);
        await SendAsync(resumed, new() { Hello = new() { Token = renewed } });
        Assert.Equal(EtcdErrors.InvalidAuthToken, await ReadEndAsync(resumed));
    }

    [Fact]
    public async Task A_session_without_a_valid_hello_ends_with_the_reason()
    {
        await using var node = await GuardedNode.StartAsync();
        (string Reason, byte[] Message)[] firsts =
        [
            ("user name is empty", new LockStreamRequest { Hello = new() }.ToByteArray()),
            ("authentication failed", new LockStreamRequest { Hello = new() { User = "ada", Password = "wrong" } }.ToByteArray()),
            ("invalid auth token", new LockStreamRequest { Hello = new() { Token = "forged\r\n" } }.ToByteArray()),
            ("have no operations", new LockStreamRequest { Hello = Ada, Operations = { new LockOperation() } }.ToByteArray()),
            ("must begin with a hello", []),
            ("is no LockStreamRequest", [0xFF]),
            ("up to 16384 bytes", new byte[SessionSocket.HelloBytesMax + 1]),
        ];

        foreach (var (reason, message) in firsts)
        {
            using var socket = await ConnectAsync(node);
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, Cancelled);
            Assert.Contains(reason, (await ReadEndAsync(socket)).Detail, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_largest_request_passes_and_a_larger_one_is_refused_before_its_end()
    {
        await using var node = await GuardedNode.StartAsync();
        using var socket = await ConnectAsync(node);
        await AskAsync(socket, new() { Hello = Ada });
        var largest = new LockStreamRequest();
        for (var number = 128; number < 128 + LockStreamClient.OperationsMax; number++)
        {
            largest.Operations.Add(new LockOperation { Number = number, Observe = new() { Key = Key(new string('a', 4087)) } });
        }

        Assert.Equal(SessionSocket.RequestBytesMax, largest.CalculateSize());
        Assert.Equal(Kind.Changed, (await AskAsync(socket, largest)).Events[0].Kind);
        await socket.SendAsync(new byte[SessionSocket.RequestBytesMax + 1], WebSocketMessageType.Binary, endOfMessage: false, Cancelled);

        Assert.Equal(StatusCode.ResourceExhausted, (await ReadEndAsync(socket)).StatusCode);
    }

    [Theory]
    [InlineData("https://example.org", HttpStatusCode.Forbidden)]
    [InlineData("http://127.0.0.1:1", HttpStatusCode.Forbidden)]
    [InlineData("null", HttpStatusCode.Forbidden)]
    [InlineData("own", HttpStatusCode.SwitchingProtocols)]
    public async Task Only_a_page_of_the_member_itself_can_open_a_session(string origin, HttpStatusCode expected)
    {
        await using var node = await SingleNode.StartAsync();
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.SetRequestHeader("Origin", origin == "own" ? node.Node.ClientUrl.GetLeftPart(UriPartial.Authority) : origin);

        await ConnectAsync(socket, node.Node.ClientUrl).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(expected, socket.HttpStatusCode);
    }

    [Fact]
    public async Task A_hello_that_does_not_end_in_time_is_refused()
    {
        var (time, input) = (new FakeTimeProvider(), new System.IO.Pipelines.Pipe());
        await input.Writer.WriteAsync(new byte[] { 0x82, 0x85, 0, 0, 0, 0, 0x4A }, Cancelled);
        using var socket = WebSocket.CreateFromStream(new Inbound(input.Reader.AsStream()), isServer: true, null, TimeSpan.Zero);

        var reading = new SessionSocket(socket, counters: null, time).ReadHelloAsync(Cancelled);
        time.Advance(SessionSocket.HelloTimeout);

        Assert.Equal(StatusCode.DeadlineExceeded, (await Assert.ThrowsAsync<RpcException>(() => reading)).StatusCode);
    }

    /// <summary>Damages valid frames, and passes what the parser accepts to the state machine.</summary>
    [Fact]
    public async Task Damaged_frames_end_a_session_only_with_a_status()
    {
        var acquire = new AcquireOperation { Key = Key("a/7"), LeaseId = 7, Queue = Key("a/"), Permits = 1, FencingToken = 3 };
        LockOperation[] operations =
        [
            new() { Number = 1, Acquire = acquire }, new() { Number = 2, Observe = new() { Key = Key("b") } },
            new() { Number = 3, Confirm = new() { Operation = 1 } }, new() { Number = 4, Confirm = new() { Operation = 2 } },
            new() { Number = 5, Release = new() { Acquisition = 1 } }, new() { Number = 6, Renew = new() { LeaseId = 7 } },
        ];
        byte[] valid = [.. Frame(new() { Hello = Ada }), .. Frame(new() { Operations = { operations } }), .. Frame(new())];
        HashSet<StatusCode> ends = [];
        for (var seed = 0; seed < 5000; seed++)
        {
            var (random, bytes, server) = (new Random(seed), valid.ToArray(), CreateServer());
            for (var damages = random.Next(1, 4); damages > 0; damages--)
            {
                bytes[random.Next(bytes.Length)] ^= (byte)(random.Next(2) == 0 ? 1 << random.Next(8) : random.Next(256));
            }

            using var socket = WebSocket.CreateFromStream(new Inbound(new MemoryStream(bytes)), isServer: true, null, TimeSpan.Zero);
            var session = new SessionSocket(socket, counters: null, TimeProvider.System);
            var end = await Record.ExceptionAsync(async () =>
            {
                await session.ReadHelloAsync(Cancelled);
                while (await session.MoveNext(Cancelled))
                {
                    server.Receive(session.Current);
                    server.TakeStep();
                }
            });
            Assert.True(end is RpcException, $"Seed {seed}: {end}");
            ends.Add(((RpcException)end).StatusCode);
        }

        Assert.Superset(new HashSet<StatusCode> { StatusCode.InvalidArgument, StatusCode.Cancelled }, ends);

        static byte[] Frame(LockStreamRequest request) =>
            [0x82, (byte)(0x80 | request.CalculateSize()), 0, 0, 0, 0, .. request.ToByteArray()];
    }

    private static LockStreamServer CreateServer() => new ServedStream(new(new AppliedHistory(new ModelStore()).ViewAt(1))).Server;

    private static async Task<ClientWebSocket> ConnectAsync(GuardedNode node)
    {
        var socket = new ClientWebSocket();
        await ConnectAsync(socket, node.Node.ClientUrl);
        return socket;
    }

    private static Task ConnectAsync(ClientWebSocket socket, Uri member)
    {
        socket.Options.AddSubProtocol("coordination.v1");
        return socket.ConnectAsync(new Uri($"ws://{member.Authority}/v1/attach"), Cancelled);
    }

    private static Task SendAsync(WebSocket socket, LockStreamRequest request) =>
        socket.SendAsync(request.ToByteArray(), WebSocketMessageType.Binary, endOfMessage: true, Cancelled);

    private static async Task<LockStreamResponse> AskAsync(WebSocket socket, LockStreamRequest request)
    {
        await SendAsync(socket, request);
        return await ReadUntilAsync(socket, static _ => true);
    }

    private static async Task<Status> ReadEndAsync(WebSocket socket)
    {
        var end = (await ReadUntilAsync(socket, static response => response.End is not null)).End;
        return new Status((StatusCode)end.Code, end.Message);
    }

    private static async Task<LockStreamResponse> ReadUntilAsync(WebSocket socket, Predicate<LockStreamResponse> isWanted)
    {
        var (buffer, length) = (new byte[64 << 10], 0);
        while (true)
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(length), Cancelled);
            Assert.Equal(WebSocketMessageType.Binary, part.MessageType);
            length += part.Count;
            if (part.EndOfMessage && LockStreamResponse.Parser.ParseFrom(buffer, 0, length) is var response && isWanted(response))
            {
                return response;
            }

            length = part.EndOfMessage ? 0 : length;
        }
    }

    /// <summary>A connection that discards what the member writes.</summary>
    private sealed class Inbound(Stream input) : ConnectionStream
    {
        public override int Read(Span<byte> buffer) => input.Read(buffer);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override void Write(ReadOnlySpan<byte> buffer)
        {
        }
    }
}
