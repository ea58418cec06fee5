using System.Threading.Channels;
using Coordination.Silo.Contracts;

namespace Coordination.Silo.Serving;

/// <summary>
/// Buffers the messages of a streaming call between grain calls. The buffers are bounded, so a slow receiver delays the method.
/// Thread-safe.
/// </summary>
internal sealed class ServedStream : IDisposable
{
    /// <summary>The messages that can wait in each direction.</summary>
    private const int MessagesMax = 128;

    /// <summary>A reply takes no further responses once it has this size.</summary>
    private const int ReplyBytes = 1 << 20;

    /// <summary>The idle timeout. A stream is closed if the caller does not poll it for this time.</summary>
    internal static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(30);

    private readonly Channel<byte[]> _requests = Channel.CreateBounded<byte[]>(MessagesMax);

    /// <summary>Responses of watches can be large, so few of them wait.</summary>
    private readonly Channel<byte[]> _responses = Channel.CreateBounded<byte[]>(MessagesMax / 16);

    private readonly CancellationTokenSource _left;
    private readonly TimeProvider _time;
    private readonly Task<StoreReply> _end;
    private readonly Lock _lock = new();
    private long _sent;
    private long _round = -1;
    private Task<StoreReply> _receiving = Task.FromResult(StoreReply.Of(StoreOutcome.Lost));

    public ServedStream(IStoreService service, StoreCall call, TimeProvider time)
    {
        _time = time;
        _left = new CancellationTokenSource(IdleMax, time);
        Left = _left.Token;
        _end = Task.Run(() => ServeAsync(service, call));
    }

    /// <summary>Gets a token that is cancelled when the stream is closed, or was idle for too long.</summary>
    public CancellationToken Left { get; }

    /// <inheritdoc cref="IStoreGrain.SendAsync"/>
    public async Task<StoreReply> SendAsync(long sent, byte[][] requests)
    {
        // A duplicate call has an outdated count, and is ignored.
        if (Interlocked.CompareExchange(ref _sent, sent + requests.Length, sent) == sent)
        {
            foreach (var request in requests)
            {
                while (!_requests.Writer.TryWrite(request) && await _requests.Writer.WaitToWriteAsync(CancellationToken.None))
                {
                }
            }
        }

        return StoreReply.Of(StoreOutcome.Done);
    }

    /// <inheritdoc cref="IStoreGrain.ReceiveAsync"/>
    public Task<StoreReply> ReceiveAsync(long round)
    {
        lock (_lock)
        {
            if (round == _round + 1 && _receiving.IsCompleted && !Left.IsCancellationRequested)
            {
                _left.CancelAfter(IdleMax);
                _receiving = Task.Run(TakeAsync);
                _round = round;
            }

            // A duplicate call gets the same responses, because the caller may receive either reply.
            return round == _round ? _receiving : Task.FromResult(StoreReply.Of(StoreOutcome.Lost));
        }
    }

    /// <summary>Ends the stream. The source of the token is not disposed, because its cancellation has released the timer.</summary>
    public void Dispose() => _ = _left.CancelAsync();

    private async Task<StoreReply> ServeAsync(IStoreService service, StoreCall call)
    {
        try
        {
            var end = await service.StreamAsync(call, _requests.Reader, _responses.Writer, Left);
            return Left.IsCancellationRequested ? StoreReply.Of(StoreOutcome.Lost) : end;
        }
        finally
        {
            _requests.Writer.Complete();
            _responses.Writer.Complete();
        }
    }

    private async Task<StoreReply> TakeAsync()
    {
        using var wait = new CancellationTokenSource(StoreGrains.ReceiveWait, _time);
        var waiting = _responses.Reader.WaitToReadAsync(wait.Token).AsTask();
        await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (waiting.IsCompletedSuccessfully && !await waiting)
        {
            return await _end;
        }

        List<byte[]> responses = [];
        for (var bytes = 0; bytes < ReplyBytes && _responses.Reader.TryRead(out var response); bytes += response.Length + 1)
        {
            responses.Add(response);
        }

        return new StoreReply(StoreOutcome.Done, [.. responses]);
    }
}
