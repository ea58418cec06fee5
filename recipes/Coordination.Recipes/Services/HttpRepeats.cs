using System.Net.Http;

namespace Coordination.Recipes;

/// <summary>The rule of all proxies and of service discovery: a request that is not idempotent is sent at most once.</summary>
internal static class HttpRepeats
{
    /// <summary>Returns whether a method is idempotent (RFC 9110, section 9.2.2). .NET sends known methods in upper case.</summary>
    public static bool IsIdempotent(string method) =>
        method.ToUpperInvariant() is "GET" or "HEAD" or "PUT" or "DELETE" or "OPTIONS" or "TRACE";

    /// <summary>Returns whether no connection was made. Without <see cref="Prevent"/>, an earlier one can have had the request.</summary>
    public static bool IsUnsent(Exception? failure) => failure is HttpRequestException
    {
        HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError,
    };

    /// <summary>
    /// Prevents <see cref="SocketsHttpHandler"/> from repeating a request that is not idempotent. When a server closes an HTTP/1.1
    /// connection without a response, that handler repeats any request that has no content or still waits for <c>100 Continue</c>
    /// (dotnet/runtime#86714). But a server can act on the headers alone. Both empty content and none give <c>Content-Length: 0</c>.
    /// </summary>
    public static void Prevent(HttpRequestMessage request)
    {
        // A request with a protocol is a WebSocket in HTTP/2, which must have no content.
        if (!ReferenceEquals(request.Method, HttpMethod.Get) && !IsIdempotent(request.Method.Method) && request.Headers.Protocol is null)
        {
            request.Content ??= new ByteArrayContent([]);
            request.Headers.Remove("Expect");
        }
    }
}
