using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;

namespace Coordination.Proxy;

/// <summary>Parses the status line and the headers of a response as they arrive, and passes them on. One response.</summary>
internal sealed class ResponseHead
{
    private const int StatusStart = 9;
    private const int StatusEnd = 12;

    private readonly HeaderFields _fields = new();
    private string? _reason;

    /// <summary>Gets the status code; 0 before the status line.</summary>
    public int Status { get; private set; }

    /// <summary>Gets a value that indicates whether the connection must be closed after this response.</summary>
    public bool IsLast { get; private set; }

    /// <summary>Takes all complete lines from the start of the data. Returns true when the head has ended.</summary>
    /// <exception cref="HttpRequestException">The head is invalid or too long.</exception>
    public bool TryRead(ref Span<byte> data)
    {
        while ((Status != 0 || TryReadStatus(ref data)) && _fields.TryRead(ref data))
        {
            if (Status >= StatusCodes.Status200OK)
            {
                return true;
            }

            // Interim responses are not passed on. Their lines count for the limits.
            Status = 0;
            _fields.All.Clear();
        }

        return false;
    }

    /// <summary>Sets status and headers for the client, and returns the parser of the body (RFC 9112, section 6.3).</summary>
    /// <exception cref="InvalidOperationException">The server refuses a header, for example an invalid or repeated length.</exception>
    public ResponseBody CopyTo(HttpResponse response)
    {
        response.StatusCode = Status;
        if (_reason is not null)
        {
            response.HttpContext.Features.Get<IHttpResponseFeature>()!.ReasonPhrase = _reason;
        }

        var headers = response.Headers;
        var (isEncoded, isChunked) = (false, false);
        foreach (var (name, value) in _fields.All)
        {
            var role = HeaderRoles.Of(name);
            if (role < HeaderRole.Connection)
            {
                headers[name] = StringValues.Concat(headers[name], value);
            }

            IsLast |= role == HeaderRole.Connection && Lists(value, "close");
            isEncoded |= role == HeaderRole.TransferEncoding;
            isChunked |= role == HeaderRole.TransferEncoding && Lists(value, "chunked");
        }

        var length = headers.ContentLength;
        InstanceResponse.RemoveForbiddenLength(response);
        if (isEncoded)
        {
            headers.ContentLength = null;
        }

        // With both headers, it is not certain where the instance ends this response. The rest must not be taken for the next one.
        IsLast |= isEncoded && length is not null;
        var isEmpty = HttpMethods.IsHead(response.HttpContext.Request.Method)
            || Status is StatusCodes.Status204NoContent or StatusCodes.Status304NotModified;
        return isEmpty ? ResponseBody.OfLength(0)
            : isChunked ? ResponseBody.Chunked()
            : length is { } known ? ResponseBody.OfLength(known)
            : ResponseBody.UntilClosed();
    }

    private static bool Lists(ReadOnlySpan<char> list, string member)
    {
        foreach (var range in list.Split(','))
        {
            if (list[range].Trim(" \t").Equals(member, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryReadStatus(ref Span<byte> data)
    {
        if (!_fields.TryCountLine(ref data, out var line))
        {
            return false;
        }

        // No upgrade was requested, so 101 is an error.
        if (line.Length < StatusEnd || !line.StartsWith("HTTP/1."u8) || !char.IsAsciiDigit((char)line[7]) || line[8] != ' '
            || !int.TryParse(line[StatusStart..StatusEnd], NumberStyles.None, CultureInfo.InvariantCulture, out var status)
            || status is < StatusCodes.Status100Continue or StatusCodes.Status101SwitchingProtocols
            || line[StatusEnd..] is not ([] or [(byte)' ', ..]) || line.ContainsAny((byte)'\r', (byte)0))
        {
            throw HeaderFields.Invalid("status line");
        }

        var reason = line[Math.Min(StatusEnd + 1, line.Length)..];
        _reason = Ascii.Equals(reason, ReasonPhrases.GetReasonPhrase(status)) ? null : Encoding.Latin1.GetString(reason);
        Status = status;
        IsLast = line[7] == '0';
        return true;
    }
}
