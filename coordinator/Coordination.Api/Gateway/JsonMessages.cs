using System.Text.Json;
using Coordination.Api.Admission;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Gateway;

/// <summary>The messages in the body of a request, one JSON object after another, each as soon as it has come. Of one request.</summary>
internal sealed class JsonMessages<T> : IAsyncStreamReader<T>, IAsyncDisposable
    where T : class, IMessage<T>
{
    private readonly MessageParser<T> _parser;
    private readonly CancellationTokenSource _ended;
    private readonly IAsyncEnumerator<JsonElement> _objects;
    private readonly ReservingReader? _body;
    private Task<bool> _reading = Task.FromResult(false);

    public JsonMessages(HttpContext http, MessageParser<T> parser)
    {
        _parser = parser;
        _body = http.Features.Get<IRequestBodyPipeFeature>() as ReservingReader;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        _objects = JsonSerializer
            .DeserializeAsyncEnumerable(http.Request.Body, JsonElementTypes.Default.JsonElement, topLevelValues: true, _ended.Token)
            .GetAsyncEnumerator(_ended.Token);
        Current = parser.ParseFrom(ByteString.Empty);
    }

    /// <inheritdoc/>
    public T Current { get; private set; }

    /// <inheritdoc/>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        try
        {
            _body?.NextMessage();
            _reading = _objects.MoveNextAsync().AsTask();
            if (!await _reading.WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

        }
        catch (JsonException unreadable)
        {
            throw RequestField.Refuse("body", $"is not JSON: {unreadable.Message}");
        }

        var message = _parser.ParseFrom(ByteString.Empty);
        MessageReader.Read(_objects.Current, message);
        Current = message;
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // A read in progress has to end before the enumerator is disposed.
        await _ended.CancelAsync().ConfigureAwait(false);
        await ((Task)_reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _objects.DisposeAsync().ConfigureAwait(false);
        _ended.Dispose();
    }
}
