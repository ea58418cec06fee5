using System.Net.WebSockets;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Benchmarks.Locks;

/// <summary>A session that keeps one registration. It sends the .NET client's messages, without that client's thread.</summary>
internal sealed class IdleSession(long lease) : IDisposable
{
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(60);

    private const long Observation = 2;

    private readonly ClientWebSocket _socket = new() { Options = { KeepAliveInterval = TimeSpan.Zero } };
    private readonly byte[] _buffer = new byte[1024];

    /// <summary>Connects and registers. Returns the token for a hello with a password.</summary>
    public async Task<string> OpenAsync(Uri member, HttpMessageInvoker connections, SessionHello hello, CancellationToken cancellation)
    {
        _socket.Options.AddSubProtocol("coordination.v1");
        await _socket.ConnectAsync(new Uri($"wss://{member.Authority}/v1/attach"), connections, cancellation);
        await SendAsync(new() { Hello = hello }, cancellation);
        var token = (await ReceiveAsync(cancellation)).Session.Token;

        var key = ByteString.CopyFromUtf8($"services/{SecureCluster.Application}/{lease:x}");
        var value = ByteString.CopyFromUtf8("""{"address":"127.0.0.1","port":1}""");
        await RunAsync([new() { Number = 1, Register = new() { Key = key, Value = value, LeaseId = lease } }], cancellation);
        await RunAsync([new() { Number = Observation, Observe = new() { Key = key } }], cancellation);
        return token;
    }

    /// <summary>Sends heartbeats until it is cancelled, or one fails.</summary>
    public async Task BeatAsync(CancellationToken cancellation)
    {
        for (var number = Observation; ;)
        {
            await Interval.PassAsync(TimeToLive / 3, cancellation);
            LockOperation renewal = new() { Number = ++number, Renew = new() { LeaseId = lease } };
            await RunAsync([renewal, new() { Number = ++number, Confirm = new() { Operation = Observation } }], cancellation);
        }
    }

    public void Dispose() => _socket.Dispose();

    private async Task RunAsync(LockOperation[] operations, CancellationToken cancellation)
    {
        await SendAsync(new() { Operations = { operations } }, cancellation);
        for (var missing = operations.Length; missing > 0;)
        {
            missing -= (await ReceiveAsync(cancellation)).Events.Count;
        }
    }

    private Task SendAsync(LockStreamRequest request, CancellationToken cancellation) =>
        _socket.SendAsync(request.ToByteArray(), WebSocketMessageType.Binary, endOfMessage: true, cancellation);

    private async Task<LockStreamResponse> ReceiveAsync(CancellationToken cancellation)
    {
        var length = 0;
        for (ValueWebSocketReceiveResult part = default; !part.EndOfMessage; length += part.Count)
        {
            part = await _socket.ReceiveAsync(_buffer.AsMemory(length), cancellation);
        }

        var response = LockStreamResponse.Parser.ParseFrom(_buffer, 0, length);
        return response.End is null && !response.Events.Any(static one => one is { Kind: Kind.Failed } or { Kind: Kind.Renewed, Ttl: 0 })
            ? response
            : throw new LoadException($"a session has failed: {response}");
    }
}
