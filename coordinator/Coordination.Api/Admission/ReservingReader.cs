using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>
/// Reserves memory for a request body while it arrives: for the current message of gRPC, or for all text with what parsing makes of it. For
/// one reader.
/// </summary>
internal sealed class ReservingReader(PipeReader body, CallMemory call, bool isGrpc) : PipeReader, IRequestBodyPipeFeature
{
    private ReadOnlySequence<byte> _buffer;
    private long _countedLength;
    private long _textLength;
    private long _fields;
    private long _textBytesMax;

    public PipeReader Reader => this;

    /// <summary>Gets a value that indicates whether the text can become a part of stored JSON.</summary>
    public bool IsEscaped { get; init; }

    /// <summary>Forgets the handled messages of a stream. The parser keeps its buffer, so the largest one stays reserved.</summary>
    public void NextMessage() => (_textLength, _fields) = (0, 0);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var read = await body.ReadAsync(cancellationToken).ConfigureAwait(false);
        Count(read);
        return read;
    }

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = body.TryRead(out result);
        if (hasRead)
        {
            Count(result);
        }

        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _countedLength = _buffer.IsEmpty ? 0 : _buffer.Slice(consumed).Length;
        _buffer = default;
        body.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => body.CancelPendingRead();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    private void Count(in ReadResult read)
    {
        _buffer = read.Buffer;
        if (_buffer.Length <= _countedLength)
        {
            return;
        }

        foreach (var part in isGrpc ? ReadOnlySequence<byte>.Empty : _buffer.Slice(_countedLength))
        {
            _textLength += part.Length;
            _fields += part.Span.CountAny(",{[&"u8);
        }

        try
        {
            call.OnWaiting();
            _textBytesMax = Math.Max(
                _textBytesMax, Cost.OfText(_textLength, IsEscaped) + (_fields * Cost.FieldBytes));
            call.HoldRequest(isGrpc ? _buffer.Length : _textBytesMax);
        }
        catch (RefusedException refused)
        {
            AdvanceTo(_buffer.End);
            var isFinal = refused.Refusal == MemoryRefusals.RequestTooLarge;
            throw isGrpc
                ? EtcdErrors.Refuse(refused.Refusal)
                : new BadHttpRequestException(
                    refused.Refusal.Text, isFinal ? StatusCodes.Status413PayloadTooLarge : StatusCodes.Status429TooManyRequests);
        }
    }
}
