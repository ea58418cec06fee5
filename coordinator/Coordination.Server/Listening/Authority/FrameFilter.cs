using System.Buffers;
using Coordination.Api.Admission;

namespace Coordination.Server.Listening.Authority;

/// <summary>
/// Follows the frames that one HTTP/2 client sends, says how far they may be passed on, and repairs the header blocks among them.
/// Owned and called by one <see cref="AuthorityFilterReader"/>, by one thread at a time.
/// </summary>
/// <remarks>
/// All frames except header blocks pass immediately. A header block is retained until it is complete, since its authority is unknown
/// before. After a frame that is invalid, the filter passes the rest of the connection unchanged. Kestrel rejects the same frames with the
/// errors of the protocol.
/// </remarks>
/// <param name="streams">Can hold back a complete header block too; null for no limit.</param>
internal sealed class FrameFilter(ConnectionStreams? streams = null)
{
    /// <summary>
    /// The largest payload that Kestrel offers to take, its default and HTTP/2's; a longer HEADERS frame is an error there.
    /// </summary>
    public const int FrameSizeMax = 16 * 1024;

    /// <summary>
    /// The most bytes held back for one header block, frames and padding included: double what Kestrel accepts as headers.
    /// </summary>
    public const int HeldBackMax = 64 * 1024;

    /// <summary>The connection preface of the client, <c>PRI * HTTP/2.0</c> and so on (RFC 9113, section 3.4).</summary>
    private const int PrefaceLength = 24;

    private HeaderBlockFilter _blocks;

    /// <summary>Bytes from here on that pass without being looked at; the preface first, then the rest of uninteresting frames.</summary>
    private long _unseen = PrefaceLength;

    /// <summary>Bytes of complete frames of the header block that is being held back.</summary>
    private int _heldFrames;

    private bool _hasGivenUp;

    /// <summary>Examines the next bytes of the connection.</summary>
    /// <param name="bytes">All bytes that have not passed yet, including the retained ones.</param>
    /// <returns>The number of bytes that can pass now. The caller passes the rest again, together with the bytes that follow.</returns>
    public long Pass(in ReadOnlySequence<byte> bytes)
    {
        // The remaining bytes, from which passed buffers are removed so that a frame is nearly always in the first buffer, and the position
        // of the next frame in them.
        var rest = bytes;
        long start = 0;
        long cutOff = 0;
        while (!_hasGivenUp)
        {
            if (_heldFrames == 0)
            {
                var skipped = Math.Min(_unseen, rest.Length - start);
                _unseen -= skipped;
                start += skipped;
            }

            if (start >= rest.FirstSpan.Length)
            {
                rest = rest.Slice(start);
                cutOff += start;
                start = 0;
            }

            if (!FrameHeader.TryRead(rest, start + _heldFrames, out var header))
            {
                return cutOff + start;
            }

            if (_heldFrames == 0 && header.Type is not (FrameHeader.Headers or FrameHeader.Continuation))
            {
                _unseen = FrameHeader.Size + header.Length;
                continue;
            }

            if (!ContinuesProperly(header))
            {
                _hasGivenUp = true;
                break;
            }

            var heldWithThisFrame = _heldFrames + FrameHeader.Size + header.Length;
            if (rest.Length - start < heldWithThisFrame || (header.EndsHeaders && streams?.TryBeginStream() == false))
            {
                return cutOff + start;
            }

            _heldFrames = heldWithThisFrame;
            if (header.EndsHeaders)
            {
                _hasGivenUp = !HeaderFragments.TryRepair(rest.Slice(start, _heldFrames), ref _blocks);
                start += _heldFrames;
                _heldFrames = 0;
            }
        }

        return bytes.Length;
    }

    /// <summary>Whether this frame may stand here: a HEADERS frame begins a block, and only CONTINUATION frames may follow.</summary>
    private bool ContinuesProperly(FrameHeader header) =>
        header.Length <= FrameSizeMax
        && _heldFrames + FrameHeader.Size + header.Length <= HeldBackMax
        && header.Type == (_heldFrames == 0 ? FrameHeader.Headers : FrameHeader.Continuation);
}
