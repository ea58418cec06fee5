namespace Coordination.Proxy;

/// <summary>
/// The cookies that an authentication service has set for a request. That service saw the public URL, so their paths and domains must not
/// be rewritten like those of the instance. One request.
/// </summary>
internal sealed class AuthenticationCookies(string[] cookies)
{
    /// <summary>Compares by reference, because the instance can set a cookie with the same text.</summary>
    public bool Contains(string cookie) => Array.Exists(cookies, one => ReferenceEquals(one, cookie));
}
