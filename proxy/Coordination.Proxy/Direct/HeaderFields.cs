using System.Buffers;
using System.Text;

namespace Coordination.Proxy;

/// <summary>Parses the headers or the trailers of a response (RFC 9112, section 5). One response.</summary>
internal sealed class HeaderFields
{
    /// <summary>The characters of a token (RFC 9110, section 5.6.2).</summary>
    public const string NameCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~";

    /// <summary>The maximum length of all lines; the same as in HttpClient.</summary>
    public const int LengthMax = 64 * 1024;

    /// <summary>The maximum number of lines. Joining repeated headers takes quadratic time.</summary>
    public const int LinesMax = 1_000;

    private static readonly SearchValues<byte> NameBytes = SearchValues.Create(Encoding.ASCII.GetBytes(NameCharacters));

    private int _length;
    private int _lines;

    /// <summary>Gets the fields in their order.</summary>
    public List<(string Name, string Value)> All { get; } = new(capacity: 8);

    /// <summary>Gets the optional space around values.</summary>
    public static ReadOnlySpan<byte> Space => " \t"u8;

    /// <summary>Returns the exception for bytes that are not HTTP/1.1.</summary>
    public static HttpRequestException Invalid(string part) =>
        new(HttpRequestError.InvalidResponse, $"The response has an invalid {part}.");

    /// <summary>Takes a line from the start of the data, if it is complete. The carriage return is optional (section 2.2).</summary>
    public static bool TryTakeLine(scoped ref Span<byte> data, out Span<byte> line)
    {
        var end = data.IndexOf((byte)'\n');
        if (end < 0)
        {
            line = [];
            return data.Length < LengthMax ? false : throw TooLong();
        }

        line = data[..(end > 0 && data[end - 1] == '\r' ? end - 1 : end)];
        data = data[(end + 1)..];
        return true;
    }

    /// <summary>Takes a line, and counts it for the limits.</summary>
    public bool TryCountLine(scoped ref Span<byte> data, out Span<byte> line)
    {
        var before = data.Length;
        if (!TryTakeLine(ref data, out line))
        {
            return false;
        }

        _length += before - data.Length;
        return _length <= LengthMax && ++_lines <= LinesMax ? true : throw TooLong();
    }

    /// <summary>Takes all complete lines from the start of the data. Returns true at the empty line that ends the fields.</summary>
    /// <exception cref="HttpRequestException">The fields are invalid or too long.</exception>
    public bool TryRead(ref Span<byte> data)
    {
        while (TryCountLine(ref data, out var line))
        {
            if (line.IsEmpty)
            {
                return true;
            }

            Add(line);
        }

        return false;
    }

    private static HttpRequestException TooLong() =>
        new(HttpRequestError.ConfigurationLimitExceeded, $"The response has more than {LinesMax} headers or {LengthMax} bytes of them.");

    private void Add(Span<byte> line)
    {
        if (Space.Contains(line[0]) && All is [.., var (name, value)])
        {
            // An obsolete way to continue the previous line (section 5.2).
            All[^1] = (name, $"{value} {ValueOf(line)}".Trim(' '));
            return;
        }

        // A proxy must remove spaces before the colon (section 5.1).
        var colon = line.IndexOf((byte)':');
        var token = line[..Math.Max(colon, 0)].TrimEnd((byte)' ');
        if (token.IsEmpty || token.ContainsAnyExcept(NameBytes))
        {
            throw Invalid("header line");
        }

        All.Add((Encoding.ASCII.GetString(token), ValueOf(line[(colon + 1)..])));
    }

    /// <summary>Characters that could end a line become spaces (RFC 9110, section 5.5).</summary>
    private static string ValueOf(Span<byte> text)
    {
        text = text.Trim(Space);
        if (!text.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
        {
            return Encoding.ASCII.GetString(text);
        }

        text.Replace((byte)'\r', (byte)' ');
        text.Replace((byte)0, (byte)' ');
        return HeaderEncoding.Instance.GetString(text);
    }
}
