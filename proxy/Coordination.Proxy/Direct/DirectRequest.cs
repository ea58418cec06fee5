using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>
/// Writes a whole request for an instance, with the same meaning as YARP and HttpClient would. It declines every request whose text would
/// need a decision: encoded paths, repeated headers, bytes outside ASCII, upgrades, and bodies that have not arrived completely. Only the
/// methods at the end write bytes, and they check each character, so no text of a client can end a line.
/// </summary>
internal ref struct DirectRequest
{
    /// <summary>The maximum length with the body. It fits into a socket's buffer, so sending does not wait for the instance.</summary>
    public const int LengthMax = 16 * 1024;

    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private static readonly SearchValues<char> PathCharacters = SearchValues.Create($"{Letters}-._~!$&'()*+,;=:@/");
    private static readonly SearchValues<char> QueryCharacters = SearchValues.Create($"{Letters}-._~!$&'()*+,;=:@/?%[]");
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create(HeaderFields.NameCharacters);

    private readonly Span<byte> _bytes;
    private int _length;
    private bool _isDeclined;

    private DirectRequest(Span<byte> bytes) => _bytes = bytes;

    /// <summary>Returns the bytes of a request; null if it is declined. Its body stays unread.</summary>
    /// <param name="context">The client's request.</param>
    /// <param name="route">Its route.</param>
    /// <param name="authority">Host and port of the instance.</param>
    [SkipLocalsInit]
    public static byte[]? Find(HttpContext context, DirectRoute route, string authority)
    {
        var request = context.Request;
        var writer = new DirectRequest(stackalloc byte[LengthMax]);
        writer.WriteLine(request, route);
        writer.WriteHeader(HeaderNames.Host, route.KeepsHost ? request.Headers.Host : authority);
        writer.WriteHeaders(context, route.Forwarded);
        writer.WriteBody(request);
        return writer._isDeclined ? null : writer._bytes[..writer._length].ToArray();
    }

    private void WriteLine(HttpRequest request, DirectRoute route)
    {
        // Equal texts mean that routing has neither decoded the path nor resolved its dots.
        var target = request.HttpContext.Features.Get<IHttpRequestFeature>()!.RawTarget.AsSpan();
        var path = request.Path.Value.AsSpan();
        _isDeclined |= request.Method is not ("GET" or "HEAD" or "POST" or "PUT" or "PATCH" or "DELETE" or "OPTIONS")
            || path.IsEmpty || !target.StartsWith(path) || !target[path.Length..].SequenceEqual(request.QueryString.Value);

        if (request.Path.StartsWithSegments(route.RemovedPrefix))
        {
            path = path[(route.RemovedPrefix.Value?.Length ?? 0)..];
        }

        Write(request.Method, NameCharacters);
        Write(" "u8);
        Write(path.IsEmpty ? "/" : path, PathCharacters);
        Write(request.QueryString.Value, QueryCharacters);
        Write(" HTTP/1.1\r\n"u8);
    }

    private void WriteHeaders(HttpContext context, ForwardedTransform forwarded)
    {
        var client = ForwardedTransform.ClientOf(context);
        var isTrusted = forwarded.IsTrusted(client);
        ForwardedValues given = default;
        foreach (var (name, values) in context.Request.Headers)
        {
            switch (HeaderRoles.Of(name))
            {
                case HeaderRole.Content:
                case HeaderRole.Forwarded when isTrusted:
                    WriteHeader(name, values);
                    break;
                case HeaderRole.XForwarded when isTrusted:
                    given = given.With(name, values);
                    break;
                case HeaderRole.Connection:
                    _isDeclined |= !ForwardedTransform.IsUsual(values);
                    break;
                case HeaderRole.Expect or HeaderRole.TransferEncoding or HeaderRole.Negotiation:
                    _isDeclined = true;
                    break;
            }
        }

        var own = forwarded.Extend(given, context.Request, client);
        WriteList(ForwardedTransform.For, own.For);
        WriteList(ForwardedTransform.Proto, own.Proto);
        WriteList(ForwardedTransform.Host, own.Host);
        WriteList(ForwardedTransform.Prefix, own.Prefix);
    }

    private void WriteBody(HttpRequest request)
    {
        var length = request.ContentLength;
        if (length is not null || request.Method is "POST" or "PUT" or "PATCH")
        {
            Write("Content-Length: "u8);
            _isDeclined |= !(length ?? 0).TryFormat(_bytes[_length..], out var digits, provider: null);
            _length += digits;
            Write("\r\n"u8);
        }

        Write("\r\n"u8);
        if (_isDeclined || request.Body is not ObservedBody body)
        {
            _isDeclined |= length > 0;
        }
        else if (length <= _bytes.Length - _length && body.TryPeek(_bytes.Slice(_length, (int)length)))
        {
            _length += (int)length;
        }
        else
        {
            _isDeclined = true;
        }
    }

    private void WriteList(string name, StringValues values)
    {
        if (values.Count > 0)
        {
            WriteHeader(name, values.Count == 1 ? values : string.Join(", ", values.ToArray()));
        }
    }

    private void WriteHeader(string name, StringValues values)
    {
        Write(name, NameCharacters);
        Write(": "u8);
        var value = values.Count == 1 ? values[0].AsSpan() : [];
        _isDeclined |= value.IsEmpty || value.ContainsAnyExceptInRange(' ', '~') || !TryWrite(value);
        Write("\r\n"u8);
    }

    private void Write(scoped ReadOnlySpan<char> text, SearchValues<char> allowed) =>
        _isDeclined |= text.ContainsAnyExcept(allowed) || !TryWrite(text);

    private bool TryWrite(scoped ReadOnlySpan<char> text)
    {
        var status = Ascii.FromUtf16(text, _bytes[_length..], out var written);
        _length += written;
        return status == OperationStatus.Done;
    }

    private void Write(scoped ReadOnlySpan<byte> syntax)
    {
        _isDeclined |= !syntax.TryCopyTo(_bytes[_length..]);
        _length += _isDeclined ? 0 : syntax.Length;
    }
}
