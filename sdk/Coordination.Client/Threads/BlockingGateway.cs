using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Coordination.Certificates;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Calls etcd's JSON gateway with blocking sockets. <see cref="HttpClient"/> cannot do that: even its synchronous calls open their
/// connections on the thread pool. Each call has one HTTP/1.0 connection, whose end is the end of the response. Not thread-safe.
/// </summary>
internal sealed class BlockingGateway(CoordinationClientOptions options, Authenticator authenticator, ClusterPin? pin = null)
{
    private const int ResponseBytesMax = 4 << 20;
    private const int TimeoutMilliseconds = 1_000;

    /// <summary>After wrong passwords, servers up to 0.3.0 delay sign-ins by up to 5 s.</summary>
    private const int SignInTimeoutMilliseconds = 7_000;

    /// <summary>Servers up to 0.3.0 delay the sign-ins of an address that often sends a wrong password.</summary>
    private static readonly TimeSpan RejectedPause = TimeSpan.FromSeconds(30);

    private string? _token;
    private long? _rejectedAt;
    private bool _wasSignInLate;

    /// <summary>Returns a 64-bit number, which the gateway writes as a string and omits if it is 0.</summary>
    public static string GetNumber(JsonElement message, string name) => message.TryGetProperty(name, out var text) ? $"{text}" : "0";

    /// <summary>Sends a request, and signs in if the server rejects the token.</summary>
    /// <exception cref="RpcException">The server has responded with an error.</exception>
    public JsonElement Post(Uri server, string path, string json)
    {
        try
        {
            return Send(server, path, json, _token ?? authenticator.Token);
        }
        catch (RpcException error) when (CallFailure.IsTokenRejected(error.Status) && options.User is var (user, password))
        {
            SignIn(server, user, options.ResolvePassword(password));
            return Send(server, path, json, _token);
        }
    }

    /// <summary>Returns whether an error means that the user lacks a permission, or cannot sign in.</summary>
    public bool IsAccessLost(RpcException error) => error.StatusCode == StatusCode.PermissionDenied
        || error.Status.Detail == CallFailure.PasswordRejected || (options.User is null && CallFailure.IsTokenRejected(error.Status));

    private static Socket Connect(Uri server)
    {
        EndPoint[] addresses = EndpointAddress.FindSocketFile(server) is { } file
            ? [new UnixDomainSocketEndPoint(file)]
            : [.. Dns.GetHostAddresses(server.IdnHost).Select(address => new IPEndPoint(address, server.Port))];
        return addresses.Select(TryConnect).FirstOrDefault(static socket => socket is not null)
            ?? throw new IOException($"Cannot connect to {server}.");
    }

    /// <summary>Polls, because a blocking connect has no timeout.</summary>
    private static Socket? TryConnect(EndPoint address)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            socket.Connect(address);
        }
        catch (SocketException pending)
        {
            _ = pending.SocketErrorCode == SocketError.WouldBlock && socket.Poll(TimeoutMilliseconds * 1_000, SelectMode.SelectWrite);
        }

        if (!socket.Connected)
        {
            socket.Dispose();
            return null;
        }

        (socket.Blocking, socket.SendTimeout, socket.ReceiveTimeout) = (true, TimeoutMilliseconds, TimeoutMilliseconds);
        return socket;
    }

    /// <summary>A stream has its message in "result", and its status in "error".</summary>
    private static JsonElement Parse(ReadOnlySpan<byte> response)
    {
        var headerEnd = response.IndexOf("\r\n\r\n"u8);
        var reader = new Utf8JsonReader(headerEnd < 0 ? [] : response[headerEnd..]);
        var body = JsonElement.ParseValue(ref reader);
        var message = body.TryGetProperty("result", out var result) ? result : body;
        if (message.TryGetProperty("header", out _))
        {
            return message;
        }

        var status = body.TryGetProperty("error", out var error) && error.ValueKind == JsonValueKind.Object ? error : body;
        var code = status.TryGetProperty("grpc_code", out var older) ? older : status.GetProperty("code");
        throw new RpcException(new Status((StatusCode)code.GetInt32(), $"{status.GetProperty("message")}"));
    }

    private void SignIn(Uri server, string user, string password)
    {
        if (_rejectedAt is { } last && Stopwatch.GetElapsedTime(last) < RejectedPause)
        {
            throw new RpcException(new Status(StatusCode.Unauthenticated, CallFailure.PasswordRejected));
        }

        // The first attempt is short, because a member without a leader does not respond at all.
        var timeout = _wasSignInLate ? SignInTimeoutMilliseconds : TimeoutMilliseconds;
        _wasSignInLate = true;
        try
        {
            var request = $$"""{"name":"{{JsonEncodedText.Encode(user)}}","password":"{{JsonEncodedText.Encode(password)}}"}""";
            _token = Send(server, "auth/authenticate", request, token: null, timeout).GetProperty("token").GetString();
            _wasSignInLate = false;
        }
        catch (RpcException error) when (error.Status.Detail == CallFailure.PasswordRejected)
        {
            _rejectedAt = Stopwatch.GetTimestamp();
            throw;
        }
    }

    private JsonElement Send(Uri server, string path, string json, string? token, int timeoutMilliseconds = TimeoutMilliseconds)
    {
        var isLocal = EndpointAddress.FindSocketFile(server) is not null;
        using var socket = Connect(server);
        using var connection = Secure(new NetworkStream(socket), server, isLocal ? "localhost" : server.IdnHost);
        var authorization = token is null ? "" : $"Authorization: {token.ReplaceLineEndings("")}\r\n";
        connection.Write(Encoding.UTF8.GetBytes(
            $"POST /v3/{path} HTTP/1.0\r\nHost: {(isLocal ? "localhost" : server.Authority)}\r\n{authorization}"
            + $"{ClusterGuard.Header}: {pin?.Id ?? ClusterGuard.Any}\r\n"
            + $"Content-Type: application/json\r\nContent-Length: {Encoding.UTF8.GetByteCount(json)}\r\n\r\n{json}"));
        socket.ReceiveTimeout = timeoutMilliseconds;
        using var response = new MemoryStream();
        Span<byte> buffer = stackalloc byte[4096];
        while (response.Length < ResponseBytesMax && connection.Read(buffer) is > 0 and var count)
        {
            response.Write(buffer[..count]);
        }

        return Parse(response.GetBuffer().AsSpan(0, (int)response.Length));
    }

    private Stream Secure(NetworkStream connection, Uri server, string host)
    {
        if (server.Scheme is not ("https" or "unixs"))
        {
            return connection;
        }

        options.ReloadTls?.Invoke();
        return ClientHandshake.Secure(connection, options.TlsInUse ?? new(), host, SslApplicationProtocol.Http11);
    }
}
