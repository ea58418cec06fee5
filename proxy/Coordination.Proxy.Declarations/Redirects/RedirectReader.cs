using System.Globalization;

namespace Coordination.Proxy;

/// <summary>Validates fixed redirects.</summary>
internal static class RedirectReader
{
    /// <summary>The service that reports show for a route with a redirect.</summary>
    public const string Service = "(redirect)";

    private const int StatusDefault = 308;

    public static IEnumerable<string> FindErrors(RouteEntry route)
    {
        if (route.Redirect is not { } redirect)
        {
            yield break;
        }

        var matching = new RouteEntry
        {
            Name = route.Name,
            Service = Service,
            Path = route.Path,
            Hosts = route.Hosts,
            Headers = route.Headers,
            Methods = route.Methods,
            Order = route.Order,
            Redirect = redirect,
        };
        if (route != matching)
        {
            yield return "a route with a redirect can only have name, path, hosts, headers, methods and order.";
        }

        if (FindTarget(redirect.To) is not { } target)
        {
            yield return $"redirect.to '{redirect.To}' is neither an HTTP or HTTPS URL nor a path that begins with one slash.";
        }
        else if (redirect.KeepPath == true && HasQuery(target))
        {
            yield return "redirect.keepPath cannot be true, because the target has a query or a fragment.";
        }

        if (redirect.Status is not (null or 301 or 302 or 303 or 307 or 308))
        {
            yield return $"redirect.status {redirect.Status} is not 301, 302, 303, 307 or 308.";
        }
    }

    /// <summary>Returns a valid redirect with its defaults, and with an encoded target.</summary>
    public static RedirectEntry? Read(RedirectEntry? redirect) => FindTarget(redirect?.To) is { } target
        ? new RedirectEntry { To = target, Status = redirect!.Status ?? StatusDefault, KeepPath = redirect.KeepPath ?? !HasQuery(target) }
        : null;

    /// <summary>Returns the host of a URL in ASCII, with its port unless that is the default; null if the host is invalid.</summary>
    public static string? FindAuthority(Uri url)
    {
        try
        {
            var host = url.HostNameType == UriHostNameType.IPv6 ? url.Host : HostNames.ToAscii(url.Host.ToLowerInvariant());
            return url.IsDefaultPort ? host : string.Create(CultureInfo.InvariantCulture, $"{host}:{url.Port}");
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static string? FindTarget(string? text)
    {
        var isPath = text?.StartsWith('/') == true;
        if (AccessCheck.FindUrl(isPath ? $"http://localhost{text}" : text) is not { } url || FindAuthority(url) is not { } authority)
        {
            return null;
        }

        var rest = url.PathAndQuery + url.Fragment;
        return !isPath ? $"{url.Scheme}://{authority}{rest}" : rest.StartsWith("//", StringComparison.Ordinal) ? null : rest;
    }

    private static bool HasQuery(string target) => target.AsSpan().ContainsAny('?', '#');
}
