using System.Globalization;

namespace Coordination.Proxy;

/// <summary>A request whose route is to be found.</summary>
/// <param name="Method">The method.</param>
/// <param name="Host">The name of the host, as <see cref="HostNames.Find"/> returns it.</param>
/// <param name="Port">The port that the client uses.</param>
/// <param name="Target">The path and query, as the client sends them.</param>
internal sealed record SampleRequest(string Method, string Host, int Port, string Target)
{
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    public bool IsHttps { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    public string SentPath => Target.Split('?')[0];

    /// <summary>Gets the path as routes see it.</summary>
    public PathString Path { get; } = RequestTarget.Decode(Target.Split('?')[0]);

    /// <summary>Returns the request for a URL; null if it is invalid. Without a scheme it is HTTP, and a path is at localhost.</summary>
    public static SampleRequest? Find(string method, string url)
    {
        url = url.Trim().Split('#')[0];
        url = url.StartsWith('/') ? $"http://localhost{url}"
            : url.Split('?')[0].Contains("://", StringComparison.Ordinal) ? url
            : $"http://{url}";
        if (!Uri.TryCreate(url, AsWritten, out var parsed) || parsed.Scheme is not ("http" or "https" or "ws" or "wss"))
        {
            return null;
        }

        var target = RequestTarget.Escape(parsed.PathAndQuery.StartsWith('/') ? parsed.PathAndQuery : $"/{parsed.PathAndQuery}");
        return target.Split('?')[0].Contains("%00", StringComparison.Ordinal)
            ? null
            : new SampleRequest(method.ToUpperInvariant(), HostNames.Find(parsed.Host) ?? parsed.Host, parsed.Port, target)
            {
                IsHttps = parsed.Scheme is "https" or "wss",
            };
    }

    /// <summary>Reads a request as a user has typed it.</summary>
    /// <param name="method">A valid method.</param>
    /// <param name="url">The URL, as for <see cref="Find"/>.</param>
    /// <param name="headers">The headers, each as <c>Name: value</c>.</param>
    /// <param name="refuse">Creates the exception from the name of the invalid part, <c>url</c> or <c>headers</c>, and the reason.</param>
    public static SampleRequest Read(string method, string url, IEnumerable<string> headers, Func<string, string, Exception> refuse)
    {
        var request = Find(method, url) ?? throw refuse("url", $"'{url}' is not a URL such as https://shop.example.org/api, or a path");
        return request with { Headers = [.. headers.Select(ReadHeader)] };

        KeyValuePair<string, string> ReadHeader(string text) =>
            text.Split(':', 2, StringSplitOptions.TrimEntries) is not [var name, var value] || !DeclarationCheck.IsToken(name)
                ? throw refuse("headers", $"'{text}' is not a header such as 'X-Env: blue'")
                : name.Equals("Host", StringComparison.OrdinalIgnoreCase) ? throw refuse("headers", "Write the host in the URL")
                : KeyValuePair.Create(name, value);
    }

    /// <summary>Returns a request for the path of a route, at one of the hosts that routes declare.</summary>
    public static SampleRequest For(string method, string host, string path) => new(
        method, host.Split(':')[0], host.Split(':') is [_, var port] ? int.Parse(port, CultureInfo.InvariantCulture) : 80,
        new PathString(path).ToUriComponent());

    /// <summary>Returns the value of a header; null if it is missing.</summary>
    public string? FindHeader(string name) =>
        Headers.FirstOrDefault(header => header.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Returns whether a header has a value, also in a list. Like YARP, it ignores case and quotes.</summary>
    public bool HasHeader(string name, string value) => Headers
        .Where(header => header.Key.Equals(name, StringComparison.OrdinalIgnoreCase))
        .SelectMany(header => header.Value.Split(name.Equals("Cookie", StringComparison.OrdinalIgnoreCase) ? ';' : ','))
        .Any(item => item.Trim().Trim('"').Equals(value, StringComparison.OrdinalIgnoreCase));
}
