using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Json;

/// <summary>
/// A stream of messages as an answer of plain HTTP: JSON, a line each; or server-sent events, if the client accepts them. Each is sent at
/// once. Of one request; its parts come one at a time, from any thread.
/// </summary>
internal sealed class JsonStream<T> : IServerStreamWriter<T>, IDisposable
    where T : class, IMessage<T>
{
    private const string EventStream = "text/event-stream";

    private static readonly byte[] DataHead = [.. "data: "u8];
    private static readonly byte[] ErrorHead = [.. "event: error\ndata: "u8];

    private readonly HttpContext _http;
    private readonly JsonDialect _dialect;
    private readonly bool _isEvents;
    private readonly SemaphoreSlim _turn = new(1);

    public JsonStream(HttpContext http, JsonDialect dialect)
    {
        _http = http;
        _dialect = dialect;
        _isEvents = http.Request.Headers.Accept.Any(
            static accepted => accepted?.Contains(EventStream, StringComparison.OrdinalIgnoreCase) == true);
        http.Response.ContentType = _isEvents ? EventStream : dialect.StreamType;

        // By default, nginx would hold events until its buffer is full.
        http.Response.Headers["X-Accel-Buffering"] = "no";
        http.Response.Headers.CacheControl = "no-store";
    }

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public Task WriteAsync(T message, CancellationToken cancellationToken) =>
        SendAsync(LineOf(_dialect.EncodePart(message), DataHead), cancellationToken);

    /// <summary>Says that there will be messages.</summary>
    public Task BeginAsync() => SendAsync([], _http.RequestAborted);

    /// <summary>Waits for the method that writes here. A refusal is the last message, when it is too late for a status.</summary>
    public async Task ServeAsync(Task method)
    {
        try
        {
            await method.ConfigureAwait(false);
        }
        catch (RpcException refusal) when (_http.Response.HasStarted)
        {
            await SendAsync(LineOf(_dialect.EncodeEnd(refusal.Status), ErrorHead), CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private byte[] LineOf(ReadOnlyMemory<byte> json, byte[] eventHead) =>
        _isEvents ? [.. eventHead, .. json.Span, .. "\n\n"u8] : [.. json.Span, (byte)'\n'];

    private async Task SendAsync(byte[] line, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await _http.Response.Body.WriteAsync(line, cancellationToken).ConfigureAwait(false);
            await _http.Response.Body.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }
}
