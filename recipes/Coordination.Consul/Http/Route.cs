namespace Coordination.Consul;

/// <summary>A method and path of the API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The path after <c>/v1/</c>. If it ends with a slash, the rest of a request's path is a name.</param>
/// <param name="Handle">Returns the reply.</param>
internal sealed record Route(string Method, string Path, Func<ConsulRequest, Task<Reply>> Handle)
{
    /// <summary>Gets a value that indicates whether python-consul 0.7 sends this write with GET, as Consul allowed before 1.0.</summary>
    public bool HasOldGet { get; private init; }

    public RouteKind Kind { get; init; }

    public static Route Get(string path, Func<ConsulRequest, Task<Reply>> handle) => new(HttpMethods.Get, path, handle);

    public static Route Put(string path, Func<ConsulRequest, Task<Reply>> handle) => new(HttpMethods.Put, path, handle);

    public static Route PutOrOldGet(string path, Func<ConsulRequest, Task<Reply>> handle) => Put(path, handle) with { HasOldGet = true };

    public Route AsRenewal() => this with { Kind = RouteKind.Renewal };

    public bool Matches(string path) => Path.EndsWith('/') ? path.StartsWith(Path, StringComparison.Ordinal) : path == Path;

    public bool Accepts(HttpRequest request) =>
        request.Method == Method || (HasOldGet && request.Method == HttpMethods.Get && IsFromPython(request.Headers));

    /// <summary>
    /// Any page can make a browser send a GET, and on plain HTTP no header has to reveal that. But a page can change the user agent only
    /// after a preflight request, which this API refuses.
    /// </summary>
    private static bool IsFromPython(IHeaderDictionary headers) =>
        headers.UserAgent.ToString().StartsWith("python-requests/", StringComparison.Ordinal)
        && !headers.ContainsKey("Origin") && !headers.ContainsKey("Sec-Fetch-Site");
}
