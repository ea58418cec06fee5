namespace Coordination.Proxy;

/// <summary>Validates the settings of a route for CORS, cookies and the size of bodies.</summary>
internal static class BrowserCheck
{
    public const string Any = "*";

    private const string Wildcard = "://*.";

    public static IEnumerable<string> FindErrors(RouteEntry route)
    {
        if (route.BodyMax is { } size && ByteSizes.FindAny(size) is null)
        {
            yield return $"bodyMax '{size}' is not a size such as '10MB' or '65536'.";
        }

        if (route.Cookies?.SameSite is { } sameSite && sameSite.ToUpperInvariant() is not ("STRICT" or "LAX" or "NONE"))
        {
            yield return $"cookies.sameSite '{sameSite}' is not 'strict', 'lax' or 'none'.";
        }

        if (route.Cookies is { Secure: not true, SameSite: { } mode } && mode.Equals("none", StringComparison.OrdinalIgnoreCase))
        {
            yield return "cookies.sameSite 'none' needs \"secure\": true; otherwise browsers reject the cookies.";
        }

        foreach (var error in route.Cors is null ? [] : FindErrors(route.Cors))
        {
            yield return error;
        }
    }

    /// <summary>Returns an origin as browsers send it: in ASCII and lower case, without the default port. Null if it is invalid.</summary>
    public static string? FindOrigin(string? text)
    {
        if (text is null or Any)
        {
            return text;
        }

        var separator = text.Contains(Wildcard, StringComparison.Ordinal) ? Wildcard : "://";
        return Uri.TryCreate(text.Replace(Wildcard, "://", StringComparison.Ordinal), UriKind.Absolute, out var url)
            && url is { Host.Length: > 0, PathAndQuery: "/", Fragment.Length: 0, UserInfo.Length: 0 }
            && RedirectReader.FindAuthority(url) is { } authority
            ? $"{url.Scheme}{separator}{authority}"
            : null;
    }

    private static IEnumerable<string> FindErrors(CorsEntry cors)
    {
        if (cors.Origins is not { Count: > 0 } origins)
        {
            yield return "cors has no origins.";
            yield break;
        }

        foreach (var origin in origins.Where(static origin => FindOrigin(origin) is null))
        {
            yield return $"'{origin}' is not an origin such as https://app.example.org, https://*.example.org or *.";
        }

        if (cors.Credentials == true && origins.Contains(Any))
        {
            yield return "cors cannot allow credentials for the origin *: list the origins.";
        }

        string[] names = [.. cors.Methods ?? [], .. cors.Headers ?? [], .. cors.ExposeHeaders ?? []];
        foreach (var name in names.Where(static name => !DeclarationCheck.IsToken(name)))
        {
            yield return $"'{name}' in cors is not the name of a method or header.";
        }

        if (cors.MaxAge is { } age && Durations.Find(age) is null)
        {
            yield return $"cors.maxAge '{age}' {Durations.Problem}.";
        }
    }
}
