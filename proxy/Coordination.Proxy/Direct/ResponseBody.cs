using System.Buffers.Text;

namespace Coordination.Proxy;

/// <summary>Finds the content and the end of a response body as it arrives (RFC 9112, sections 6 and 7). One response.</summary>
internal sealed class ResponseBody
{
    private Part _part;

    /// <summary>The missing bytes of the body or chunk.</summary>
    private long _left;

    private ResponseBody(Part part, long left) => (_part, _left) = (part, left);

    private enum Part
    {
        Counted,
        Unlimited,
        ChunkSize,
        Chunk,
        ChunkEnd,
        Trailers,
        End,
    }

    public bool HasEnded => _part == Part.End;

    /// <summary>Gets a value that indicates whether the end of the connection is the end of the body, and not an error.</summary>
    public bool EndsWithConnection => _part == Part.Unlimited;

    /// <summary>Gets the fields after the last chunk; null before it.</summary>
    public HeaderFields? Trailers { get; private set; }

    public static ResponseBody OfLength(long length) => new(length == 0 ? Part.End : Part.Counted, length);

    public static ResponseBody Chunked() => new(Part.ChunkSize, 0);

    public static ResponseBody UntilClosed() => new(Part.Unlimited, long.MaxValue);

    /// <summary>Takes as much as possible from the start of the data, and moves the content to that place.</summary>
    /// <returns>The length of the content.</returns>
    /// <exception cref="HttpRequestException">The chunks are invalid.</exception>
    public int Read(ref Span<byte> data)
    {
        var content = data;
        var length = 0;
        while (!data.IsEmpty && _part != Part.End)
        {
            if (_left > 0)
            {
                var taken = (int)Math.Min(_left, data.Length);
                data[..taken].CopyTo(content[length..]);
                data = data[taken..];
                length += taken;
                _left -= taken;
                _part = _left > 0 ? _part : _part == Part.Chunk ? Part.ChunkEnd : Part.End;
            }
            else if (!TryReadFraming(ref data))
            {
                break;
            }
        }

        return length;
    }

    /// <summary>Passes the trailers on if the client's protocol has them.</summary>
    public void CopyTrailersTo(HttpResponse response)
    {
        if (Trailers is { All: [_, ..] fields } && response.SupportsTrailers())
        {
            foreach (var (name, value) in fields.Where(static field => HeaderRoles.CanTrail(field.Name)))
            {
                response.AppendTrailer(name, value);
            }
        }
    }

    private bool TryReadFraming(ref Span<byte> data)
    {
        if (Trailers is not null)
        {
            _part = Trailers.TryRead(ref data) ? Part.End : _part;
            return false;
        }

        if (!HeaderFields.TryTakeLine(ref data, out var line))
        {
            return false;
        }

        if (_part == Part.ChunkEnd)
        {
            _part = line.IsEmpty ? Part.ChunkSize : throw HeaderFields.Invalid("end of a chunk");
            return true;
        }

        // Extensions are ignored.
        if (!Utf8Parser.TryParse(line, out _left, out var digits, 'X') || _left < 0
            || line[digits..].TrimStart(HeaderFields.Space) is not ([] or [(byte)';', ..]))
        {
            throw HeaderFields.Invalid("size of a chunk");
        }

        (_part, Trailers) = _left > 0 ? (Part.Chunk, null) : (Part.Trailers, new HeaderFields());
        return true;
    }
}
