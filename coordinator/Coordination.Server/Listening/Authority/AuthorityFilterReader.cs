using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Coordination.Api.Admission;

namespace Coordination.Server.Listening.Authority;

/// <summary>
/// What Kestrel reads of an HTTP/2 connection: the bytes of the transport, in the transport's own buffers, up to where the
/// <see cref="FrameFilter"/> lets them pass. Owned by the connection; one reader, one call at a time, as with every pipe.
/// </summary>
/// <param name="transport">The bytes of the client.</param>
/// <param name="streams">Limits the streams that Kestrel gets at a time; null for no limit.</param>
internal sealed class AuthorityFilterReader(PipeReader transport, ConnectionStreams? streams = null) : PipeReader
{
    private readonly FrameFilter _frames = new(streams);
    private ReadOnlySequence<byte> _buffer;

    /// <summary>Bytes at the front of the buffer that Kestrel may see.</summary>
    private long _passed;

    /// <summary>Bytes at the front of the buffer that Kestrel has seen and wants more than.</summary>
    private long _examined;

    private bool _hasEnded;

    /// <summary>Gets a value that indicates whether bytes wait for the next turn, and not for more bytes.</summary>
    private bool IsPaused => streams is { IsTurnOver: true };

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ReadResult result;
        do
        {
            // Kestrel takes the bytes of one turn in several reads.
            if (streams is { IsTurnOver: true } && _passed <= _examined)
            {
                await streams.WaitForTurnAsync();
            }

            result = await transport.ReadAsync(cancellationToken);
        }
        while (!TryPass(ref result));

        return result;
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        while (transport.TryRead(out result))
        {
            if (TryPass(ref result))
            {
                return true;
            }

            if (IsPaused)
            {
                break;
            }
        }

        return false;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var consumedLength = _buffer.Slice(0, consumed).Length;
        var examinedLength = _buffer.Slice(0, examined).Length;
        _passed -= consumedLength;
        _examined = examinedLength - consumedLength;
        transport.AdvanceTo(consumed, examined);
        _buffer = default;
    }

    /// <inheritdoc/>
    public override void CancelPendingRead() => transport.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => transport.Complete(exception);

    /// <inheritdoc/>
    public override ValueTask CompleteAsync(Exception? exception = null) => transport.CompleteAsync(exception);

    /// <summary>
    /// Removes the bytes that must not pass yet. Returns false if no new bytes remain, and the transport must be read again.
    /// </summary>
    private bool TryPass(ref ReadResult result)
    {
        _buffer = result.Buffer;
        var length = _buffer.Length;
        if (!_hasEnded)
        {
            _passed += _frames.Pass(_buffer.Slice(_passed));
        }

        if (result.IsCompleted && !IsPaused)
        {
            // The retained bytes will never be complete. Kestrel handles them as the end of the connection.
            _hasEnded = true;
            _passed = length;
            return true;
        }

        if (_passed <= _examined && !result.IsCanceled)
        {
            // If all retained bytes are marked as examined, the next read waits for more.
            transport.AdvanceTo(_buffer.Start, IsPaused ? _buffer.GetPosition(_passed) : _buffer.End);
            return false;
        }

        if (_passed < length)
        {
            result = new ReadResult(_buffer.Slice(0, _passed), result.IsCanceled, isCompleted: false);
        }

        return true;
    }
}
