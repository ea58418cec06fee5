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

    /// <summary>Returns a request for the path of a route, at one of the hosts that routes declare.</summary>
    public static SampleRequest For(string method, string host, string path) => new(
        method, host.Split(':')[0], host.Split(':') is [_, var port] ? int.Parse(port, CultureInfo.InvariantCulture) : 80,
        new PathString(path).ToUriComponent());

    /// <summary>Returns whether a header has a value, also in a list. Like YARP, it ignores case and quotes.</summary>
    public bool HasHeader(string name, string value) => Headers
        .Where(header => header.Key.Equals(name, StringComparison.OrdinalIgnoreCase))
        .SelectMany(header => header.Value.Split(name.Equals("Cookie", StringComparison.OrdinalIgnoreCase) ? ';' : ','))
        .Any(item => item.Trim().Trim('"').Equals(value, StringComparison.OrdinalIgnoreCase));
}
