using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>A duplex call whose server is still being chosen. Reads and writes wait for that, and fail if there is none.</summary>
internal sealed class DeferredStream<TRequest, TResponse> : IClientStreamWriter<TRequest>, IAsyncStreamReader<TResponse>, IDisposable
{
    private readonly CancellationTokenSource _ended;
    private readonly Task<AsyncDuplexStreamingCall<TRequest, TResponse>> _opening;
    private IAsyncStreamReader<TResponse>? _responses;
    private int _disposals;

    /// <param name="open">Opens the call. Its token must end the call.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public DeferredStream(
        Func<CancellationToken, Task<AsyncDuplexStreamingCall<TRequest, TResponse>>> open, CancellationToken cancellationToken)
    {
        _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var ended = _ended.Token;
        _opening = Task.Run(() => open(ended), ended);
    }

    /// <inheritdoc/>
    public TResponse Current => (_responses ?? throw new InvalidOperationException("Nothing was read.")).Current;

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public Task WriteAsync(TRequest message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public async Task WriteAsync(TRequest message, CancellationToken cancellationToken) =>
        await (await _opening.WaitAsync(cancellationToken).ConfigureAwait(false)).RequestStream.WriteAsync(message, cancellationToken)
            .ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task CompleteAsync() => await (await _opening.ConfigureAwait(false)).RequestStream.CompleteAsync().ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        _responses ??= (await _opening.WaitAsync(cancellationToken).ConfigureAwait(false)).ResponseStream;
        return await _responses.MoveNext(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends the call.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposals, 1) == 0)
        {
            _ended.Cancel();
            _ = CloseAsync();
        }
    }

    private async Task CloseAsync()
    {
        await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_opening.IsCompletedSuccessfully)
        {
            (await _opening.ConfigureAwait(false)).Dispose();
        }

        _ended.Dispose();
    }
}
