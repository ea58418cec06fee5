namespace Coordination.Consul;

/// <summary>A method and path of the API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The path after <c>/v1/</c>. If it ends with a slash, the rest of a request's path is a name.</param>
/// <param name="Handle">Returns the reply.</param>
internal sealed record Route(string Method, string Path, Func<ConsulRequest, Task<Reply>> Handle)
{
    public static Route Get(string path, Func<ConsulRequest, Task<Reply>> handle) => new(HttpMethods.Get, path, handle);

    public static Route Put(string path, Func<ConsulRequest, Task<Reply>> handle) => new(HttpMethods.Put, path, handle);

    public bool Matches(string path) => Path.EndsWith('/') ? path.StartsWith(Path, StringComparison.Ordinal) : path == Path;
}
