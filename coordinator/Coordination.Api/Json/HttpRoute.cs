namespace Coordination.Api.Json;

/// <summary>
/// The route of a method in plain HTTP. Names in the path are fields of the request. The other fields are in the body of a PUT or POST, and
/// in the query of a GET or DELETE.
/// </summary>
/// <param name="Verb">The HTTP method.</param>
/// <param name="Pattern">The path.</param>
internal sealed record HttpRoute(string Verb, string Pattern)
{
    public static HttpRoute Get(string pattern) => new(HttpMethods.Get, pattern);

    public static HttpRoute Put(string pattern) => new(HttpMethods.Put, pattern);

    public static HttpRoute Post(string pattern) => new(HttpMethods.Post, pattern);

    public static HttpRoute Delete(string pattern) => new(HttpMethods.Delete, pattern);

    /// <summary>Returns whether requests with an HTTP method have their fields in the query instead of the body.</summary>
    public static bool UsesQuery(string verb) => HttpMethods.IsGet(verb) || HttpMethods.IsDelete(verb);
}
