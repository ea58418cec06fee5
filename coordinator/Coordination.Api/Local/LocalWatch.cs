using System.Buffers;
using System.IO.Pipelines;
using System.Threading.Channels;
using Coordination.Api.Admission;
using Coordination.Api.Watching;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.Local;

/// <summary>
/// A call of the Watch service within this process, seen from the client's side. The service writes its responses as bytes, because most
/// events are encoded once for all watchers, so they are parsed here. A slow reader delays the service, as a connection would.
/// </summary>
internal sealed class LocalWatch : IClientStreamWriter<WatchRequest>, IAsyncStreamReader<WatchResponse>, IDisposable
{
    /// <summary>One byte that says whether the message is compressed, four of its length.</summary>
    private const int PrefixBytes = 5;

    /// <summary>Requests that wait until the service has dealt with those before.</summary>
    private const int RequestsMax = 16;

    /// <summary>The memory of this side of the call, and of its reader.</summary>
    private const int ReaderBytes = 32 << 10;

    private static readonly PipeOptions SmallPipe = new(pauseWriterThreshold: 8 << 10, resumeWriterThreshold: 4 << 10);
    private static readonly WatchResponse Nothing = new();

    private readonly Channel<WatchRequest> _requests = Channel.CreateBounded<WatchRequest>(RequestsMax);
    private readonly Pipe _responses = new(CallMemory.Current is null ? PipeOptions.Default : SmallPipe);
    private readonly CallMemory? _call = CallMemory.Current;
    private readonly Reservation? _message;
    private readonly CancellationTokenSource _ended;
    private readonly Task _serving;

    /// <summary>Begins a call.</summary>
    /// <param name="service">Who serves it.</param>
    /// <param name="client">The client.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public LocalWatch(WatchService service, WatchOwner client, CancellationToken cancellationToken)
    {
        _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _message = _call is null ? null : new Reservation(_call.Memory, MemoryUse.Result, _call);
        _serving = ServeAsync(service, client, _ended.Token);
    }

    /// <inheritdoc/>
    public WatchResponse Current { get; private set; } = Nothing;

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public Task WriteAsync(WatchRequest message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public Task WriteAsync(WatchRequest message, CancellationToken cancellationToken) =>
        _requests.Writer.WriteAsync(message, cancellationToken).AsTask();

    /// <inheritdoc/>
    public Task CompleteAsync()
    {
        _requests.Writer.TryComplete();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        Current = Nothing;
        _message?.Clear();
        while (true)
        {
            var read = await _responses.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            var length = FindLength(read.Buffer);
            await ReserveAsync(length ?? 0).ConfigureAwait(false);
            if (read.Buffer.Length - PrefixBytes >= length)
            {
                var message = read.Buffer.Slice(PrefixBytes, length.Value);
                Current = WatchResponse.Parser.ParseFrom(message);
                _responses.Reader.AdvanceTo(message.End);
                return true;
            }

            _responses.Reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (read.IsCompleted)
            {
                // Throws what the call ended with.
                await _serving.ConfigureAwait(false);
                return false;
            }
        }
    }

    /// <summary>Ends the call.</summary>
    public void Dispose()
    {
        _message?.Dispose();
        _ended.Cancel();
        _ended.Dispose();
    }

    private static int? FindLength(in ReadOnlySequence<byte> buffer)
    {
        var reader = new SequenceReader<byte>(buffer);
        return reader.TryRead(out _) && reader.TryReadBigEndian(out int length) ? length : null;
    }

    /// <summary>Waits for the memory of a response before it is received, because each call decodes its own copy of the events.</summary>
    private async ValueTask ReserveAsync(long length)
    {
        var bytes = length * Cost.RecipeCopies;
        try
        {
            if (_message is { Bytes: 0 } && !_message.TryResize(bytes))
            {
                await _call!.Memory.WaitAsync(_message, bytes).ConfigureAwait(false);
            }
        }
        catch (RefusedException)
        {
            throw EtcdErrors.Refuse(MemoryRefusals.ResponseDropped);
        }
    }

    private async Task ServeAsync(WatchService service, WatchOwner client, CancellationToken ended)
    {
        try
        {
            using var reserved = client.IsInProcess ? null : _call?.OpenWatch(ReaderBytes);
            await service.RunAsync(new Requests(_requests.Reader), _responses.Writer, client, ended).ConfigureAwait(false);
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
        finally
        {
            // Without the error, which would otherwise overtake the messages that are still unread.
            await _responses.Writer.CompleteAsync().ConfigureAwait(false);
        }
    }

    private sealed class Requests(ChannelReader<WatchRequest> requests) : IAsyncStreamReader<WatchRequest>
    {
        public WatchRequest Current { get; private set; } = new();

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await requests.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

            Current = await requests.ReadAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
    }
}
